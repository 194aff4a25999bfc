// A chat thread must announce every notification of its incident once, without flooding the channel, even if the
// posting node crashes or another one takes over. So the next message is derived from records, not from memory:
// 1. The record of each posted message lists the notifications that it announced. The others are pending, unless they
//    are too old.
// 2. The first message of a thread announces one notification, at once.
// 3. A pending notification is due 55 s after the last message that announced one at least as severe. So a more severe
//    one is due at once.
// 4. When the first one is due, a reply announces all that were known at that time. A retry thus has the same content.
// 5. A message is named after its first notification, the lead. After an interrupted post the lead stays the same, so
//    that the retry can find that message instead of posting another.

import type { EventId } from '#protocols/ids.ts';
import { computeDigest } from '#protocols/ids.ts';
import { rankSeverity } from '#roles/policy/alerts.ts';
import type { MessageScope } from '../message.ts';
import { getMessageRow, LOOKBACK_MS } from '../message.ts';
import type { ThreadMember } from './thread.ts';

/** A thread announces further alerts this often, unless they are more severe. The rest of a minute is for posting. */
const ANNOUNCEMENT_INTERVAL_MS = 55_000;

/** Keeps the record of a message small. */
const MAX_ANNOUNCED = 2_000;

/** A message that tells the channel of new alerts: the first of a thread, or a reply. */
export interface Announcement {
  /** The notification after which the message is named. */
  readonly lead: ThreadMember;
  readonly members: readonly ThreadMember[];
  readonly isReply: boolean;
  /** Recorded with the message, so that no alert counts as announced by one that did not have it. */
  readonly says?: string;
  readonly postedAt?: number;
}

export interface Announcements {
  /** Oldest first. The last one may be due. */
  readonly all: readonly Announcement[];
  /** Time until another one is due. */
  readonly waitMs?: number;
}

/** Returns what a thread has announced, and what it announces next. */
export function planAnnouncements(members: readonly ThreadMember[], scope: MessageScope): Announcements {
  const getRecord = ({ row }: ThreadMember) =>
    getMessageRow({ eventId: row.eventId, name: scope.channel.name }, scope.tables);
  const byMark = new Map(members.map((each) => [toMark(each), each]));
  const posted = members.flatMap((lead): Announcement[] => {
    const { done, target } = getRecord(lead) ?? {};
    const named = done?.says?.split(' ').flatMap((mark) => byMark.get(mark) ?? []) ?? [lead];
    return done
      ? [{ lead, members: named, isReply: target?.thread !== undefined, says: done.says, postedAt: done.at }]
      : [];
  });
  const announced = new Set(posted.flatMap((each) => each.members));
  // compat: 0.2.0 only lists the further groups of an incident, which are no news after an upgrade.
  const wasListed = posted.some(({ lead, says }) => says === undefined && hasLists(lead.row.eventId, scope));
  const pending = members.filter(
    (each) =>
      !announced.has(each) && isCurrent(each, scope) && !(wasListed && each.isLegacy && each.row.at < scope.startedAt),
  );
  // An interrupted post may have arrived, and is found only by its name.
  const lead = pending.find(getRecord) ?? pending[0];
  if (lead === undefined) return { all: posted };
  const attempt = getRecord(lead);
  const isReply = attempt === undefined ? posted.length > 0 : attempt.target.thread !== undefined;
  const turns = pending.map((member) => ({ member, at: findTurn(member, posted) }));
  const waitMs = Math.min(...turns.map(({ at }) => at)) - scope.now;
  // A longer wait stems from the clock of another node.
  if (isReply && waitMs > 0 && waitMs <= ANNOUNCEMENT_INTERVAL_MS) return { all: posted, waitMs };
  // Does not depend on the time of posting, so that a retry has the same alerts.
  const dueAt = Math.min(...turns.map(({ member, at }) => Math.max(at, getKnownAt(member))));
  const next = [lead, ...pending.filter((each) => isReply && each !== lead && getKnownAt(each) <= dueAt)].slice(
    0,
    MAX_ANNOUNCED,
  );
  return { all: [...posted, { lead, members: next, isReply, says: next.map(toMark).join(' ') }] };
}

/**
 * Reminders are duplicates, so an alert that missed its time would otherwise never be announced. An ended one counts only
 * if it was critical, and if this process was to post it: a new channel needs no history.
 */
function isCurrent({ row, alerts, isLegacy }: ThreadMember, { since, startedAt }: MessageScope): boolean {
  const matters = alerts.some(
    ({ severity, end }) => end === undefined || (severity === 'critical' && row.at >= startedAt),
  );
  return row.at >= since - (matters && !isLegacy ? LOOKBACK_MS : 0);
}

/** Returns the earliest wall-clock time at which the thread may announce a notification. */
function findTurn(member: ThreadMember, posted: readonly Announcement[]): number {
  const rank = ({ alerts: [worst] }: ThreadMember) => rankSeverity(worst?.severity ?? 'info');
  const asSevere = posted.filter(({ members }) => members.some((each) => rank(each) >= rank(member)));
  return Math.max(...asSevere.map(({ postedAt = 0 }) => postedAt + ANNOUNCEMENT_INTERVAL_MS));
}

function getKnownAt({ row, decision }: ThreadMember): number {
  return decision?.at ?? row.at;
}

function toMark({ row }: ThreadMember): string {
  return computeDigest([row.eventId], 10);
}

export function nameList(index: number, { channel }: MessageScope): string {
  return `${channel.name} groups ${index}`;
}

export function hasLists(rootId: EventId, scope: MessageScope): boolean {
  return getMessageRow({ eventId: rootId, name: nameList(0, scope) }, scope.tables) !== undefined;
}
