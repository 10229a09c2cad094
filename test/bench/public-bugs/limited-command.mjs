// `node limited-command.mjs SECONDS ARGUMENTS...` runs the command, and interrupts it as Ctrl-C does
// after that much CPU time of all its threads. It writes the time used to file descriptor 3.

import { writeSync } from 'node:fs';

const limitSeconds = Number(process.argv.splice(2, 1)[0]);
/** The time that an interrupted check gets to print what it has proved. */
const graceSeconds = 15;

function cpuSeconds() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

let isInterrupted = false;
setInterval(() => {
  if (cpuSeconds() > limitSeconds + graceSeconds) process.exit(3);
  if (!isInterrupted && cpuSeconds() > limitSeconds) isInterrupted = process.emit('SIGINT');
}, 100).unref();
process.on('exit', () => writeSync(3, String(cpuSeconds())));

await import('../../../bin/counterpoint.mjs');
