/** A cluster view with its own session in the page. */
import { validateOptions } from '../../../model/data/fields.ts';
import type { AnySystem } from '../../../model/index.ts';
import { validateSystem } from '../../../model/system/validate-system.ts';
import { type ClusterOptions, clusterHandler, clusterOptionNames } from '../../cluster/handler.ts';
import { type ClusterElement, type MountOptions, mountCluster } from '../cluster/index.ts';
import { requireDocument, styled } from './style.ts';

/**
 * A running system, in which the reader crashes nodes, cuts links and drops messages. It stops playing when it is
 * removed from the page.
 *
 *     document.body.append(clusterView(raft, { scenario: 'leader-crash', autoplay: true }))
 */
export function clusterView(
  system: AnySystem,
  options: ClusterOptions & Pick<MountOptions, 'title' | 'linkTo' | 'autoplay' | 'compact'> = {},
): ClusterElement {
  validateSystem(system);
  validateOptions('clusterView', options, {
    ...clusterOptionNames,
    title: true,
    linkTo: true,
    autoplay: true,
    compact: true,
  });
  requireDocument('clusterView');
  const { title, linkTo, autoplay, compact, ...ofSession } = options;
  const handle = clusterHandler(system, ofSession);
  const element = mountCluster(async (request) => handle(request), {
    title,
    linkTo,
    autoplay,
    compact,
  });
  element.value = options.atMs ?? 0;
  return styled(element);
}
