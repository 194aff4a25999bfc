import { SOURCES } from '#protocols/names.ts';
import type { Settings } from './config.ts';
import { isAlone } from './sections/mesh.ts';

/** Whether the node is meant to get work only from partners: it has no source of events, and no peers that could. */
export function onlyLends({ node: { roles }, mesh, ingest }: Settings): boolean {
  const hasSource = ingest.poll.repositories.length > 0 || SOURCES.some((source) => ingest[source].secrets.length > 0);
  return isAlone(mesh) && !hasSource && roles.toSorted().join() === 'general,orchestrator';
}
