/**
 * A child process that measures one trial at a time, so that its CPU time is that of the trial. The trial runs in a
 * thread, which is terminated when it exceeds its budget.
 */
import { Tinypool } from 'tinypool';
import type { Measurement } from './trials.ts';
import type { Outcome, Trial } from './worker.ts';

let pool: Tinypool | undefined;

process.on('message', async (trial: Trial) => process.send?.(await measure(trial)));
process.on('disconnect', () => process.exit());

async function measure(trial: Trial): Promise<Measurement> {
  pool ??= await warmPool();
  const start = process.cpuUsage();
  const seconds = (): number => {
    const { user, system } = process.cpuUsage(start);
    return Math.round((user + system) / 1e4) / 100;
  };
  let watchdog: NodeJS.Timeout | undefined;
  // One run of a mutant can take minutes, for example in a message storm.
  const overrun = new Promise<undefined>((resolve) => {
    watchdog = setInterval(() => seconds() > trial.budgetSeconds + 2 && resolve(undefined), 500);
  });
  const running = (pool.run(trial) as Promise<Outcome>).catch(
    (error): Outcome => ({ result: 'failed', detail: String(error) }),
  );
  const outcome = await Promise.race([running, overrun]);
  const measured = {
    ...(outcome ?? { result: 'timeout', detail: 'terminated' }),
    seconds: seconds(),
  };
  clearInterval(watchdog);
  if (outcome === undefined || outcome.result === 'failed') {
    await pool.destroy();
    pool = undefined;
  }
  return measured as Measurement;
}

/** Starts the thread and loads the sources in advance, so that loading is not charged to the first mutant. */
async function warmPool(): Promise<Tinypool> {
  const [tsx, entry] = [
    import.meta.resolve('tsx/esm/api'),
    new URL('worker.ts', import.meta.url).href,
  ];
  const code = `import { register } from "${tsx}"; register(); export default await import("${entry}");`;
  const filename = `data:text/javascript,${encodeURIComponent(code)}`;
  const started = new Tinypool({ filename, name: 'runTrial', minThreads: 1, maxThreads: 1 });
  await started.run({ id: '' });
  return started;
}
