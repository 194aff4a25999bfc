import { asMeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/event.ts';
import { buildSlotId, type EventId, type PeerId } from '../../protocols/ids.ts';
import { parseRequestingOrg } from '../../protocols/lent-work.ts';
import { HOUR_MS } from '../../protocols/time.ts';
import { backoffMs } from '../policy/backoff.ts';
import { SAME_ACT_RULE } from '../policy/same-act.ts';
import type { EffectService } from '../ports/effects.ts';
import type { Journal } from '../ports/journal.ts';
import type { NoticeChannel, NoticeProblem } from '../ports/notice-channel.ts';
import { pause } from '../ports/pause.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Tables } from '../ports/tables.ts';
import { loadEventHistory } from '../replica/queries/event-histories.ts';
import { rangeRows } from '../replica/tables/rows.ts';
import { buildNotice } from './event-notice.ts';

export interface NoticesOptions {
  readonly self: PeerId;
  readonly channel: Omit<NoticeChannel, 'adapter'>;
}

export interface NoticesParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly service: EffectService;
  readonly runtime: Pick<Runtime, 'after' | 'random' | 'wall' | 'log'>;
}

/**
 * Older notices are dropped: those that could not be sent, and those of events that a node finds after a long downtime.
 */
const MAX_NOTICE_AGE_MS = HOUR_MS;
/**
 * Two aggregators may receive one act from two hooks, and the decision says whose event counts. Without an orchestrator
 * there is no decision, so the notice waits only this long.
 */
const DECISION_TIMEOUT_MS = 3_000;
const DECISION_POLL_MS = 100;
const SLOT = buildSlotId('notice');

/**
 * Sends notices about events to one channel. Each node does so for the events that it received, one after the other.
 * The records of effects ensure that each notice is sent once (E2).
 */
export class Notices {
  readonly #options: NoticesOptions;
  readonly #parts: NoticesParts;
  readonly #shutdown = new AbortController();
  /** Oldest first. */
  readonly #queue = new Set<EventId>();
  #working: Promise<void> | undefined;
  #problem: NoticeProblem | undefined;

  constructor(options: NoticesOptions, parts: NoticesParts) {
    this.#options = options;
    this.#parts = parts;
    parts.journal.onCommit((entries) => {
      for (const { own, decoded } of entries) {
        if (own && decoded.ok && decoded.record.type === 'event') this.#enqueue(decoded.record.event);
      }
    });
  }

  /** Why the last notice could not be sent; undefined if it was. */
  get problem(): NoticeProblem | undefined {
    return this.#problem;
  }

  /** Resumes notices that an earlier boot left unfinished. */
  async start(): Promise<void> {
    const since = this.#parts.runtime.wall() - MAX_NOTICE_AGE_MS;
    const lines = await rangeRows(this.#parts.tables, 'events', { limit: 1_000 });
    for (const [, line] of lines.toReversed()) {
      if (line.by === this.#options.self && line.at >= since) this.#enqueue({ id: line.eventId, kind: line.kind });
    }
  }

  async stop(): Promise<void> {
    this.#shutdown.abort();
    await this.#working;
  }

  #enqueue({ id, kind }: Pick<MeshEvent, 'id' | 'kind'>): void {
    // What another org sent is not shown outside.
    if (!this.#options.channel.kinds.includes(kind) || parseRequestingOrg(id) !== undefined) return;
    this.#queue.add(id);
    if (this.#working === undefined) this.#startWorker();
  }

  #startWorker(): void {
    this.#working = this.#drainQueue().finally(() => {
      this.#working = undefined;
      // An event may have arrived between the last check and this point.
      if (this.#queue.size > 0 && !this.#shutdown.signal.aborted) this.#startWorker();
    });
  }

  async #drainQueue(): Promise<void> {
    const { runtime } = this.#parts;
    const { signal } = this.#shutdown;
    for (const eventId of this.#queue) {
      for (let attempt = 1; ; attempt++) {
        const waitMs = await this.#send(eventId, attempt);
        if (signal.aborted) return;
        if (waitMs === undefined) break;
        await pause(runtime, waitMs, signal);
      }
      this.#queue.delete(eventId);
    }
  }

  /** @returns the backoff before the next attempt, milliseconds; undefined if nothing is left to do */
  async #send(eventId: EventId, attempt: number): Promise<number | undefined> {
    const { service, runtime } = this.#parts;
    const { event, receivedAt = 0, act, distribution } = await loadEventHistory(eventId, this.#parts);
    if (event === undefined || receivedAt < runtime.wall() - MAX_NOTICE_AGE_MS) return undefined;
    if (distribution?.rule === SAME_ACT_RULE) return undefined;
    const isUndecided = act !== undefined && distribution === undefined;
    if (isUndecided && runtime.wall() < receivedAt + DECISION_TIMEOUT_MS) return DECISION_POLL_MS;
    const { effect: kind, target } = this.#options.channel;
    const descriptor = { eventId, slot: SLOT, name: kind, kind, target };
    try {
      const effect = { ...descriptor, body: buildNotice(event), hops: event.hops + 1, isRepeat: false };
      await service.perform(effect, this.#shutdown.signal);
      this.#problem = undefined;
      return undefined;
    } catch (error) {
      if (this.#shutdown.signal.aborted) return undefined;
      const { message, fix, retryable, retryAt } = asMeshError(error);
      this.#problem = { text: message, fix };
      runtime.log.warn({ eventId, problem: message, fix }, 'cannot send notice');
      if (!retryable) return undefined;
      return retryAt === undefined ? backoffMs(attempt, runtime.random()) : Math.max(0, retryAt - runtime.wall());
    }
  }
}
