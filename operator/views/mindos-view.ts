import type { DistributeResult, DistributionLine, MindosStatus } from '#protocols/api/mindos.ts';
import type { GeneralView } from '#protocols/api/operator.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { DistributionRecord, SlotPlan } from '#protocols/records/record.ts';
import type { Row } from '#roles/replica/tables/rows.ts';

type NodeNameLookup = (peer: PeerId) => string;

/** Builds the response of `GET /status`. */
export function buildMindosStatus(
  generals: readonly GeneralView[],
  distributions: { readonly total: number; readonly recent: readonly DistributionLine[] },
): MindosStatus {
  const clusters = [...new Set(generals.map(({ cluster }) => cluster))];
  const countWithStatus = (status: GeneralView['status']) =>
    generals.filter((general) => general.status === status).length;
  return {
    total_generals: generals.length,
    generals_by_cluster: Object.fromEntries(
      clusters.map((cluster) => [cluster, generals.filter((general) => general.cluster === cluster)]),
    ),
    generals_by_status: {
      active: countWithStatus('active'),
      inactive: countWithStatus('inactive'),
      busy: countWithStatus('busy'),
    },
    recent_distributions: [...distributions.recent],
    total_distributions: distributions.total,
  };
}

export function toDistributionLine(row: Row<'distributions'>, nameOf: NodeNameLookup): DistributionLine {
  const { eventId, at, kind, subject, rule, strategy, priority, revision, slots, waiting, by } = row;
  return {
    distribution_id: distributionId(at),
    event_id: eventId,
    timestamp: toIsoString(at),
    kind,
    subject,
    rule,
    strategy,
    priority,
    revision,
    generals: [...slots],
    waiting: [...waiting],
    decided_by: nameOf(by),
  };
}

/** Builds the response of `POST /distribute`: the recorded decision. `explain` shows its outcome. */
export function toDistributeResult(record: DistributionRecord, nameOf: NodeNameLookup): DistributeResult {
  return {
    distribution_id: distributionId(record.at),
    event_id: record.eventId,
    timestamp: toIsoString(record.at),
    strategy: record.strategy,
    assignments: [
      ...record.slots.map((slot) => toAssignment(slot, nameOf)),
      ...record.waiting.map(({ general, cluster = '', reason }) => ({
        general: fullName(general, cluster),
        cluster,
        status: 'failed' as const,
        response: `waits: ${reason}`,
      })),
    ],
  };
}

function toAssignment(
  { general, cluster, candidates }: SlotPlan,
  nameOf: NodeNameLookup,
): DistributeResult['assignments'][number] {
  const first = candidates.find(({ rank }) => rank === 0);
  const targetCluster = cluster ?? first?.cluster ?? '';
  return {
    general: fullName(general, targetCluster),
    cluster: targetCluster,
    status: first === undefined ? 'failed' : 'dispatched',
    response: first === undefined ? 'no node can be asked now' : `offered to ${nameOf(first.peer)}`,
  };
}

function fullName(general: string, cluster: string): string {
  return cluster === '' ? general : `${general}-${cluster}`;
}

function distributionId(at: number): string {
  return `dist-${at}`;
}

function toIsoString(at: number): string {
  return new Date(at).toISOString();
}
