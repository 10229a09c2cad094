/** The entry point of the workflow bundle that the real Temporal worker runs. */
export * from './versions.ts';
export * from './workflows.ts';
