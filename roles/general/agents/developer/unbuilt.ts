import type { MeshEvent } from '../../../../protocols/event.ts';
import { type EventId, generalOfSlot, type PeerId, type SlotId } from '../../../../protocols/ids.ts';
import { MAX_HOPS } from '../../../../protocols/marker.ts';
import { HOUR_MS } from '../../../../protocols/time.ts';
import { rendezvousOrder } from '../../../policy/rendezvous.ts';
import { TurnTaking } from '../../../policy/turn-taking.ts';
import type { EffectService } from '../../../ports/effects.ts';
import type { Journal } from '../../../ports/journal.ts';
import type { Roster } from '../../../ports/roster.ts';
import type { Runtime } from '../../../ports/runtime.ts';
import { KEY_SEPARATOR, type Tables } from '../../../ports/tables.ts';
import { loadStory } from '../../../replica/queries/event-histories.ts';
import { lastFailureOf, type Task } from '../../../replica/tables/event-history.ts';
import { rangeRows } from '../../../replica/tables/rows.ts';
import type { Redact } from '../../../text/secrets/redact.ts';
import { placeOf } from '../../context/tool-context.ts';
import { headOf, joined } from '../../markdown/result-comment.ts';
import { isDevelopment } from './handler.ts';

export interface UnbuiltOptions {
  readonly self: PeerId;
  readonly cluster: string;
}

export interface UnbuiltParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly roster: Roster;
  readonly service: EffectService;
  readonly runtime: Pick<Runtime, 'after' | 'random' | 'wall' | 'log'>;
  readonly redact: Redact;
}

const DEVELOPER = 'developer-general';
/** By then the node before has written, if it could. */
const TURN_MS = 60_000;
/** What ended longer ago has been reported, or the report is of no use any more. */
const NEWS_MS = HOUR_MS;

/**
 * Reports at GitHub that an approved issue, or a review of its pull request, will not be worked on: once, whichever
 * node gave up and for whatever reason. The live generals take turns, because some of them cannot write.
 */
export class UnbuiltNotices {
  readonly #options: UnbuiltOptions;
  readonly #parts: UnbuiltParts;
  readonly #turns: TurnTaking;

  constructor(options: UnbuiltOptions, parts: UnbuiltParts) {
    this.#options = options;
    this.#parts = parts;
    this.#turns = new TurnTaking(
      { self: options.self, turnMs: TURN_MS, failure: 'cannot report that an issue was not built' },
      parts,
    );
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) {
        if (decoded.ok && decoded.record.type === 'dead') this.#report(decoded.record);
      }
    });
  }

  /** Catches up with what ended while this node was away. */
  async start(): Promise<void> {
    for (const [key, { letter }] of await rangeRows(this.#parts.tables, 'dead')) {
      const [eventId, slot] = key.split(KEY_SEPARATOR) as [EventId, SlotId];
      if (letter !== undefined) this.#report({ eventId, slot, at: letter.at });
    }
  }

  stop(): Promise<void> {
    return this.#turns.stop();
  }

  #report({ eventId, slot, at }: { eventId: EventId; slot: SlotId; at: number }): void {
    const { service, roster, runtime } = this.#parts;
    const isNews = generalOfSlot(slot) === DEVELOPER && at >= runtime.wall() - NEWS_MS;
    if (!isNews || !service.serves('comment')) return;
    const generals = roster.members().filter(({ live, presence }) => live && presence.card.roles.includes('general'));
    this.#turns.add({
      key: `${eventId} ${slot}`,
      order: rendezvousOrder(
        eventId,
        generals.map(({ peer }) => peer),
      ),
      facts: { eventId },
      run: async ({ signal }) => {
        await this.#write(eventId, slot, signal);
        return undefined;
      },
    });
  }

  async #write(eventId: EventId, slot: SlotId, signal: AbortSignal): Promise<void> {
    const { event, tasks } = await loadStory(eventId, this.#parts);
    const task = tasks.find((each) => each.slot === slot);
    if (event === undefined || task === undefined || !this.#isFinal(event, task)) return;
    const { repository, number, since } = placeOf(event);
    if (number === undefined) return;
    const effect = { eventId, slot, name: 'unbuilt', kind: 'comment', hops: event.hops + 1, isRepeat: true } as const;
    const target = { repository, number, since };
    await this.#parts.service.perform({ ...effect, target, body: this.#textFor(event) }, signal);
  }

  /** False if the task was retried since, or a person ended it or withdrew the approval. */
  #isFinal(event: MeshEvent, task: Task): boolean {
    const isOver = task.state === 'dead' && task.dead?.dropped === false;
    const { slot, attempts } = task;
    const about = { event, assignment: { eventId: event.id, slot, attempt: attempts.length, isRepeat: true } };
    const isApproved = lastFailureOf(task)?.code !== 'approval-wanted';
    return isOver && isApproved && event.hops + 1 <= MAX_HOPS && isDevelopment(about, this.#parts);
  }

  /** Leaves out the reason: it concerns the mesh's operators, who see it in `mindmesh dlq ls`. */
  #textFor({ data }: MeshEvent): string {
    const { cluster } = this.#options;
    const text =
      data.review === undefined
        ? 'This issue could not be built automatically. Build it by hand, or ask the operators of mindmesh to retry it.'
        : 'This review could not be answered automatically. Make the changes by hand, or ask the operators of mindmesh to retry it.';
    return joined([headOf({ general: DEVELOPER, cluster, redact: this.#parts.redact }), text]);
  }
}
