/** The explorer: steps through a system interactively, forwards and backwards. */
export type { Search, Searcher, SearchOutcome, SearchQuery } from './search.ts';
export { type ExplorerServer, serve } from './server.ts';
export { type ExplorerSession, openFile, openSession, type SessionOptions } from './session.ts';
