import { getAlertDecision, loadIncident } from '../../../agents/investigate/incidents/queries.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { computeDigest, type EventId } from '../../../protocols/ids.ts';
import { loadEventHistory } from '../../../roles/replica/queries/event-histories.ts';
import { getEventRow } from '../../../roles/replica/queries/subject-events.ts';
import { rankSeverity } from '../alert-summaries.ts';
import { getMessageRow, type Message, type MessageScope } from '../message.ts';
import {
  buildGroupLists,
  buildOverview,
  buildTurnNotice,
  type GroupDiagnosis,
  type GroupState,
} from '../messages/incident-notice.ts';
import { type Change, listTurns, type Turn } from './incident-turns.ts';
import {
  compareByArrival,
  type EventRow,
  findDiagnosis,
  hasOwnThread,
  isAnnounced,
  isReplay,
  isResolved,
  loadSubjectRows,
  splitThreads,
} from './notifications.ts';

/** The groups of an incident that a channel announces, and the thread that they share. */
interface SharedThread {
  /** The notification whose message is the first of the thread. */
  readonly root: EventRow;
  /** Notifications of all groups, oldest first. */
  readonly notifications: readonly EventRow[];
  readonly replays: readonly EventRow[];
}

/** Returns the incident in which the notifications of a group are shown: that of the first one in the channel. */
export function findIncident(thread: readonly EventRow[], scope: MessageScope): EventId | undefined {
  const opening = scope.sharesThreads ? findOpening(thread, scope) : undefined;
  return opening && getAlertDecision(opening.eventId, scope.tables)?.incident;
}

function findOpening(thread: readonly EventRow[], scope: MessageScope): EventRow | undefined {
  return thread.find(({ eventId }) => hasOwnThread(eventId, scope)) ?? thread.find((row) => isAnnounced(row, scope));
}

/** Returns the event that opens the thread of an incident; undefined while the channel shows only one of its groups. */
export async function findSharedRootId(
  incident: EventId,
  subject: string,
  scope: MessageScope,
): Promise<EventId | undefined> {
  // The usual case in a storm, which must not read all groups for each of them.
  if (hasOwnThread(incident, scope) && (getEventRow(incident, scope.tables)?.subject ?? subject) !== subject)
    return incident;
  return (await loadSharedThread(incident, scope))?.root.eventId;
}

async function loadSharedThread(incident: EventId, scope: MessageScope): Promise<SharedThread | undefined> {
  const subjects = new Set((await loadIncident(incident, scope.tables)).map(({ subject }) => subject));
  if (subjects.size < 2) return undefined;
  const events = await loadSubjectRows([...subjects], scope);
  const threads = events.flatMap(splitThreads).filter((thread) => findIncident(thread, scope) === incident);
  const openings = threads.flatMap((thread) => findOpening(thread, scope) ?? []).sort(compareByArrival);
  const posted = openings.filter(({ eventId }) => hasOwnThread(eventId, scope));
  const root =
    posted.find(({ eventId }) => eventId === incident) ?? posted[0] ?? openings.find(({ at }) => at >= scope.since);
  if (root === undefined || openings.every(({ subject }) => subject === root.subject)) return undefined;
  const notifications = threads.flatMap((thread) => thread.slice(thread.findIndex((row) => openings.includes(row))));
  const replays = events.flat().filter(({ eventId }) => isReplay(eventId));
  return { root, notifications: notifications.sort(compareByArrival), replays };
}

interface IncidentMessages {
  /** The first message, and a reply for each recent turn. */
  readonly news: readonly Message[];
  /** The replies that list the groups. */
  readonly lists: readonly Message[];
}

