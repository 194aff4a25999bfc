import { type MeshEvent, MeshEventSchema } from '../../protocols/events/event.ts';
import { buildSlotId } from '../../protocols/ids.ts';
import type { FileRule } from '../../protocols/work/route.ts';
import type { OrchestratorOptions } from '../../roles/orchestrator/orchestrator.ts';
import { mergeRoutes } from '../../roles/orchestrator/routing/routes.ts';
import { SimMesh } from './sim-mesh.ts';

let deliveries = 0;

export function eventAbout(subject: string, fields: Partial<MeshEvent> = {}): MeshEvent {
  const id = `github:delivery-${++deliveries}`;
  return MeshEventSchema.parse({
    specversion: '1.0',
    id,
    source: 'https://github.com/acme/app',
    type: 'com.github.pull_request.opened',
    subject,
    time: '2026-01-02T03:04:05Z',
    datacontenttype: 'application/json',
    kind: 'other',
    org: 'acme',
    repository: 'acme/app',
    actor: 'octocat',
    actortype: 'user',
    authorassociation: 'MEMBER',
    hops: 0,
    correlationid: id,
    data: {},
    ...fields,
  });
}

/** Returns options with a single rule. */
export function only(rule: FileRule): Partial<OrchestratorOptions> {
  return { routes: mergeRoutes([{ name: 'only', ...rule }], { defaults: false }) };
}

/**
 * Starts an aggregator `agg`, an orchestrator `orc`, and the given nodes (name → cluster), each of which offers
 * `triage-general`.
 */
export async function meshOf(nodes: Readonly<Record<string, string>>, options: Partial<OrchestratorOptions> = {}) {
  const mesh = new SimMesh({ ...only({ generals: ['triage'] }), ...options });
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('orc', { roles: ['orchestrator'] });
  for (const [name, cluster] of Object.entries(nodes)) {
    await mesh.add(name, { roles: ['general'], cluster, offers: ['triage-general'] });
  }
  await mesh.advance(3_000);
  return mesh;
}

export const TWO = { gen1: 'prod-us', gen2: 'prod-us' };
export const TRIAGE = buildSlotId('triage-general');
