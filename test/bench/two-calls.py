"""python3 two-calls.py ORDERS prints the CPU seconds of `twoCalls` of load-designs.ts in SimPy.

An order has the same messages, forced writes, resend timers, idempotency keys, invariant and deadline.
The model has no crashes, digest or immutable states.
"""
import random, sys, time
import simpy

def simulate(orders):
    env, rng = simpy.Environment(), random.Random(1)
    disk, desk = simpy.Resource(env), simpy.Resource(env)
    log, results, latencies, state = [], {}, {'order': [], 'add': []}, {'count': 0}

    def exchange(handler, key):
        yield env.timeout(rng.uniform(5, 15))
        result = yield from handler(key)
        yield env.timeout(rng.uniform(5, 15))
        return result

    def call(handler, key):
        began = env.now
        while True:
            response = env.process(exchange(handler, key))
            if response in (yield response | env.timeout(200)):
                latencies[handler.__name__].append(env.now - began)
                assert env.now - began <= 30_000
                return response.value

    def force(record):
        with disk.request() as turn:
            yield turn
            log.append(record)
            yield env.timeout(2)

    def add(key):
        with desk.request() as turn:
            yield turn
            yield env.timeout(0)
            if key not in results:
                state['count'] += 1
                results[key] = state['count']
                yield env.timeout(2)
            assert state['count'] >= 0
            return results[key]

    def order(key):
        yield from force(('started', key))
        for step in (1, 2):
            yield from force(('heard', key, (yield from call(add, f'{key}:{step}'))))
        log.append(('ended', key))

    def arrivals():
        for number in range(orders):
            yield env.timeout(rng.expovariate(50 / 1000))
            env.process(call(order, f'order:{number}'))

    env.process(arrivals())
    env.run()
    assert state['count'] == 2 * orders

began = time.process_time()
simulate(int(sys.argv[1]))
print(time.process_time() - began)
