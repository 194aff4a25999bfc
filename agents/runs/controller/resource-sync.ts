import { errorMessage, hasCode } from '#protocols/errors.ts';
import type { EventId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { deriveRunId } from '#protocols/work/run.ts';
import { isFinalPhase } from '#protocols/work/run-phase.ts';
import type { Jobs } from '#roles/ports/runs/jobs.ts';
import type { ObservedRunResource, RunResources } from '#roles/ports/runs/run-resources.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { affectsRuns } from './affects-runs.ts';
import { POLL_MS, ReconcileLoop } from './reconcile-loop.ts';
import type { RunLeadership } from './run-leadership.ts';
import { buildRequestView, buildRunView } from './run-view.ts';
import { loadRunsSnapshot, type RunsSnapshot } from './runs-snapshot.ts';
import { jobNameOf } from './start-job.ts';

export interface RunResourceSyncParts {
  readonly leadership: RunLeadership;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly jobs: Pick<Jobs, 'list' | 'onChange'>;
  readonly resources: RunResources;
  readonly runtime: Runtime;
  /** Turns a person's request into an event. Resolves once the event is recorded. */
  request(note: ObservedRunResource): Promise<void>;
  /** @throws MeshError `not-found` if nothing is left to cancel */
  cancel(eventId: EventId): Promise<void>;
}

/**
 * Keeps a cluster's run objects and the log in sync. Objects that people create become events like any other, objects
 * that they delete cancel their runs, and the status of every object follows the log.
 */
export class RunResourceSync {
  readonly #self: NodeCard;
  readonly #parts: RunResourceSyncParts;
  readonly #loop: ReconcileLoop;
  readonly #stopping = new AbortController();

  constructor({ self }: { readonly self: NodeCard }, parts: RunResourceSyncParts) {
    this.#self = self;
    this.#parts = parts;
    this.#loop = new ReconcileLoop(() => this.#reconcile(), parts);
    const trigger = () => this.#loop.trigger();
    parts.journal.onCommit((entries) => {
      if (entries.some(({ decoded }) => decoded.ok && affectsRuns(decoded.record))) trigger();
    });
    for (const source of [parts.leadership, parts.jobs, parts.resources]) source.onChange(trigger);
  }

  start(): void {
    this.#loop.start();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#loop.stop();
  }

  async #reconcile(): Promise<void> {
    const { leadership, resources, tables } = this.#parts;
    const notes = resources.list();
    if (notes === undefined || !(await leadership.isHeld())) return;
    const snapshot = await loadRunsSnapshot(this.#self, this.#parts);
    for (const note of notes) await this.#try(note.eventId, () => this.#syncResource(note, snapshot));
    const withResource = new Set(notes.map(({ eventId }) => eventId));
    for (const { eventId, slot } of snapshot.open) {
      if (withResource.has(eventId)) continue;
      const row = getRow(tables, 'runs', tableKey(eventId, slot));
      if (row) await this.#try(eventId, () => this.#updateStatus(row, snapshot));
    }
  }

  /** Logs the error, so that one failed status update does not block the others. */
  async #try(eventId: EventId, work: () => Promise<void>): Promise<void> {
    if (this.#stopping.signal.aborted) return;
    try {
      await work();
    } catch (error) {
      this.#parts.runtime.log.warn(
        { eventId, problem: errorMessage(error), retryMs: POLL_MS },
        'cannot update the status of a run; will retry',
      );
    }
  }

  async #syncResource(note: ObservedRunResource, snapshot: RunsSnapshot): Promise<void> {
    const { tables, resources } = this.#parts;
    const [known] = await rangeRows(tables, 'runs', { prefix: tableKey(note.eventId, '') });
    const row = known?.[1];
    if (note.isBeingDeleted && row?.ended === undefined) await this.#cancel(note.eventId);
    if (row) return this.#updateStatus(row, snapshot);
    const isUnknown = getRow(tables, 'ids', note.eventId) === undefined;
    // The event is forgotten after a while (node.retention). The result of its run does not change after that.
    if (isUnknown && note.phase !== undefined && isFinalPhase(note.phase) && !note.isBeingDeleted) return;
    const isNew = note.phase === undefined && isUnknown;
    if (isNew && !note.isBeingDeleted) {
      // From now on a deleted object stays until its run is cancelled.
      await resources.hold(note, this.#stopping.signal);
      await this.#parts.request(note);
    }
    await resources.show(buildRequestView(note, tables), this.#stopping.signal);
  }

  async #updateStatus(row: Row<'runs'>, { behind, jobs }: RunsSnapshot): Promise<void> {
    const job = jobs?.get(jobNameOf(row));
    const view = await buildRunView(
      row,
      { job, behind: behind.get(deriveRunId(row.eventId, row.slot)) ?? [] },
      this.#parts,
    );
    const isCleared = row.begun !== undefined && row.ended !== undefined && jobs !== undefined && job === undefined;
    if (view) await this.#parts.resources.show({ ...view, ...(isCleared && { isCleared }) }, this.#stopping.signal);
  }

  /** Repeated until the run has ended. By then there is nothing left to cancel. */
  async #cancel(eventId: EventId): Promise<void> {
    await this.#parts.cancel(eventId).catch((error: unknown) => {
      if (!hasCode(error, 'not-found')) throw error;
    });
  }
}
