import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import { Follower } from '#roles/background/follower.ts';
import { PROOF_TYPE, PROOFS_WANTED } from '#roles/policy/proof.ts';
import type { CommittedRecord } from '#roles/ports/store/journal.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { loadSubjectActions } from '#roles/replica/queries/subject-actions.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { deriveEvent, MAX_CAUSE_AGE_MS } from '../../develop/followers/due-events.ts';
import { DEBOUNCE_MS, type PullWatchParts, START_WAIT_MS, writeDueEvents } from '../../develop/followers/pull-watch.ts';

/** Writes the events for the proofs that `reviews.prove` requests. */
export class ProofWatch extends Follower {
  readonly #parts: PullWatchParts;

  constructor(parts: PullWatchParts) {
    super('cannot check whether a pull request needs proofs', parts.runtime);
    this.#parts = parts;
    // A request that no route took is due when one does.
    parts.routes.onChange(() => this.schedule('routes', () => this.catchUp()));
  }

  protected async catchUp(): Promise<void> {
    const since = this.#parts.runtime.wall() - MAX_CAUSE_AGE_MS;
    for (const [, row] of await rangeRows(this.#parts.tables, 'agent_actions', { prefix: PROOFS_WANTED.idPrefix })) {
      if (row.conversation_id !== null && row.created_at > since) this.#schedule(row.conversation_id, START_WAIT_MS);
    }
  }

  onCommit({ decoded }: CommittedRecord): void {
    if (!decoded.ok) return;
    const { record } = decoded;
    if (record.type === 'action' && record.actionType === PROOFS_WANTED.type && record.conversationId !== undefined)
      this.#schedule(record.conversationId, DEBOUNCE_MS);
  }

  #schedule(subject: string, delayMs: number): void {
    this.schedule(subject, () => this.#inspect(subject), delayMs);
  }

  async #inspect(subject: string): Promise<number | undefined> {
    const { routes, runtime } = this.#parts;
    const steps = routes.current().routes.flatMap(({ match }) => match.development ?? []);
    const due = steps.includes('prove') ? await findProofEvents(subject, timestamp(runtime), this.#parts) : [];
    return writeDueEvents(subject, due, this.#parts);
  }
}

/** Returns an event for each request of `reviews.prove`. The developer checks whether it is still wanted. */
async function findProofEvents(subject: string, now: number, parts: EventHistoryParts): Promise<readonly MeshEvent[]> {
  const due: MeshEvent[] = [];
  for (const { eventId, head, remarks } of await loadSubjectActions(subject, PROOFS_WANTED, parts.tables)) {
    const { event } = await loadEventHistory(eventId, parts);
    if (event === undefined) continue;
    const { pullRequest, issue, defaultBranch, knownAs } = event.data;
    const data = { pullRequest, issue, defaultBranch, knownAs, facts: { head, remarks: remarks.join(' ') } };
    const name = `proof-${computeDigest([subject, head, ...remarks], 24)}`;
    due.push(deriveEvent(event, { name, type: PROOF_TYPE, data }, now));
  }
  return due;
}