/** Returns the overview of an incident; nothing while the channel shows only one of its groups. */
export async function loadIncidentMessages(incident: EventId, scope: MessageScope): Promise<IncidentMessages> {
  const thread = await loadSharedThread(incident, scope);
  const changes = await loadChanges(thread?.notifications ?? [], scope);
  // A group keeps the place of its first notification, and has the state of its last.
  const groups = [...new Map(changes.map((change) => [change.row.subject, change])).values()];
  const worst = pickWorst(groups);
  const event = worst && (await loadEventHistory(worst.row.eventId, scope)).event;
  if (thread === undefined || event === undefined) return { news: [], lists: [] };
  const { name } = scope.channel;
  const notice = buildOverview(groups, event, await findIncidentDiagnosis(thread, groups, scope));
  const root = { eventId: thread.root.eventId, name, notice, isLive: true };
  const lists = buildGroupLists(groups).map((list, i) => ({
    eventId: root.eventId,
    name: `${name} groups ${i}`,
    notice: list,
    root,
    isLive: true,
  }));
  const turns: Message[] = [];
  for (const turn of listTurns(changes, thread.root.eventId)) {
    const place = placeTurn(turn, thread.root, scope);
    const cause = place && (await loadDueCause(turn, place, scope));
    if (place && cause) turns.push({ ...place, notice: buildTurnNotice(turn, cause), root });
  }
  return { news: [root, ...turns], lists };
}

async function loadChanges(rows: readonly EventRow[], { alerts }: MessageScope): Promise<readonly Change[]> {
  const changes = await Array.fromAsync(rows, async (row) => {
    const alert = await alerts.load(row.eventId);
    return alert === undefined ? [] : [{ row, alert, isFiring: !isResolved(row) }];
  });
  return changes.flat();
}

/** Higher for a group that fires, then for a more severe one. */
function compareUrgency(a: GroupState, b: GroupState): number {
  return Number(a.isFiring) - Number(b.isFiring) || rankSeverity(a.alert.severity) - rankSeverity(b.alert.severity);
}

/** Returns the first of the most severe groups that fire, or else of all. */
function pickWorst<T extends GroupState>(groups: readonly T[]): T | undefined {
  return groups.toSorted((a, b) => compareUrgency(b, a))[0];
}

/** Returns the newest investigation of the most severe group that has one. Groups that still fire come first. */
async function findIncidentDiagnosis(
  thread: SharedThread,
  groups: readonly Change[],
  scope: MessageScope,
): Promise<GroupDiagnosis | undefined> {
  const investigated = thread.notifications.filter(
    ({ eventId }) => getAlertDecision(eventId, scope.tables)?.isInvestigated !== false,
  );
  const changes = await loadChanges([...investigated, ...thread.replays].sort(compareByArrival), scope);
  const firing = new Set(groups.filter(({ isFiring }) => isFiring).map(({ row }) => row.subject));
  const ranked = changes.map((each) => ({ ...each, isFiring: firing.has(each.row.subject) })).sort(compareUrgency);
  const rows = ranked.map(({ row }) => row);
  const diagnosis = await findDiagnosis(thread.notifications, rows, scope);
  const group = ranked.find(({ row }) => row.eventId === diagnosis?.eventId);
  return diagnosis && group && { ...group, result: diagnosis.result };
}

type Place = Pick<Message, 'eventId' | 'name'>;

/** Names the reply for a turn; undefined if the group's own thread has announced it in the channel. */
function placeTurn({ type, change, since }: Turn, root: EventRow, scope: MessageScope): Place | undefined {
  const { eventId, subject } = change.row;
  const { name } = scope.channel;
  if (hasOwnThread(eventId, scope)) return undefined;
  if (type === 'escalated' || type === 'critical') {
    // Once for each severity and each critical name, even if a late log reveals an earlier group with it.
    const { severity, name: alertName } = change.alert;
    return { eventId: since, name: `${name} ${severity === 'critical' ? computeDigest([alertName], 10) : severity}` };
  }
  // The first group had these replies while it was alone.
  return { eventId, name: subject === root.subject ? name : `${name} incident` };
}

async function loadDueCause({ change }: Turn, place: Place, scope: MessageScope): Promise<MeshEvent | undefined> {
  const isDue = change.row.at >= scope.since && getMessageRow(place, scope.tables)?.done === undefined;
  return isDue ? (await loadEventHistory(change.row.eventId, scope)).event : undefined;
}
