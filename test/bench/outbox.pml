/*
 * outbox-orders.ts for Spin, written by hand, with N orders. It has the same faults: one timeout, one crash, late
 * requests, and transactions and messages that can expire at any time. It checks only safety, and leaves out what a
 * careful modeller would: histories, transaction ids, sleeps, and late requests that cannot matter.
 * With -DBUG the shipments have no unique key, and the assertion fails.
 */
#define FAULTS 2
#define COPIES (1 + FAULTS) /* Each fault can publish an event once more. */
#define SLOTS (N * COPIES)
#define BIT(o) (1 << (o))
#define HAS(set, o) ((set) & BIT(o))

bit hasTimedOut, hasCrashed;
#define FAULT(step) \
  :: d_step { !hasTimedOut && (canFail) -> hasTimedOut = 1; step } \
  :: d_step { !hasCrashed && (canFail) -> hasCrashed = 1; step }

/* The tables and the dead letters, as sets of orders. */
byte orders, outbox, shipments, deadLetters;

/* The transaction of each shop, and at index N the one that a crashed shop has left behind. */
#define CLOSED 0
#define OPEN 1
#define LOCKING 2
byte tx[N + 1], orphanOrder;
#define ORDER_OF(t) ((t) == N -> orphanOrder : (t))
#define MUST_WAIT(t) ((t) == N -> tx[orphanOrder] == LOCKING : (tx[N] == LOCKING && orphanOrder == (t)))

/* A message is unused (0), visible (1, 3), hidden (2, 4) or gone (5). Its slot gives its order. */
#define GONE 5
byte message[SLOTS];
#define AT(m) message[(m) % SLOTS]
#define IS_VISIBLE(m) ((m) < SLOTS && (AT(m) == 1 || AT(m) == 3))
#define FOR_SLOTS(f) f(0) f(1) f(2) f(3) f(4) f(5) f(6) f(7) f(8)

/* The late requests in ascending order, each a kind plus an argument. */
#define INSERT 16
#define COMMIT 32
#define SEND 48
#define DELETE 64
#define SHIP 80
#define ACK 96
#define RECEIVE 112
byte late[FAULTS];
hidden byte scratch, argument;

inline sortLate() {
  if
  :: late[0] > late[1] -> scratch = late[0]; late[0] = late[1]; late[1] = scratch
  :: else
  fi
}
inline abandon(request) { assert(late[0] == 0); late[0] = request; sortLate() }

inline close(t) { tx[t] = CLOSED; orphanOrder = (t == N -> 0 : orphanOrder) }
inline insert(t) {
  if
  :: HAS(orders, ORDER_OF(t)) -> close(t)
  :: else -> tx[t] = LOCKING
  fi
}
inline commit(t) { orders = orders | BIT(ORDER_OF(t)); outbox = outbox | BIT(ORDER_OF(t)); close(t) }
inline publish(o) {
  scratch = (o) * COPIES;
  do
  :: message[scratch] != 0 -> scratch++
  :: else -> break
  od;
  assert(scratch / COPIES == (o));
  message[scratch] = 1
}
inline ship(o) {
#ifdef BUG
  assert(!HAS(shipments, o));
#endif
  shipments = shipments | BIT(o)
}

