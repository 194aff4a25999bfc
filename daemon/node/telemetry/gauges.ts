import type { Queries } from '#operator/queries.ts';
import { countDeadLetters } from '#operator/work/dead-letters.ts';
import { PRESSURE_STAGES } from '#roles/policy/pressure.ts';
import type { Core } from '../core.ts';
import type { Roles } from '../roles.ts';

/** Registers the gauges that this node's roles can fill. They are read at each scrape. */
export function registerGauges(
  { metrics, card, pressure, runtime, store }: Core,
  { orchestrator, aggregator, endpointHealth }: Roles,
  queries: Queries,
): void {
  metrics.gauge('mindmesh_mesh_peers', () => {
    const others = queries.members().filter(({ peer }) => peer !== card.peer);
    const live = others.filter((member) => member.live).length;
    const connected = others.filter((member) => member.connected).length;
    return Object.entries({ known: others.length, live, connected }).map(([state, value]) => ({
      labels: { state },
      value,
    }));
  });
  metrics.gauge('mindmesh_disk_free_bytes', () => pressure.facts.freeBytes ?? Number.NaN);
  metrics.gauge('mindmesh_store_bytes', () => pressure.facts.storeBytes);
  metrics.gauge('mindmesh_open_events', () => pressure.facts.openEvents);
  metrics.gauge('mindmesh_dead_tasks', () => countDeadLetters(store.tables));
  metrics.gauge('mindmesh_overload_stages', () =>
    PRESSURE_STAGES.map((stage) => ({ labels: { stage }, value: pressure.now.stage === stage ? 1 : 0 })),
  );
  metrics.gauge('mindmesh_ballast_bytes', () => pressure.ballastBytes);
  if (aggregator) {
    metrics.gauge('mindmesh_ingest_waiting_events', () =>
      Object.entries(aggregator.waiting).map(([reason, value]) => ({ labels: { for: reason }, value })),
    );
  }
  metrics.gauge('mindmesh_endpoint_outage_seconds', () =>
    (card.endpoints ?? []).map(({ name }) => {
      const outage = endpointHealth?.outages.get(name);
      return { labels: { endpoint: name }, value: outage ? (runtime.wall() - outage.since) / 1_000 : 0 };
    }),
  );
  if (orchestrator === undefined) return;
  const countWithStatus = (status: string) => queries.generals().filter((general) => general.status === status).length;
  metrics.gauge('mindos_llm_generals_total', () => queries.generals().length);
  metrics.gauge('mindos_llm_generals_active', () => countWithStatus('active'));
  metrics.gauge('mindos_llm_generals_busy', () => countWithStatus('busy'));
  metrics.gauge('mindmesh_tasks', () =>
    Object.entries(orchestrator.stats().tasks).map(([state, value]) => ({ labels: { state }, value })),
  );
}
