import type { GeneralView } from '../../protocols/api/operator.ts';
import { compareText } from '../../protocols/ids.ts';
import type { OfferedGeneral } from '../../protocols/presence.ts';
import type { Member } from '../ports/roster.ts';

/** Returns the status that a person set for a general, if any. */
export type StatusOf = (cluster: string, general: string) => 'active' | 'inactive' | 'busy' | undefined;

/** Namespace in which the shipped manifests put generals. */
const NAMESPACE = 'agents';
const PORT = 8080;

/** Returns every general that the mesh offers, one row for each cluster, by cluster and name. */
export function generalViews(members: readonly Member[], statusOf: StatusOf): GeneralView[] {
  const groups = new Map<string, Replica[]>();
  for (const replica of members.flatMap(replicasOf)) {
    const key = `${replica.cluster}\u0000${replica.offer.name}`;
    groups.set(key, [...(groups.get(key) ?? []), replica]);
  }
  return [...groups]
    .sort(([a], [b]) => compareText(a, b))
    .flatMap(([, [first, ...rest]]) => (first === undefined ? [] : [generalView(first, [first, ...rest], statusOf)]));
}

interface Replica {
  readonly member: Member;
  readonly cluster: string;
  readonly offer: OfferedGeneral;
  readonly running: number;
  readonly queued: number;
  readonly capacity: number;
  /** The node can be asked now. */
  readonly takes: boolean;
}

function replicasOf(member: Member): Replica[] {
  const { card, load, ready, draining } = member.presence;
  return card.generals.map((offer) => {
    const told = load.find(({ name }) => name === offer.name);
    return {
      member,
      cluster: card.cluster,
      offer,
      running: told?.running ?? 0,
      queued: told?.queued ?? 0,
      capacity: told?.capacity ?? offer.capacity,
      takes: member.live && ready && !draining,
    };
  });
}

function generalView({ cluster, offer }: Replica, replicas: readonly Replica[], statusOf: StatusOf): GeneralView {
  const { name } = offer;
  const recorded = statusOf(cluster, name);
  // If no node is available, the capacity of absent ones is still useful.
  const counted = replicas.some(({ takes }) => takes) ? replicas.filter(({ takes }) => takes) : replicas;
  return {
    name,
    cluster,
    namespace: NAMESPACE,
    endpoint: `http://${name}.${NAMESPACE}.svc:${PORT}`,
    status: statusOfReplicas(replicas, recorded),
    ...(recorded === 'inactive' && { isSwitchedOff: true }),
    specialization: [...new Set(replicas.flatMap((replica) => replica.offer.specialisations))],
    current_load: counted.reduce((sum, { running, queued }) => sum + running + queued, 0),
    max_load: counted.reduce((sum, { capacity }) => sum + capacity, 0),
    replicas: replicas.map(({ member, running, queued }) => ({
      peer: member.peer,
      node: member.presence.card.name,
      running,
      queued,
      live: member.live,
    })),
  };
}

/**
 * A status set by a person wins. Otherwise a general is busy if all available nodes are full, inactive if none is
 * available.
 */
function statusOfReplicas(replicas: readonly Replica[], recorded: ReturnType<StatusOf>): GeneralView['status'] {
  if (recorded === 'inactive' || recorded === 'busy') return recorded;
  const takers = replicas.filter(({ takes }) => takes);
  if (takers.length === 0) return 'inactive';
  return takers.every(({ running, queued, capacity }) => running + queued >= capacity) ? 'busy' : 'active';
}
