import { CAMPAIGN_RULE } from '#protocols/display/campaign-rules.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import {
  buildCronEventId,
  buildCronSubject,
  MAX_COUNTED_MISSES,
  MIN_CATCH_UP_MS,
  parseCronRoute,
} from '#protocols/work/cron.ts';
import { type QueueRuntime, WorkQueue } from '../../background/work-queue.ts';
import type { FindNextTime } from '../../ports/calendar.ts';
import { type TableOp, tableKey } from '../../ports/store/tables.ts';
import type { ListConnected } from '../../replica/queries/connected-repositories.ts';
import { type EventHistoryParts, loadEventHistory } from '../../replica/queries/event-histories.ts';
import { selectTasksForOrder } from '../../replica/queries/session-orders.ts';
import { loadDecidedEventIds, loadOpenSubjectEventIds } from '../../replica/queries/subject-events.ts';
import { put, remove } from '../../replica/tables/projection.ts';
import { getRow } from '../../replica/tables/rows.ts';
import type { RouteSource } from '../routing/definitions/route-source.ts';
import { appendSettledEvent, buildCampaignEvent } from './campaign-event.ts';
import { buildCronEvent, type ScheduledRoute } from './cron-event.ts';

export interface SchedulesOptions {
  readonly org: string;
  readonly routes: RouteSource;
  readonly retentionMs: number;
}

export interface SchedulesParts extends EventHistoryParts {
  readonly runtime: QueueRuntime;
  readonly findNextTime: FindNextTime;
  readonly listConnected: ListConnected;
  readonly note: (ops: readonly TableOp[]) => Promise<void>;
  readonly isOwner: (subject: string) => boolean;
  /** Whether this node has caught up, and so knows which times were fired (W8). */
  readonly isReady: () => boolean;
}

/** How long other orchestrators wait for the owner to fire, in case it is down or does not have the route. */
const OWNER_HEAD_START_MS = 20_000;
/** Poll interval while a scheduled time is due. */
const DUE_POLL_MS = 1_000;
/** Well below the shortest `catchUp`, so that a time is not missed after a failure. */
const RETRY_MS = 10_000;
/** Timers follow the monotonic clock, so a jump of the wall clock is noticed only by polling. */
const MAX_SLEEP_MS = 30_000;

/** State of one schedule. Times are wall-clock milliseconds. */
interface Cursor {
  route: ScheduledRoute;
  /** When its times were applied. Earlier ones do not fire. */
  readonly since: number;
  checkedAt: number;
  next: number;
  /** The latest scheduled time that has passed, until it is known to have fired. `seenAt` is monotonic. */
  due?: { readonly time: number; readonly seenAt: number };
}

/**
 * Fires the routes that have a schedule. A time has been fired if its event exists, and two nodes that fire it write the
 * same event. The table `schedules` only tells a time that this node missed from one before it had the schedule.
 */
export class Schedules {
  readonly #org: string;
  readonly #retentionMs: number;
  readonly #parts: SchedulesParts;
  readonly #routes: RouteSource;
  #cursors: readonly Cursor[] = [];
  readonly #queue: WorkQueue;
  #unsubscribe = () => {};

  constructor({ org, routes, retentionMs }: SchedulesOptions, parts: SchedulesParts) {
    this.#org = org;
    this.#retentionMs = retentionMs;
    this.#parts = parts;
    this.#queue = new WorkQueue('cannot fire a schedule', parts.runtime);
    this.#routes = routes;
  }

  start(): void {
    this.#unsubscribe = this.#routes.onChange(() => this.#follow());
    this.#follow();
  }

  stop(): Promise<void> {
    this.#unsubscribe();
    return this.#queue.stop();
  }

