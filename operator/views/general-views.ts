import { sumBy } from '#lib/sum.ts';
import type { GeneralView } from '#protocols/api/operator.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import { compareText } from '#protocols/ids.ts';
import type { OfferedGeneral } from '#protocols/presence.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';

/** Returns the status that a person set for a general, if any. */
export type GeneralStatusLookup = (cluster: string, general: string) => 'active' | 'inactive' | 'busy' | undefined;

/** Namespace in which the shipped manifests put generals. */
const NAMESPACE = 'agents';
const PORT = 8080;

/** Returns every general that the mesh offers, one row for each cluster, by cluster and name. */
export function buildGeneralViews(members: readonly Member[], statusOf: GeneralStatusLookup): GeneralView[] {
  const groups = Map.groupBy(members.flatMap(listReplicas), ({ cluster, offer }) => `${cluster}\u0000${offer.name}`);
  return [...groups]
    .sort(([a], [b]) => compareText(a, b))
    .flatMap(([, [first, ...rest]]) => (first === undefined ? [] : [toGeneralView(first, [first, ...rest], statusOf)]));
}

/** Adds to each replica of an applied general the set that its node runs. */
export function attachSets(
  generals: readonly GeneralView[],
  members: readonly Member[],
  sets: readonly SetStamp[],
): GeneralView[] {
  const running = new Map(members.map(({ peer, presence }) => [peer, presence.definitions?.running?.id]));
  return generals.map((general) => ({
    ...general,
    replicas: general.replicas.map((replica) => ({
      ...replica,
      definitions: replica.source === 'applied' ? sets.find(({ id }) => id === running.get(replica.peer)) : undefined,
    })),
  }));
}

interface GeneralReplica {
  readonly member: Member;
  readonly cluster: string;
  readonly offer: OfferedGeneral;
  readonly running: number;
  readonly queued: number;
  readonly capacity: number;
  /** The node can take offers now. */
  readonly isAvailable: boolean;
}

function listReplicas(member: Member): GeneralReplica[] {
  const { card, load, ready, draining } = member.presence;
  // A removed general stays on the card until its tasks have ended.
  return card.generals
    .filter(({ retired }) => !retired)
    .map((offer) => {
      const reported = load.find(({ name }) => name === offer.name);
      const isServiceDown = reported?.rest?.service === 'endpoint' && reported.rest.trial !== true;
      return {
        member,
        cluster: card.cluster,
        offer,
        running: reported?.running ?? 0,
        queued: reported?.queued ?? 0,
        capacity: reported?.capacity ?? offer.capacity,
        isAvailable: member.live && ready && !draining && !isServiceDown,
      };
    });
}

function toGeneralView(
  { cluster, offer }: GeneralReplica,
  replicas: readonly GeneralReplica[],
  statusOf: GeneralStatusLookup,
): GeneralView {
  const { name } = offer;
  const recorded = statusOf(cluster, name);
  // If no node is available, show the capacity of the unavailable ones.
  const counted = replicas.some(({ isAvailable }) => isAvailable)
    ? replicas.filter(({ isAvailable }) => isAvailable)
    : replicas;
  return {
    name,
    cluster,
    namespace: NAMESPACE,
    endpoint: `http://${name}.${NAMESPACE}.svc:${PORT}`,
    ...(offer.endpoint && { service: offer.endpoint }),
    status: deriveStatus(replicas, recorded),
    ...(recorded === 'inactive' && { isSwitchedOff: true }),
    specialization: [...new Set(replicas.flatMap((replica) => replica.offer.specialisations))],
    current_load: sumBy(counted, ({ running, queued }) => running + queued),
    max_load: sumBy(counted, ({ capacity }) => capacity),
    replicas: replicas.map(({ member, offer: { source }, running, queued }) => ({
      peer: member.peer,
      node: member.presence.card.name,
      running,
      queued,
      live: member.live && !member.presence.draining,
      ...(source && { source }),
    })),
  };
}

/**
 * A status set by a person wins. Otherwise a general is busy if all available nodes are full, inactive if none is
 * available.
 */
function deriveStatus(
  replicas: readonly GeneralReplica[],
  recorded: ReturnType<GeneralStatusLookup>,
): GeneralView['status'] {
  if (recorded === 'inactive' || recorded === 'busy') return recorded;
  const available = replicas.filter(({ isAvailable }) => isAvailable);
  if (available.length === 0) return 'inactive';
  return available.every(({ running, queued, capacity }) => running + queued >= capacity) ? 'busy' : 'active';
}
