/**
 * The entry point `counterpoint/views`: a live cluster, a run and a verdict as elements, for any page or browser
 * notebook. Each brings its styles, and follows the page's `color-scheme`.
 */
export { clusterView } from './cluster-view.ts';
export { runView } from './run-view.ts';
export { verdictView } from './verdict-view.ts';
