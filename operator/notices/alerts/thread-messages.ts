import { type Incident, listLatest } from '#agents/investigate/incidents/incident.ts';
import { compareByArrival, isResolved, type Notification } from '#agents/investigate/incidents/notifications.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import type { EventId } from '#protocols/ids.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { orderAlerts } from '#roles/policy/alerts.ts';
import type { Message, MessageScope } from '../message.ts';
import { getMessageRow } from '../message.ts';
import type { AlertContent } from '../messages/alert-notice.ts';
import { buildAlertLists, buildAlertNotice, buildEndNotice, MAX_NAMED_ALERTS } from '../messages/alert-notice.ts';
import type { Announcement } from './announcements.ts';
import { hasLists, nameList, planAnnouncements } from './announcements.ts';
import { describeInvestigation, isShared } from './investigations.ts';
import type { ThreadAlert, ThreadMember } from './thread.ts';
import { loadThread } from './thread.ts';
import { withEnding } from './thread-ending.ts';

/** Older replies are no longer edited, because an alert may flap hundreds of times in one thread. */
const MAX_EDITED_REPLIES = 40;
/** A message that comes later would pass for a new outage. */
const LATE_POST_MS = 10 * MINUTE_MS;

export interface ThreadMessages {
  /** The first message, then the replies that announce alerts. At most one is not posted yet. */
  readonly announcements: readonly Message[];
  /** The reply that all alerts have ended, if they have. */
  readonly end: readonly Message[];
  readonly lists: readonly Message[];
  /** Time until further alerts are announced. */
  readonly waitMs?: number;
}

interface ThreadView {
  readonly members: readonly ThreadMember[];
  /** Identity → the latest start of that alert, in the order in which the alerts joined. */
  readonly latest: ReadonlyMap<string, ThreadAlert>;
  readonly incident: Incident;
  readonly scope: MessageScope;
}

/** Returns the messages of a thread as they should read now. */
export async function loadThreadMessages(id: EventId, scope: MessageScope): Promise<ThreadMessages> {
  const { incident, members } = await loadThread(id, scope);
  const { all, waitMs } = planAnnouncements(members, scope);
  const first = all.find(({ isReply }) => !isReply) ?? all[0];
  if (first === undefined) return { announcements: [], end: [], lists: [] };
  const latest = new Map(members.flatMap(({ alerts }) => alerts).map((alert) => [alert.identity, alert]));
  const view = { members, latest, incident, scope };
  const root = toMessage(first, buildRoot(first.lead, view), scope);
  const others = all.filter((each) => each !== first).slice(-MAX_EDITED_REPLIES);
  const replies = others.reverse().map((each) => ({
    ...toMessage(each, buildReply(each, view), scope),
    ...(each.isReply && { root }),
  }));
  const needsLists = latest.size > MAX_NAMED_ALERTS || hasLists(root.eventId, scope);
  const lists = buildAlertLists(needsLists ? [...latest.values()] : []).map((notice, i) => {
    return { eventId: root.eventId, name: nameList(i, scope), notice, root, isLive: true };
  });
  const end = waitMs === undefined && !first.isReply ? await findEndMessage(root, view) : undefined;
  return { announcements: [root, ...replies], end: end ? [end] : [], lists, waitMs };
}

function toMessage(
  { lead, says, isReply, postedAt }: Announcement,
  content: Notice,
  { channel, now }: MessageScope,
): Message {
  const received = `Posted late: received ${new Date(lead.row.at).toISOString().slice(0, 16).replace('T', ' ')} UTC.`;
  const notice =
    (postedAt ?? now) - lead.row.at > LATE_POST_MS ? { ...content, text: `${content.text}\n${received}` } : content;
  // compat: 0.2.0 describes a change of the group in a reply, which stays as it is.
  return { eventId: lead.row.eventId, name: channel.name, notice, says, isLive: !isReply || says !== undefined };
}

/** The first message follows its alerts when they flap, and has their current diagnosis, whichever alert has led to it. */
function buildRoot(lead: ThreadMember, view: ThreadView): Notice {
  const own = new Set(lead.alerts.map(({ identity }) => identity));
  const alerts = lead.alerts.map((alert) => ({ ...alert, end: view.latest.get(alert.identity)?.end }));
  const related = [...view.latest.values()].filter(({ identity }) => !own.has(identity));
  return buildAlertNotice('firing', describe(alerts, view.incident.notifications, view), related);
}

/** Only a flapping alert that is not critical stays within its thread. */
function buildReply({ members, isReply }: Announcement, view: ThreadView): Notice {
  const content = describe(
    members.flatMap(({ alerts }) => alerts),
    members,
    view,
  );
  if (!isReply) return buildAlertNotice('firing', content);
  const earlier = view.members.slice(
    0,
    view.members.findIndex((each) => members.includes(each)),
  );
  const ended = new Set(
    earlier.flatMap(({ alerts }) => alerts).flatMap(({ id, identity, end }) => (id && end ? [identity] : [])),
  );
  const isAgain = content.alerts.every(({ identity }) => ended.has(identity));
  const isBroadcast = !isAgain || content.alerts.some(({ severity }) => severity === 'critical');
  // The channel does not see every flap, so a reply there follows its alerts. Within the thread, the reply for the end follows.
  const findEnd = ({ identity, end }: AlertContent['alerts'][number]) =>
    isAgain ? (isBroadcast ? end : undefined) : view.latest.get(identity)?.end;
  const alerts = content.alerts.map((alert) => ({ ...alert, end: findEnd(alert) }));
  return { ...buildAlertNotice(isAgain ? 'again' : 'also', { ...content, alerts }), isBroadcast };
}

/** @param about the notifications that a diagnosis in this message may be about */
function describe(
  shown: readonly ThreadAlert[],
  about: readonly Notification[],
  { incident, scope }: ThreadView,
): AlertContent {
  const shared = new Set(incident.diagnoses.filter((diagnosis) => isShared(diagnosis, about, scope)));
  const alerts = orderAlerts(listLatest(shown)).map((alert) => {
    const state = describeInvestigation(alert, incident, scope);
    return { ...alert, investigation: { ...state, isShared: alert.diagnosis && shared.has(alert.diagnosis) } };
  });
  return { alerts, event: alerts[0]?.notification.event };
}

async function findEndMessage(root: Message, { incident, latest, scope }: ThreadView): Promise<Message | undefined> {
  const alerts = [...latest.values()];
  const ends = alerts.flatMap(({ end }) => end?.row ?? []).sort(compareByArrival);
  const last = ends.at(-1);
  if (last === undefined || ends.length < alerts.length) return undefined;
  const { eventId } = last;
  const { name } = scope.channel;
  // compat: 0.2.0 posts the end of a group or of an incident under these names.
  if (
    isResolved(last) &&
    [name, `${name} incident`].some((each) => getMessageRow({ eventId, name: each }, scope.tables)?.done)
  )
    return undefined;
  const message = { eventId, name: `${name} end ${root.eventId}`, root };
  if (last.at < scope.since && !getMessageRow(message, scope.tables)?.done) return undefined;
  // A diagnosis may come after the end.
  return { ...message, isLive: true, notice: await withEnding(buildEndNotice(alerts), incident, scope) };
}
