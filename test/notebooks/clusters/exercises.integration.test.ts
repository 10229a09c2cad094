/** Every live cluster of the site can be stepped past its end, and its exercise then has the answer of the lesson. */
import { expect, test } from 'vitest';
import { type Reader, readerOf } from '../../explorer/reader.ts';
import { isInitial, linksOf, type SiteCluster, siteClusters } from './site-clusters.ts';

/** `story` has the sentences of the steps so far. */
type Exercise = (reader: Reader, story: string) => Promise<void> | void;

const isolate = ({ player, frame }: Reader, node: string) =>
  player.dispatch({
    type: 'cut',
    links: linksOf(
      node,
      frame().nodes.map(({ id }) => id),
    ),
  });

const losesItsLeader: Exercise = async ({ frame, crash, playTo }) => {
  await crash(frame().nodes.find(({ state }) => state === 'leader')?.id ?? '');
  expect(await playTo(/leads/)).toContain('hears no leader');
};

const exercises: Readonly<Record<string, Exercise>> = {
  home: losesItsLeader,
  async '02-two-phase-commit, One transaction commits'(
    { rewind, playTo, crash, restart, frame },
    story,
  ) {
    expect(story).toMatch(
      /PREPARE.*p2 .*votes yes.*forces “commit”.*sends COMMIT.*sends ACK.*forgets/s,
    );
    await rewind();
    await playTo(/forces “commit”/);
    await crash('coordinator');
    expect(frame().caption.text).toContain('may or may not survive');
    await restart('coordinator');
    expect(frame().caption.text).toMatch(/with “commit”.*sends COMMIT|with nothing/);
  },
  async '02-two-phase-commit, A transaction with faults that you inject'({
    rewind,
    play,
    playTo,
    crash,
    restart,
    stateOf,
  }) {
    await rewind();
    await playTo(/^p3 .*forces “prepared”/);
    // A reader needs time to find the coordinator.
    await play(5000);
    await crash('coordinator');
    expect(await play(60_000)).toContain('still in doubt and holds its locks');
    expect(['p1', 'p2', 'p3'].map(stateOf)).toEqual(Array(3).fill('prepared'));
    await restart('coordinator');
    await play(120_000);
    expect(['p1', 'p2', 'p3'].map(stateOf)).toEqual(Array(3).fill('aborted'));
  },
  async '03-three-phase-commit, A transaction with faults that you inject'(reader) {
    await reader.rewind();
    await reader.playTo(/becomes committable/);
    await isolate(
      reader,
      ['p1', 'p2', 'p3'].find((node) => reader.stateOf(node) === 'uncertain') ?? '',
    );
    expect(await reader.playTo(/has “abort” on disk/)).toContain(
      'The coordinator has “commit” on disk',
    );
    expect(reader.frame().status.words).toContain('Violated: AC1');
  },
  async '04-paxos, One value is chosen'({ rewind, crash, restart, play, playTo }) {
    await rewind();
    await crash('a1');
    await playTo(/v1 is chosen/);
    await rewind();
    await crash('a1', 'a2');
    expect(await play(40_000)).not.toContain('Accept');
    await restart('a1');
    await playTo(/a1 has its vote/);
    await crash('p1');
    await play(10_000);
    await restart('p1');
    expect(await playTo(/v1 is chosen/)).toContain('the reported value v1');
  },
  '05-raft, A leader is elected': losesItsLeader,
  async '05-raft, One command is replicated'({ player, crash, restart, play, playTo }) {
    await crash('s2');
    await player.dispatch({ type: 'request', process: 'c1' });
    await playTo(/c1 learns that c1\.2 is committed/);
    await crash('s3');
    await player.dispatch({ type: 'request', process: 'c1' });
    expect(await play(40_000)).not.toMatch(/commits|learns/);
    await restart('s2', 's3');
    await crash('s1');
    // The new leader executes the old commands again, and responds to them.
    expect(await playTo(/c1 learns that c1\.3 is committed/)).toMatch(
      /hears no leader.*c1 ignores a response to c1\.1/s,
    );
  },
  async '05-raft, The leader is cut off'({ player, crash, playTo }, story) {
    expect(story).toMatch(
      /regains.*s1 learns of term 2, and steps down.*s1 replaces its entry 2 \(c1\.1.*discards its later entries/s,
    );
    player.preview(() => 1_000_000);
    await crash('s2');
    expect(await playTo(/commits/)).toMatch(/regains.*s3 has a majority of the votes/s);
  },
  '05-raft, Figure 8 of the paper'(_, story) {
    expect(story).toMatch(
      /entry 2 \(x, term 2\), but s1 does not commit.*s3 replaces its entry 2 \(x, term 2\) with entry 2 \(y, term 3\)/s,
    );
  },
  async '05-raft, Figure 8 of the paper, countsAll=true'({ rewind, playTo, frame }) {
    await rewind();
    expect(await playTo(/^s5 .* leads/)).toContain('entry 2 (x, term 2), so s1 commits');
    expect(frame().status.words).toBe('Violated: leader completeness.');
  },
  '07-workflows, An order and its compensation'(_, story) {
    expect(story).toContain('its order has succeeded');
  },
  async '07-workflows, An order and its compensation, rejecting=the carrier'({
    rewind,
    playTo,
    crash,
    restart,
  }) {
    await rewind();
    await playTo(/it calls payments\.refund/);
    await crash('payments');
    await playTo(/sends the call again/);
    await restart('payments');
    expect(await playTo(/its order has failed/)).toContain('payments executes refund');
  },
  '08-orchestrators, The orchestrator crashes and replays its log'(_, story) {
    expect(story.match(/payment executes charge/g)).toHaveLength(1);
  },
  '08-orchestrators, The orchestrator crashes and replays its log, isIdempotent=false'(_, story) {
    expect(story.match(/payment executes charge/g)).toHaveLength(2);
  },
  async '08-orchestrators, Another orchestrator takes over'({
    rewind,
    play,
    playTo,
    crash,
    restart,
  }) {
    await rewind();
    await playTo(/orchestrator2 takes over/);
    await crash('orchestrator2');
    expect(await play(30_000)).not.toMatch(/leads|shipping/);
    await restart('orchestrator1');
    await playTo(/its order has succeeded/);
  },
  '09-retries, A queue fills during a retry storm'(_, story) {
    expect(story.match(/\d+ is served/g)).toEqual(['1 is served', '2 is served']);
  },
  '09-retries, A queue fills during a retry storm, retrying=never'(_, story) {
    expect(story).toContain('Customer 18 is served');
  },
  '09-retries, A circuit breaker opens and closes'(_, story) {
    expect(story).toMatch(/the breaker opens.*Payments is up, but.*the breaker closes/s);
  },
  async '09-retries, A circuit breaker opens and closes, failuresToOpen=1'({ player, playTo }) {
    await playTo(/lets the call/);
    await player.dispatch({ type: 'drop', message: player.inFlight[0]?.id ?? '' });
    await playTo(/Payments is up, but the breaker does not know/);
  },
  async '10-monitoring, An alert goes from pending to firing'(reader, story) {
    expect(story).toMatch(/is pending.*fires.*is resolved/s);
    await reader.rewind();
    await isolate(reader, 'monitor');
    expect(await reader.playTo(/^At 3:30/)).not.toMatch(/pending|fires/);
  },
};

const clusters = siteClusters.filter((cluster) => isInitial(cluster) || cluster.name in exercises);

test('every cluster has an exercise', () => {
  expect(clusters.map(({ name }) => name)).toEqual(Object.keys(exercises));
});

for (const { name, system, options } of clusters)
  test(`${name}: the exercise works after steps past the end`, async () => {
    const reader = await readerOf(system, options);
    const { player, frame } = reader;
    const story = new Map<number, string>();
    for (let surplus = 0; surplus < 4;) {
      if (surplus > 0 || player.isAtEnd) surplus++;
      const { step } = player;
      await player.stepForward();
      expect(player.step - step).toBeLessThanOrEqual(100);
      expect(player.response?.end?.words ?? '').not.toMatch(/fails|limit/);
      story.set(frame().caption.step, frame().caption.text);
    }
    await exercises[name]?.(reader, [...story.values()].join('\n'));
  });

test('a new coordinator of three-phase commit needs more than one committable participant', async () => {
  const { system, options } = clusters.find(({ page }) => page.startsWith('03')) as SiteCluster;
  const reader = await readerOf(system, options);
  await reader.playTo(/becomes committable/);
  await isolate(reader, 'coordinator');
  expect(await reader.playTo(/^p1 .*forces “commit”/)).toMatch(
    /p1 knows of a committable participant, and sends PRE_COMMIT.*p1 knows that every participant/s,
  );
});
