import type { EventId } from '#protocols/ids.ts';
import { hasSkippedFiles } from '#protocols/work/review-team.ts';
import { Follower } from '#roles/background/follower.ts';
import type { ReviewedHead } from '#roles/policy/review.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { CommittedRecord } from '#roles/ports/store/journal.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { getReviewablePull } from '../overrides/merged.ts';
import { appendRetry } from '../queries/retry-review.ts';
import { loadHeadReview, type ReviewStateParts } from '../queries/review-state.ts';
import { isUnpublished, listEnds } from '../queries/review-tasks.ts';

export interface SpecialistStarterParts extends ReviewStateParts {
  readonly runtime: Runtime;
}

/**
 * Starts the specialists that the code reviewer requested and that had skipped the change, and the reviewers whose task
 * ended with a partner's unpublished answer. The state of the review says which are due, so nothing is lost in a crash.
 * Every orchestrator does this, whatever its own `routing.reviewers`: the id of the event is derived from the ended task,
 * so they all write the same event.
 */
export class SpecialistStarter extends Follower {
  readonly #parts: SpecialistStarterParts;

  constructor(parts: SpecialistStarterParts) {
    super('cannot start a requested specialist', parts.runtime);
    this.#parts = parts;
  }

  protected async catchUp(): Promise<void> {
    for (const [subject] of await this.#parts.tables.range('open_pulls')) this.#enqueue(subject);
  }

  onCommit({ decoded }: CommittedRecord): void {
    if (!decoded.ok) return;
    const { record } = decoded;
    // A pull request that is reopened, or returns to an earlier head, gets no new tasks.
    if (record.type === 'distribution' && record.reviewedFor !== undefined) this.#enqueue(record.subject);
    // A result may arrive here before its event does.
    if (record.type === 'done' || record.type === 'settled') this.#onEnd(record.eventId);
  }

  /** The request and the skip arrive in any order. */
  #onEnd(eventId: EventId): void {
    const { tables } = this.#parts;
    const relevant = listEnds(eventId, tables).filter(
      (end) => end.requests !== undefined || hasSkippedFiles(end) || isUnpublished(end),
    );
    const subject = relevant.length === 0 ? undefined : getEventRow(eventId, tables)?.subject;
    if (subject === undefined) return;
    if (relevant.some(isUnpublished)) this.#enqueue(subject);
    for (const [head, base] of new Map(relevant.map((end) => [end.head, end.base])))
      if (head !== undefined && base !== undefined) this.#enqueue(subject, { head, base });
  }

  #enqueue(subject: string, reviewed?: ReviewedHead): void {
    const key = reviewed === undefined ? subject : `${subject} ${reviewed.base}...${reviewed.head}`;
    this.schedule(key, () => this.#startDue(subject, reviewed));
  }

  /** @param reviewed the head that a task found, which no event may have described */
  async #startDue(subject: string, reviewed?: ReviewedHead): Promise<void> {
    const { tables, runtime } = this.#parts;
    const row = getRow(tables, 'pulls', subject);
    const head = reviewed ?? row;
    if (head === undefined || (row !== undefined && !getReviewablePull(subject, tables))) return;
    const pull = { base: head.base, head: head.head, isDraft: row?.isDraft === true, at: row?.at ?? 0 };
    for (const { retry, nextAttemptAt } of (await loadHeadReview(subject, pull, this.#parts)).generals) {
      if (retry?.request === undefined || nextAttemptAt === undefined) continue;
      const eventId = await appendRetry(retry, this.#parts);
      if (eventId !== undefined)
        runtime.log.info({ subject, eventId, general: retry.general }, 'started a requested specialist');
    }
  }
}
