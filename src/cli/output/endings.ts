/** Why a command ends early. The main thread prints these without loading the library. */

export const notes = {
  bug: 'this is a bug in counterpoint, please report it with the command that you ran:',
} as const;
