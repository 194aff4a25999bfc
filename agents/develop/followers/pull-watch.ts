import type { MeshEvent } from '#protocols/events/event.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import { FINDING_REOPENED, FINDING_RESOLVED } from '#protocols/work/dismissal.ts';
import { REMARKS_JUDGED } from '#protocols/work/verdicts.ts';
import { Follower } from '#roles/background/follower.ts';
import type { FollowerParts } from '#roles/orchestrator/capability.ts';
import type { CommittedRecord } from '#roles/ports/store/journal.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { CHECKS_ENDED, isRepairEvent } from '../routing/repair.ts';
import { findDueEvents } from './due-events.ts';

const AFFECTING_ACTIONS = [CHECKS_ENDED.type, REMARKS_JUDGED, FINDING_RESOLVED, FINDING_REOPENED];

export type PullWatchParts = Pick<FollowerParts, 'journal' | 'tables' | 'runtime' | 'routes' | 'isOwner'>;

/** Records come in bursts, and rows of received ones appear a little later than their commit. */
export const DEBOUNCE_MS = 500;
/** A node that has just started must discover the others. */
export const START_WAIT_MS = 15_000;
/** Interval at which a node that does not own the subject checks whether the owner has acted, or is down. */
const STANDBY_POLL_MS = 60_000;

/**
 * Watches the open pull requests of developers, and writes the events that are due for them.
 * Stateless: another owner, or this one after a restart, finds the same events.
 */
export class PullWatch extends Follower {
  readonly #parts: PullWatchParts;
  readonly #open = new Set<string>();

  constructor(parts: PullWatchParts) {
    super('cannot check whether a pull request needs a repair', parts.runtime);
    this.#parts = parts;
    parts.routes.onChange(() => {
      for (const subject of this.#open) this.#schedule(subject, DEBOUNCE_MS);
    });
  }

  protected async catchUp(): Promise<void> {
    for (const [, row] of await rangeRows(this.#parts.tables, 'code_generations')) {
      this.#track({ conversationId: row.conversation_id, prNumber: row.pr_number, status: row.status }, START_WAIT_MS);
    }
  }

  onCommit({ decoded }: CommittedRecord): void {
    if (!decoded.ok) return;
    const { record } = decoded;
    if (record.type === 'code-generation') this.#track(record, DEBOUNCE_MS);
    if (this.#open.size === 0) return;
    for (const subject of this.#listAffected(record)) {
      if (subject !== undefined && this.#open.has(subject)) this.#schedule(subject, DEBOUNCE_MS);
    }
  }

  #track(
    { conversationId, prNumber, status }: { conversationId: string; prNumber?: number | null; status: string },
    delayMs: number,
  ): void {
    if (typeof prNumber !== 'number' || status === 'merged' || status === 'closed') return;
    const subject = conversationId.replace(/#\d+$/, `#${prNumber}`);
    this.#open.add(subject);
    this.#schedule(subject, delayMs);
  }

  #listAffected(record: MeshRecord): readonly (string | undefined)[] {
    switch (record.type) {
      case 'done':
      case 'dead':
        return [getEventRow(record.eventId, this.#parts.tables)?.subject];
      case 'action':
        return AFFECTING_ACTIONS.includes(record.actionType) ? [record.conversationId] : [];
      case 'override':
        return [record.subject];
      case 'distribution': {
        if (record.kind !== 'commit_graph' && record.kind !== 'pr_merged') return [record.subject];
        const [repository] = record.subject.split(/[@#]/);
        return [...this.#open].filter((subject) => subject.startsWith(`${repository}#`));
      }
      default:
        return [];
    }
  }

  #schedule(subject: string, delayMs: number): void {
    this.schedule(subject, () => this.#inspect(subject), delayMs);
  }

  async #inspect(subject: string): Promise<number | undefined> {
    const due = await findDueEvents(subject, timestamp(this.#parts.runtime), this.#parts);
    if (due === undefined) this.#open.delete(subject);
    const steps = this.#parts.routes.current().routes.flatMap(({ match }) => match.development ?? []);
    const routed = (due ?? []).filter((event) => !isRepairEvent(event) || steps.includes('repair'));
    return writeDueEvents(subject, routed, this.#parts);
  }
}

/** Only the owner writes. Returns the milliseconds after which another node looks again. */
export async function writeDueEvents(
  subject: string,
  events: readonly MeshEvent[],
  { journal, tables, runtime, isOwner }: PullWatchParts,
): Promise<number | undefined> {
  for (const event of events) {
    if (getRow(tables, 'ids', event.id) !== undefined) continue;
    if (!isOwner(subject)) return STANDBY_POLL_MS;
    await journal.append({ type: 'event', at: timestamp(runtime), event });
  }
  return undefined;
}