proctype shop(byte o) {
  byte step; /* 0 begin, 1 and 2 the inserts, 3 commit, 4 rollback, 5 ended */
  do
  :: d_step { step == 0 -> tx[o] = OPEN; step = 1 }
  :: d_step { step >= 1 && step <= 3 && tx[o] == CLOSED -> step = 4 }
  :: d_step { step == 1 && tx[o] != CLOSED ->
       if
       :: MUST_WAIT(o) -> step = 4 /* It times out while it waits, which is no fault. */
       :: else -> insert(o); step = (tx[o] == LOCKING -> 2 : 4)
       fi }
  :: d_step { step == 2 && tx[o] != CLOSED -> step = 3 }
  :: d_step { step == 3 && tx[o] != CLOSED -> commit(o); step = 5 }
  :: d_step { step == 4 -> close(o); step = 5 }
  :: d_step { tx[o] != CLOSED -> close(o) }
  :: d_step { !hasTimedOut && step < 5 -> hasTimedOut = 1;
       if
       :: step == 1 -> abandon(INSERT + o)
       :: step == 3 -> abandon(COMMIT + o)
       :: else
       fi;
       step = (step == 1 || step == 2 -> 4 : 5) }
  :: d_step { !hasCrashed -> hasCrashed = 1;
       if
       :: late[1] == INSERT + o || late[1] == COMMIT + o -> late[1] = late[1] - o + N
       :: else
       fi;
       if
       :: step == 1 -> abandon(INSERT + N)
       :: step == 3 -> abandon(COMMIT + N)
       :: else
       fi;
       tx[N] = tx[o]; orphanOrder = (tx[o] == CLOSED -> 0 : o); close(o); step = 0 }
  od
}

#define NEXT (HAS(events, 0) -> 0 : (HAS(events, 1) -> 1 : 2))
#define canFail events
proctype relay() {
  byte events;
  bit isSent;
  do
  :: d_step { !events && outbox -> events = outbox }
  :: d_step { events && !isSent -> publish(NEXT); isSent = 1 }
  :: d_step { isSent -> outbox = outbox & ~BIT(NEXT); events = events & ~BIT(NEXT); isSent = 0 }
  FAULT(abandon((isSent -> DELETE : SEND) + NEXT); events = 0; isSent = 0)
  od
}
#undef canFail

#define canFail true
#define TAKE(m) :: d_step { step == 0 && IS_VISIBLE(m) -> AT(m)++; slot = m; step = 1 }
proctype consumer() {
  byte step, slot; /* 0 receive, 1 select, 2 insert, 3 ack */
  do
  FOR_SLOTS(TAKE)
  :: d_step { step == 1 -> step = (HAS(shipments, slot / COPIES) -> 3 : 2) }
  :: d_step { step == 2 -> ship(slot / COPIES); step = 3 }
  :: d_step { step == 3 -> message[slot] = GONE; step = 0; slot = 0 }
  FAULT(if
        :: step == 0 -> abandon(RECEIVE)
        :: step == 2 -> abandon(SHIP + slot / COPIES)
        :: step == 3 -> abandon(ACK + slot)
        :: else
        fi; step = 0; slot = 0)
  od
}

inline arrive(at) {
  argument = late[at] % 16;
  if
  :: late[at] - argument == INSERT && tx[argument] != CLOSED && !MUST_WAIT(argument) -> insert(argument)
  :: late[at] - argument == COMMIT && tx[argument] != CLOSED -> commit(argument)
  :: late[at] - argument == SEND -> publish(argument)
  :: late[at] - argument == DELETE -> outbox = outbox & ~BIT(argument)
  :: late[at] - argument == SHIP -> ship(argument)
  :: late[at] - argument == ACK -> message[argument] = GONE
  :: else
  fi;
  late[at] = 0;
  sortLate()
}

#define EXPIRE(m) :: d_step { m < SLOTS && (AT(m) == 2 || AT(m) == 4) -> \
  AT(m)++; deadLetters = deadLetters | (AT(m) == GONE -> BIT(m / COPIES) : 0) }
#define LATE_RECEIVE(m) :: d_step { late[1] == RECEIVE && IS_VISIBLE(m) -> AT(m)++; late[1] = 0; sortLate() }
init {
  atomic {
    run shop(0);
    if :: N > 1 -> run shop(1) :: else fi;
    if :: N > 2 -> run shop(2) :: else fi;
    run relay(); run consumer(); run consumer()
  };
  do
  FOR_SLOTS(EXPIRE)
  FOR_SLOTS(LATE_RECEIVE)
  :: d_step { tx[N] != CLOSED -> close(N) }
  :: d_step { late[0] && late[0] != RECEIVE -> arrive(0) }
  :: d_step { late[1] && late[1] != RECEIVE -> arrive(1) }
  od
}