  /** A schedule whose times are unchanged keeps its state, so that an apply does not drop a time that is due. */
  #follow(): void {
    const known = this.#cursors;
    this.#cursors = this.#routes.current().routes.flatMap(({ schedule, ...rest }) => {
      if (schedule === undefined) return [];
      const route = { ...rest, schedule };
      const cursor = known.find((each) => toTimesKey(each.route) === toTimesKey(route));
      const since = route.definitions?.at ?? Number.NEGATIVE_INFINITY;
      return [cursor === undefined ? { route, since, checkedAt: 0, next: 0 } : Object.assign(cursor, { route })];
    });
    this.#queue.schedule('all schedules', () => this.#register(), { delayMs: 0 });
    for (const cursor of this.#cursors) {
      const route = cursor.route.name;
      this.#queue.schedule(route, () => this.#watch(cursor), {
        delayMs: 0,
        maxBackoffMs: RETRY_MS,
        group: route,
        facts: { route },
      });
    }
  }

  /** Forgets removed schedules, so that one that is added again has missed nothing. */
  async #register(): Promise<undefined> {
    const { tables, runtime, note } = this.#parts;
    const stored = (await tables.range('schedules')).map(([key]) => key);
    const wanted = this.#cursors.flatMap(({ route }) => (route.schedule.catchUp ? [] : toTimesKey(route)));
    const ops = [
      ...stored.filter((key) => !wanted.includes(key)).map((key) => remove('schedules', key)),
      ...wanted.filter((key) => !stored.includes(key)).map((key) => put('schedules', key, timestamp(runtime))),
    ];
    if (ops.length > 0) await note(ops);
  }

  /** Returns the milliseconds until the next check, or undefined if the schedule was removed. */
  async #watch(cursor: Cursor): Promise<number | undefined> {
    if (!this.#cursors.includes(cursor)) return undefined;
    await this.#check(cursor);
    const waitMs = cursor.due === undefined ? cursor.next - this.#parts.runtime.wall() : DUE_POLL_MS;
    return Math.max(1, Math.min(MAX_SLEEP_MS, waitMs));
  }

  async #check(cursor: Cursor): Promise<void> {
    const { runtime, tables, note, isOwner, isReady } = this.#parts;
    this.#advance(cursor);
    const { route, due } = cursor;
    if (due === undefined) return;
    if (getRow(tables, 'ids', buildCronEventId(route.name, due.time)) === undefined) {
      const isTurn = isOwner(buildCronSubject(route.name)) || runtime.monotonic() - due.seenAt >= OWNER_HEAD_START_MS;
      if (!isTurn || !isReady() || !this.#cursors.includes(cursor)) return;
      await this.#fire(route, due.time);
    }
    if (route.schedule.catchUp === undefined) await note([put('schedules', toTimesKey(route), due.time)]);
    cursor.due = undefined;
  }

  /** Only the latest scheduled time that has passed is due, and only within the catch-up window. */
  #advance(cursor: Cursor): void {
    const { runtime, findNextTime } = this.#parts;
    const { schedule } = cursor.route;
    const findAfter = (time: number) => findNextTime(schedule, time) ?? Number.POSITIVE_INFINITY;
    const now = runtime.wall();
    const oldest = Math.max(this.#findWindowStart(cursor.route, now), cursor.since);
    if (now < cursor.checkedAt || cursor.next < oldest) [cursor.next, cursor.due] = [findAfter(oldest), undefined];
    if (cursor.due !== undefined && cursor.due.time < oldest) cursor.due = undefined;
    for (; cursor.next <= now; cursor.next = findAfter(cursor.next))
      cursor.due = { time: cursor.next, seenAt: runtime.monotonic() };
    cursor.checkedAt = now;
  }

  #findWindowStart(route: ScheduledRoute, now: number): number {
    const { tables, findNextTime } = this.#parts;
    const { schedule } = route;
    const recent = now - Math.min(schedule.catchUp ?? MIN_CATCH_UP_MS, MIN_CATCH_UP_MS);
    // A recent time supersedes the earlier ones, of which there may be thousands.
    if ((findNextTime(schedule, recent) ?? now) <= now) return recent;
    if (schedule.catchUp !== undefined) return now - schedule.catchUp;
    const seenUntil = getRow(tables, 'schedules', toTimesKey(route)) ?? now;
    // Another node may have fired an older time, and its event would have expired.
    return Math.min(recent, Math.max(seenUntil, now - this.#retentionMs));
  }

  async #fire(route: ScheduledRoute, time: number): Promise<void> {
    const { journal, tables, runtime } = this.#parts;
    const subject = buildCronSubject(route.name);
    const id = buildCronEventId(route.name, time);
    const open = (await loadOpenSubjectEventIds(subject, tables)).filter(parseCronRoute);
    const fired = [...open, ...(await loadDecidedEventIds(subject, tables)).filter(parseCronRoute)].sort();
    // After the cron expression changes, its latest time may be earlier than one that has already fired.
    const now = buildCronEventId(route.name, runtime.wall());
    if (fired.some((each) => each >= id && each <= now)) return;
    const missed = await this.#countMissed(
      route,
      fired.findLast((each) => each < id),
      time,
    );
    for (const earlier of open) if (earlier < id) await this.#giveUp(earlier);
    const event = buildCronEvent(route, { org: this.#org, time, missed });
    if (route.schedule.repositories !== undefined) await this.#startCampaign(route, event);
    else await journal.append({ type: 'event', at: timestamp(runtime), event });
    if (missed > 0)
      runtime.log.warn({ route: route.name, missed }, 'schedule missed some of its times; only the latest one runs');
  }

  async #startCampaign(
    { generals: [name = ''], schedule }: ScheduledRoute,
    { id, org, actor, time, data }: MeshEvent,
  ): Promise<void> {
    const connected = await this.#parts.listConnected(schedule.repositories ?? []);
    const general = this.#routes.current().generals.get(name);
    // The forge may have taken longer than the owner's head start.
    if (general === undefined || getRow(this.#parts.tables, 'ids', id) !== undefined) return;
    const event = buildCampaignEvent(general, connected, { id, org, actor, time: Date.parse(time) });
    const facts = { ...data.facts, ...event.data.facts };
    await appendSettledEvent({ ...event, data: { ...event.data, facts } }, CAMPAIGN_RULE, this.#parts);
  }

  async #countMissed({ schedule }: ScheduledRoute, lastId: EventId | undefined, time: number): Promise<number> {
    const { event: last } = lastId === undefined ? {} : await loadEventHistory(lastId, this.#parts);
    if (last?.data.facts?.cron !== schedule.cron || last.data.facts.timeZone !== schedule.timeZone) return 0;
    let missed = 0;
    for (let at = Date.parse(last.time); missed < MAX_COUNTED_MISSES; missed++) {
      at = this.#parts.findNextTime(schedule, at) ?? time;
      if (at >= time) break;
    }
    return missed;
  }

  /** Dead-letters untaken tasks, so that a general that was down does not answer the same question many times. */
  async #giveUp(eventId: EventId): Promise<void> {
    const { journal, runtime } = this.#parts;
    const history = await loadEventHistory(eventId, this.#parts);
    const taken = history.tasks.filter(({ state }) => state === 'accepted' || state === 'running');
    for (const { slot, round } of selectTasksForOrder(history, 'cancel')) {
      if (taken.some((task) => task.slot === slot)) continue;
      const reason = 'no general took the task before its schedule fired again';
      await journal.append({ type: 'dead', at: timestamp(runtime), eventId, slot, reason, round });
    }
  }
}

function toTimesKey({ name, schedule }: ScheduledRoute): string {
  return tableKey(name, schedule.cron, schedule.timeZone);
}
