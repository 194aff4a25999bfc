import type { EventId } from '#protocols/ids.ts';
import type { AlertDecision } from '#protocols/records/alert-decision.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { FLAP_WINDOW_MS } from '#roles/policy/alerts.ts';
import { isKind, isSameCluster, LINKS, listHashes } from './keys.ts';

/** An incident accepts a new alert this long after its latest notification. */
export const INCIDENT_GAP_MS = 10 * MINUTE_MS;
/** An incident accepts no new alert after this age, so that steady alerts cannot keep it open forever. */
export const INCIDENT_AGE_MS = 30 * MINUTE_MS;
/** Links between an alert and the first of its incident. Longer chains would swallow unrelated alerts. */
const MAX_DISTANCE = 2;
/** If an incident spans more namespaces or nodes, sharing one of them says too little about a critical alert. */
const MAX_SPREAD = 3;

/** A notification about an alert group. */
export interface AlertNotification extends Pick<AlertDecision, 'receivedAt' | 'severity' | 'keys'> {
  readonly eventId: EventId;
  /** Wall-clock time of its decision. */
  readonly at: number;
}

export type DecidedAlert = AlertNotification & AlertDecision;

export type Membership = Pick<AlertDecision, 'incident' | 'distance'>;

/**
 * Returns the incident of a notification: that in which its alerts flap, else that of related alerts, else a new one.
 * @param earlier in order of arrival
 */
export function findIncident(alert: AlertNotification, earlier: readonly DecidedAlert[]): Membership {
  const { incident, distance } = findFlapping(alert, earlier) ??
    findRelated(alert, earlier) ?? { incident: alert.eventId, distance: 0 };
  return { incident, distance };
}

/** Returns the latest notification that started one of these alerts. */
export function findStart(hashes: readonly string[], earlier: readonly DecidedAlert[]): DecidedAlert | undefined {
  const wanted = new Set(hashes);
  return earlier.findLast((each) => listHashes(each, 'alert').some((hash) => wanted.has(hash)));
}

/** An incident whose first notification is forgotten is over, so that even endless flapping gets a new thread. */
function findFlapping(alert: AlertNotification, earlier: readonly DecidedAlert[]): DecidedAlert | undefined {
  const recent = earlier.filter(({ receivedAt }) => alert.receivedAt - receivedAt <= FLAP_WINDOW_MS);
  const changed = new Set(recent.flatMap((each) => [...listHashes(each, 'alert'), ...listHashes(each, 'resolved')]));
  const hashes = listHashes(alert, 'alert');
  const start = hashes.every((hash) => changed.has(hash)) ? findStart(hashes, earlier) : undefined;
  return earlier.some(({ eventId }) => eventId === start?.incident) ? start : undefined;
}

/** True if the keys of two notifications allow them to be in one incident. */
export function areRelated(ours: readonly string[], theirs: readonly string[]): boolean {
  const isShared = (key: string) => LINKS.some((kind) => isKind(key, kind)) && theirs.includes(key);
  return isSameCluster(ours, theirs) && ours.some(isShared);
}

/** The strongest link wins, then the oldest incident. Incidents never merge, because their threads cannot. */
function findRelated(alert: AlertNotification, earlier: readonly DecidedAlert[]): Membership | undefined {
  const open = listOpenIncidents(alert, earlier);
  for (const kind of LINKS) {
    const keys = alert.keys.filter((key) => isKind(key, kind));
    const isWeak = alert.severity === 'critical' && (kind === 'node' || kind === 'namespace');
    for (const [incident, members] of open) {
      const distances = members
        .filter((each) => isSameCluster(each.keys, alert.keys) && keys.some((key) => each.keys.includes(key)))
        .map(({ distance }) => distance + 1);
      const distance = Math.min(...distances);
      if (distance > MAX_DISTANCE) continue;
      const spread = new Set(members.flatMap((each) => each.keys.filter((key) => isKind(key, kind))));
      if (!isWeak || spread.size <= MAX_SPREAD) return { incident, distance };
    }
  }
  return undefined;
}

function listOpenIncidents({ receivedAt }: AlertNotification, earlier: readonly DecidedAlert[]) {
  const firing = earlier.filter(({ incident, reason }) => incident !== undefined && reason !== 'resolved');
  const isWithin = (ms: number) => (each: DecidedAlert) => Math.abs(receivedAt - each.receivedAt) <= ms;
  return [...Map.groupBy(firing, ({ incident }) => incident)].filter(
    ([, members]) => members.every(isWithin(INCIDENT_AGE_MS)) && members.some(isWithin(INCIDENT_GAP_MS)),
  );
}
