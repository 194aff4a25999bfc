import { sleep } from '#lib/sleep.ts';
import { sharedKey } from '#protocols/effects/effects.ts';
import type { PostedProblem } from '#protocols/effects/posted-problem.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { DAY_MS } from '#protocols/time.ts';
import { rendezvousOwner } from '#roles/policy/rendezvous.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import type { Member, Roster } from '#roles/ports/mesh/roster.ts';
import type { NoticeChannel, NoticeProblem } from '#roles/ports/notice-channel.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { TableOp, Tables } from '#roles/ports/store/tables.ts';
import { put } from '#roles/replica/tables/projection.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { buildHealthNotice } from '../messages/health-notice.ts';
import { advancePosted, markSeen, mergePosted } from './posted-problems.ts';
import type { ProblemWatch } from './problem-watch.ts';

export interface HealthChannelOptions extends Required<Pick<NoticeChannel, 'id' | 'target'>> {
  readonly self: NodeCard;
  /** Minimum time between two posts. */
  readonly postIntervalMs: number;
}

export interface HealthChannelParts {
  readonly adapter: Pick<ConvergingAdapter, 'list' | 'write'>;
  readonly roster: Pick<Roster, 'members'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly runtime: Pick<Runtime, 'wall' | 'after' | 'log'>;
  /** Writes rows to this node's disk. */
  note(ops: readonly TableOp[]): Promise<void>;
}

/**
 * Posts lasting problems to one channel. What was posted travels in presences, not in the log: a node must also be able
 * to report that it has no valid credential, and a problem may outlast the retention.
 */
export class HealthChannel {
  /** Why the last message could not be sent. */
  problem: NoticeProblem | undefined;
  readonly #options: HealthChannelOptions;
  readonly #parts: HealthChannelParts;
  #entries: readonly PostedProblem[] | undefined;

  constructor(options: HealthChannelOptions, parts: HealthChannelParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** Returns what the other posters must know. */
  listShared(): readonly PostedProblem[] {
    return this.#listOthers().length > 0 ? this.#load() : [];
  }

  async update(watch: ProblemWatch, signal: AbortSignal): Promise<void> {
    const { id, self, target } = this.#options;
    const { runtime } = this.#parts;
    const others = this.#listOthers();
    const announced = others.flatMap(({ presence }) => presence.health?.posted ?? []);
    const known = mergePosted([...announced.filter(({ channel }) => channel === id), ...this.#load()]);
    const posters = others.flatMap(({ peer, live, presence }) => (live && !presence.draining ? [peer] : []));
    // A node without the credential of an aggregator posts nothing (T2).
    const mayPost = this.#listPosters().some(({ peer }) => peer === self.peer);
    const isPoster = mayPost && rendezvousOwner(id, [self.peer, ...posters]) === self.peer;
    const now = Math.round(runtime.wall());
    // Every aggregator keeps a problem open, because the poster may not know an absent node.
    const seen = known.map((entry) => markSeen(entry, watch, now));
    await this.#save(isPoster ? advancePosted(id, seen, watch, now) : seen);
    const due = this.#load().filter(
      (entry) => isPoster && !entry.isSent && (entry.state === 'closed' || watch.find(entry.id)),
    );
    try {
      for (const entry of due) {
        const isRepeat = known.some((each) => each.id === entry.id && each.number === entry.number);
        await this.#post(entry, isRepeat, watch, signal);
      }
      this.problem = undefined;
    } catch (error) {
      signal.throwIfAborted();
      const { message, fix } = asMeshError(error);
      this.problem = { text: `${target.channel}: ${message}`, fix };
      runtime.log.warn({ channel: target.channel, problem: message, fix }, 'cannot send notice; will retry');
    }
  }

  async #post(entry: PostedProblem, isRepeat: boolean, watch: ProblemWatch, signal: AbortSignal): Promise<void> {
    const { self, target, postIntervalMs } = this.#options;
    const { adapter, runtime } = this.#parts;
    // Posters that are cut off from each other derive the same key. One that has lost its disk counts from 1 again.
    const key = sharedKey(self.org, `health ${entry.id} ${entry.number} ${Math.floor(entry.at / DAY_MS)}`);
    const copies = await adapter.list(target, key, signal).catch((error: unknown) => {
      // A duplicate is better than silence.
      if (isRepeat && asMeshError(error).retryable) throw error;
      return [];
    });
    if (copies.length === 0)
      await adapter.write(target, { key, hops: 1 }, buildHealthNotice(entry, watch.find(entry.id) ?? []), signal);
    await this.#save(this.#load().map((each) => (each === entry ? { ...entry, isSent: true } : each)));
    if (postIntervalMs > 0) await sleep(runtime, postIntervalMs, signal);
  }

  #listOthers(): Member[] {
    return this.#listPosters().filter(({ peer }) => peer !== this.#options.self.peer);
  }

  #listPosters(): Member[] {
    const { id, self } = this.#options;
    const isPoster = (card: NodeCard) => card.org === self.org && card.notices?.includes(id);
    return this.#parts.roster.members().filter(({ presence }) => isPoster(presence.card));
  }

  #load(): readonly PostedProblem[] {
    this.#entries ??= getRow(this.#parts.tables, 'posted_problems', this.#options.id) ?? [];
    return this.#entries;
  }

  async #save(entries: PostedProblem[]): Promise<void> {
    const isChanged = JSON.stringify(entries) !== JSON.stringify(this.#load());
    this.#entries = entries;
    if (isChanged) await this.#parts.note([put('posted_problems', this.#options.id, entries)]);
  }
}
