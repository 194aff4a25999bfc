import type { Notice } from '#protocols/effects/notice.ts';
import { DEFAULT_CLUSTER_LABEL } from '#protocols/events/event-constants.ts';
import type { EventId } from '#protocols/ids.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { orderAlerts } from '#roles/policy/alerts.ts';
import type { Message, MessageScope } from '../message.ts';
import { getMessageRow } from '../message.ts';
import type { AlertContent } from '../messages/alert-notice.ts';
import { buildAlertLists, buildAlertNotice, buildEndNotice, MAX_NAMED_ALERTS } from '../messages/alert-notice.ts';
import type { Announcement } from './announcements.ts';
import { hasLists, nameList, planAnnouncements } from './announcements.ts';
import type { TrackedAlert } from './ends.ts';
import { Investigations } from './investigations.ts';
import { compareByArrival, isResolved } from './notifications.ts';
import type { ThreadMember } from './thread.ts';
import { loadThread } from './thread.ts';
import { withEnding } from './thread-ending.ts';

/** Older replies are no longer edited, because an alert may flap hundreds of times in one thread. */
const MAX_EDITED_REPLIES = 40;
/** A message that comes later would pass for a new outage. */
const LATE_POST_MS = 10 * MINUTE_MS;

export interface ThreadMessages {
  /** The first message, then the replies that announce alerts. At most one is not posted yet. */
  readonly announcements: readonly Message[];
  /** The reply that all alerts have ended. */
  readonly end?: Message;
  readonly lists: readonly Message[];
  /** Time until further alerts are announced. */
  readonly waitMs?: number;
}

interface ThreadView {
  readonly members: readonly ThreadMember[];
  /** Identity → the latest start of that alert, in the order in which the alerts joined. */
  readonly latest: ReadonlyMap<string, TrackedAlert>;
  readonly investigations: Investigations;
  readonly scope: MessageScope;
}

/** Returns the messages of a thread as they should read now. */
export async function loadThreadMessages(id: EventId, scope: MessageScope): Promise<ThreadMessages> {
  const members = await loadThread(id, scope);
  const { all, waitMs } = planAnnouncements(members, scope);
  const first = all.find(({ isReply }) => !isReply) ?? all[0];
  if (first === undefined) return { announcements: [], lists: [] };
  const latest = new Map(members.flatMap(({ alerts }) => alerts).map((alert) => [alert.identity, alert]));
  const view = { members, latest, investigations: new Investigations(scope), scope };
  const root = toMessage(first, await buildRoot(first.lead, view), scope);
  const others = all.filter((each) => each !== first).slice(-MAX_EDITED_REPLIES);
  const replies = await Array.fromAsync(others.reverse(), async (each) => ({
    ...toMessage(each, await buildReply(each, view), scope),
    ...(each.isReply && { root }),
  }));
  const needsLists = latest.size > MAX_NAMED_ALERTS || hasLists(root.eventId, scope);
  const lists = buildAlertLists(needsLists ? [...latest.values()] : []).map((notice, i) => {
    return { eventId: root.eventId, name: nameList(i, scope), notice, root, isLive: true };
  });
  const end = waitMs === undefined && !first.isReply ? await findEndMessage(root, view) : undefined;
  return { announcements: [root, ...replies], end, lists, waitMs };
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

/** The first message follows its alerts when they flap, and has their newest diagnosis. */
async function buildRoot(lead: ThreadMember, view: ThreadView): Promise<Notice> {
  const own = new Set(lead.alerts.map(({ identity }) => identity));
  const repeats = view.members.filter(
    ({ alerts }) => alerts.length === own.size && alerts.every(({ identity }) => own.has(identity)),
  );
  let shown = lead;
  for (const each of repeats.slice(-MAX_EDITED_REPLIES))
    if ((await view.investigations.find(each))?.result) shown = each;
  const alerts = shown.alerts.map((alert) => ({ ...alert, end: view.latest.get(alert.identity)?.end }));
  const related = [...view.latest.values()].filter(({ identity }) => !own.has(identity));
  return buildAlertNotice('firing', await describe([{ ...shown, alerts }], view), related);
}

/** Only a flapping alert that is not critical stays within its thread. */
async function buildReply({ members, isReply }: Announcement, view: ThreadView): Promise<Notice> {
  const content = await describe(members, view);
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
  // Within the thread, the reply for the end follows.
  const alerts = isBroadcast ? content.alerts : content.alerts.map((alert) => ({ ...alert, end: undefined }));
  return { ...buildAlertNotice(isAgain ? 'again' : 'also', { ...content, alerts }), isBroadcast };
}

async function describe(
  members: readonly ThreadMember[],
  { investigations, scope }: ThreadView,
): Promise<AlertContent> {
  const latest = new Map(
    members.flatMap((member) => member.alerts.map((alert) => [alert.identity, { member, alert }])),
  );
  const whole = new Set<string>(members.flatMap(({ row, isFiltered }) => (isFiltered ? [] : [row.eventId])));
  const states = await Array.fromAsync(latest.values(), async ({ member, alert }) => {
    const state = await investigations.find(member, alert.labels[scope.clusterLabel ?? DEFAULT_CLUSTER_LABEL]);
    const isShared = [alert.eventId, ...(state?.result?.examined ?? [])].some((id) => !whole.has(id));
    return { ...alert, investigation: { ...state, isShared } };
  });
  const alerts = orderAlerts(states);
  return { alerts, event: alerts[0] && (await investigations.load(alerts[0].eventId)).event };
}

async function findEndMessage(
  root: Message,
  { members, latest, investigations, scope }: ThreadView,
): Promise<Message | undefined> {
  const alerts = [...latest.values()];
  const ends = alerts.flatMap(({ end }) => end?.row ?? []).sort(compareByArrival);
  const last = ends.at(-1);
  if (last === undefined || ends.length < alerts.length || last.at < scope.since) return undefined;
  const { eventId } = last;
  const { name } = scope.channel;
  // compat: 0.2.0 posts the end of a group or of an incident under these names.
  if (
    isResolved(last) &&
    [name, `${name} incident`].some((each) => getMessageRow({ eventId, name: each }, scope.tables)?.done)
  )
    return undefined;
  const message = { eventId, name: `${name} end ${root.eventId}`, root };
  if (getMessageRow(message, scope.tables)?.done) return undefined;
  return { ...message, notice: await withEnding(buildEndNotice(alerts), members, investigations, scope) };
}
