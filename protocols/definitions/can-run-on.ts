import { findOfferedEndpoint, type NodeCard } from '../presence.ts';
import type { GeneralDefinition } from './definitions.ts';

/** Whether a node is in a cluster that the `where` of a Markdown general includes, and has the endpoint that it names. */
export function canRunOn(
  { clusters, manifest }: GeneralDefinition,
  node: Pick<NodeCard, 'cluster' | 'endpoints'>,
): boolean {
  const hasEndpoint = manifest.endpoint === undefined || findOfferedEndpoint(node, manifest) !== undefined;
  return hasEndpoint && (clusters?.includes(node.cluster) ?? true);
}
