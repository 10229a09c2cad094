/** Why a command ends early. The main thread prints these without loading the library. */

export const notes = {
  bug: 'this is a bug in counterpoint, please report it with the command that you ran:',
} as const;

/** The reason why a check ended early. */
export const stopReasonText = {
  interrupt: 'it was interrupted',
  seconds: 'the time limit was reached',
  memory: 'it ran out of memory',
} as const;
