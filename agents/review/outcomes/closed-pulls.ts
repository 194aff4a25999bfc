import { sleep } from '#lib/sleep.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import { DAY_MS, timestamp } from '#protocols/time.ts';
import { StandbyRunner } from '#roles/background/standby-runner.ts';
import type { QueueRuntime } from '#roles/background/work-queue.ts';
import type { ReviewThreads } from '#roles/ports/forge/review-threads.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { CommittedRecord } from '#roles/ports/store/journal.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { appendOutcomeItems } from '#roles/replica/retention/append-outcome-items.ts';
import { eachRow } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { recordThreadChanges } from '../dismissals/resolved-threads.ts';
import { rankReviewWriters } from '../publishing/writers.ts';
import { loadPullRecords } from '../pull-records.ts';
import { collectAllRemarks } from '../remarks/restore-remarks.ts';
import { loadRemarkOutcomes } from '../tables/outcomes.ts';
import { getSubjectNumber } from '../tables/pulls.ts';
import { addOutcomes, listFeedback } from './count-outcomes.ts';

export interface ClosedPullParts extends EventHistoryParts {
  readonly threads?: ReviewThreads;
  readonly redact: Redact;
  readonly roster: Pick<Roster, 'members'>;
  readonly runtime: QueueRuntime;
}

/** An event, which may have closed a pull request. */
interface Closing {
  readonly eventId: EventId;
  readonly kind: string;
  readonly subject: string;
  readonly repository: string;
  /** Wall clock of its record. */
  readonly at: number;
}

/** Long enough for the previous node in the order to have recorded what it read. */
const TURN_MS = 45_000;
const MAX_READERS = 3;
const CATCH_UP_WINDOW_MS = DAY_MS;
/** Rows are read synchronously, so the events of a busy day are read with pauses. */
const SLICE = { events: 512, pauseMs: 10 } as const;

/**
 * Reads the threads of a pull request again when it is closed or merged, because reactions have no webhook, and
 * resolved threads may have none. A pull request without remarks costs no request.
 */
export class ClosedPullReader {
  readonly #parts: ClosedPullParts;
  readonly #turns: StandbyRunner;
  #catchingUp: Promise<void> | undefined;

  constructor({ self }: { readonly self: PeerId }, parts: ClosedPullParts) {
    this.#parts = parts;
    this.#turns = new StandbyRunner(
      { self, turnMs: TURN_MS, failure: 'cannot count which findings were addressed' },
      parts,
    );
    parts.journal.onCommit((entries) => this.#onCommit(entries));
  }

  /** Catches up in the background on work left from before the restart. */
  start(): void {
    this.#catchingUp = this.#catchUp().catch((error: unknown) => {
      if (!this.#turns.isStopped) throw error;
    });
  }

  async stop(): Promise<void> {
    await Promise.all([this.#turns.stop(), this.#catchingUp]);
  }

  async #catchUp(): Promise<void> {
    const { runtime, tables } = this.#parts;
    const since = runtime.wall() - CATCH_UP_WINDOW_MS;
    let count = 0;
    for await (const [, line] of eachRow(tables, 'events')) {
      if (++count % SLICE.events === 0) await sleep(runtime, SLICE.pauseMs, this.#turns.signal);
      if (line.at < since || this.#turns.isStopped) return;
      this.#schedule(line);
    }
  }

  #onCommit(entries: readonly CommittedRecord[]): void {
    for (const { decoded } of entries) {
      if (!decoded.ok || decoded.record.type !== 'event') continue;
      const { id: eventId, kind, subject, repository } = decoded.record.event;
      this.#schedule({ eventId, kind, subject, repository, at: decoded.record.at });
    }
  }

  #schedule(closing: Closing): void {
    const { kind, subject, at } = closing;
    if (kind !== 'pr_closed' && kind !== 'pr_merged') return;
    this.#turns.add({
      key: `${subject} ${at}`,
      group: subject,
      order: rankReviewWriters(subject, this.#parts.roster.members()).slice(0, MAX_READERS),
      facts: { subject },
      run: ({ signal }) => this.#read(closing, signal),
    });
  }

  async #read({ eventId, subject, repository, at }: Closing, signal: AbortSignal): Promise<undefined> {
    const { journal, runtime, tables, redact } = this.#parts;
    const counted = await loadRemarkOutcomes(subject, tables);
    const unread = counted.filter(({ outcomes, closedAt = 0 }) => outcomes.includes('posted') && closedAt < at);
    if (unread.length === 0) return;
    const number = getSubjectNumber(subject);
    const { reviews, verdicts, threadChanges } = await loadPullRecords(subject, this.#parts);
    const threads = await unlessRefused(this.#parts.threads?.ours({ repository, number }, signal), signal);
    if (threads === undefined) return;
    const all = collectAllRemarks(reviews, { threads }, { head: reviews.at(-1)?.note.head ?? '', verdicts, redact });
    // Whether the thread of an expired finding was resolved before or after its fix is not known here.
    const remarks = all.filter(({ isRestored }) => !isRestored);
    await recordThreadChanges({ subject, eventId, remarks, threads, threadChanges }, this.#parts);
    const read = unread.map((known) => {
      const thread = threads.find(({ remark }) => remark === known.id);
      return { ...addOutcomes(known, listFeedback(thread)), closedAt: at };
    });
    await appendOutcomeItems('remarks', read, timestamp(runtime), journal);
  }
}
