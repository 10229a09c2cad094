/**
 * Creates a cluster view with its own in-page session, for pages that bundle the system: lessons and the playground.
 */
import type { AnySystem } from '../../model/index.ts';
import { type ClusterOptions, clusterHandler } from '../cluster/handler.ts';
import { type ClusterElement, type MountOptions, mountCluster } from './cluster/index.ts';

export function clusterView(
  system: AnySystem,
  {
    title,
    linkTo,
    autoplay,
    compact,
    ...options
  }: ClusterOptions & Pick<MountOptions, 'title' | 'linkTo' | 'autoplay' | 'compact'> = {},
): ClusterElement {
  const handle = clusterHandler(system, options);
  const element = mountCluster(async (request) => handle(request), {
    title,
    linkTo,
    autoplay,
    compact,
  });
  element.value = options.atMs ?? 0;
  return element;
}
