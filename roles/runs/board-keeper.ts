import { hasCode, messageOf } from '../../protocols/errors.ts';
import type { EventId } from '../../protocols/ids.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import { type RunPhase, runIdOf } from '../../protocols/run.ts';
import type { Jobs } from '../ports/jobs.ts';
import type { Journal } from '../ports/journal.ts';
import type { RunBoard, RunNote } from '../ports/run-resources.ts';
import type { Runtime } from '../ports/runtime.ts';
import { type Tables, tableKey } from '../ports/tables.ts';
import { getRow, type Row, rangeRows } from '../replica/tables/rows.ts';
import { isAboutRuns } from './about-runs.ts';
import { jobNameOf } from './begin-job.ts';
import { Recurring } from './recurring.ts';
import type { RunLeadership } from './run-leadership.ts';
import { type SeenRuns, seeRuns } from './seen-runs.ts';
import { shownRequest, shownRun } from './shown-run.ts';

export interface BoardKeeperParts {
  readonly leadership: RunLeadership;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly jobs: Pick<Jobs, 'list' | 'onChange'>;
  readonly board: RunBoard;
  readonly runtime: Runtime;
  /** Turns a person's request into an event. Resolves once the event is recorded. */
  request(note: RunNote): Promise<void>;
  /** @throws MeshError `not-found` if nothing is left to cancel */
  cancel(eventId: EventId): Promise<void>;
}

const ENDED: readonly RunPhase[] = ['Succeeded', 'Failed', 'Cancelled'];

/**
 * Keeps a cluster's run objects and the log in step. Objects that people create become events like any other, objects
 * that they delete cancel their runs, and the status of every object follows the log.
 */
export class BoardKeeper {
  readonly #self: NodeCard;
  readonly #parts: BoardKeeperParts;
  readonly #recurring: Recurring;
  readonly #stopping = new AbortController();

  constructor({ self }: { readonly self: NodeCard }, parts: BoardKeeperParts) {
    this.#self = self;
    this.#parts = parts;
    this.#recurring = new Recurring(() => this.#look(), parts);
    const ask = () => this.#recurring.ask();
    parts.journal.onCommit((entries) => {
      if (entries.some(({ decoded }) => decoded.ok && isAboutRuns(decoded.record))) ask();
    });
    for (const source of [parts.leadership, parts.jobs, parts.board]) source.onChange(ask);
  }

  start(): void {
    this.#recurring.start();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#recurring.stop();
  }

  async #look(): Promise<void> {
    const { leadership, board, tables } = this.#parts;
    const notes = board.list();
    if (notes === undefined || !(await leadership.isHeld())) return;
    const seen = await seeRuns(this.#self, this.#parts);
    for (const note of notes) await this.#try(note.eventId, () => this.#tend(note, seen));
    const noted = new Set(notes.map(({ eventId }) => eventId));
    for (const { eventId, slot } of seen.open) {
      if (noted.has(eventId)) continue;
      const row = getRow(tables, 'runs', tableKey(eventId, slot));
      if (row) await this.#try(eventId, () => this.#show(row, seen));
    }
  }

  /** Logs the error, so that one run that cannot be shown does not hold up the others. */
  async #try(eventId: EventId, work: () => Promise<void>): Promise<void> {
    if (this.#stopping.signal.aborted) return;
    try {
      await work();
    } catch (error) {
      this.#parts.runtime.log.warn({ eventId, problem: messageOf(error) }, 'cannot update the status of a run');
    }
  }

  async #tend(note: RunNote, seen: SeenRuns): Promise<void> {
    const { tables, board } = this.#parts;
    const [known] = await rangeRows(tables, 'runs', { prefix: tableKey(note.eventId, '') });
    const row = known?.[1];
    if (note.isTakenDown && row?.ended === undefined) await this.#cancel(note.eventId);
    if (row) return this.#show(row, seen);
    const isUnknown = getRow(tables, 'ids', note.eventId) === undefined;
    // The event is forgotten after a while (node.retention). The result of its run does not change after that.
    if (isUnknown && note.phase !== undefined && ENDED.includes(note.phase) && !note.isTakenDown) return;
    const isNew = note.phase === undefined && isUnknown;
    if (isNew && !note.isTakenDown) {
      // From now on a deleted object stays until its run is cancelled.
      await board.hold(note, this.#stopping.signal);
      await this.#parts.request(note);
    }
    await board.show(shownRequest(note, tables), this.#stopping.signal);
  }

  async #show(row: Row<'runs'>, { behind, jobs }: SeenRuns): Promise<void> {
    const job = jobs?.get(jobNameOf(row));
    const shown = await shownRun(row, { job, behind: behind.get(runIdOf(row.eventId, row.slot)) ?? [] }, this.#parts);
    const isCleared = row.begun !== undefined && row.ended !== undefined && jobs !== undefined && job === undefined;
    if (shown) await this.#parts.board.show({ ...shown, ...(isCleared && { isCleared }) }, this.#stopping.signal);
  }

  /** Repeated until the run has ended. By then there is nothing left to cancel. */
  async #cancel(eventId: EventId): Promise<void> {
    await this.#parts.cancel(eventId).catch((error: unknown) => {
      if (!hasCode(error, 'not-found')) throw error;
    });
  }
}
