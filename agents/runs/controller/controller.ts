import { errorMessage } from '#protocols/errors.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { timestamp } from '#protocols/time.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadOpenRuns, type OpenRunDetails } from '#roles/replica/queries/open-runs.ts';
import { admit } from './admit.ts';
import { POLL_MS, ReconcileLoop } from './reconcile-loop.ts';
import type { RunLeadership } from './run-leadership.ts';

export interface RunControllerOptions {
  readonly self: NodeCard;
}

export interface RunControllerParts {
  readonly leadership: RunLeadership;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
}

/**
 * Admits runs that write to repositories whose home is this node's cluster (E3). One node of a cluster decides. If two
 * nodes decide differently during a partition, the expected old sha of each push protects the branch.
 */
export class RunController {
  readonly #options: RunControllerOptions;
  readonly #parts: RunControllerParts;
  readonly #loop: ReconcileLoop;
  /** `run attempt` of runs that this node admitted and that may not be in the tables yet. */
  readonly #admitted = new Set<string>();

  constructor(options: RunControllerOptions, parts: RunControllerParts) {
    this.#options = options;
    this.#parts = parts;
    this.#loop = new ReconcileLoop(() => this.#reconcile(), parts);
    parts.journal.onCommit((entries) => {
      if (entries.some(({ decoded }) => decoded.ok && decoded.record.type.startsWith('run-'))) this.#loop.trigger();
    });
    parts.leadership.onChange(() => this.#loop.trigger());
  }

  start(): void {
    this.#loop.start();
  }

  stop(): Promise<void> {
    return this.#loop.stop();
  }

  /** Runs one decision at a time, so that each builds on what the one before recorded. */
  async #reconcile(): Promise<void> {
    try {
      if (await this.#parts.leadership.isHeld()) await this.#decide();
    } catch (error) {
      this.#parts.runtime.log.warn({ problem: errorMessage(error), retryMs: POLL_MS }, 'cannot admit runs; will retry');
    }
  }

  async #decide(): Promise<void> {
    const { self } = this.#options;
    const runs = (await loadOpenRuns(this.#parts.tables)).filter(({ cluster }) => cluster === self.cluster);
    const known = runs.map((run) => (this.#admitted.has(attemptKey(run)) ? { ...run, isAdmitted: true } : run));
    this.#pruneAdmitted(runs);
    const toAdmit = new Set(admit(known).flatMap(({ run, decision }) => (decision === 'admit' ? [run] : [])));
    await Promise.all(known.filter(({ run }) => toAdmit.has(run)).map((run) => this.#record(run)));
  }

  async #record(run: OpenRunDetails): Promise<void> {
    const { journal, runtime } = this.#parts;
    const { eventId, slot, attempt } = run;
    const at = timestamp(runtime);
    await journal.append({ type: 'run-admitted', at, eventId, slot, attempt });
    this.#admitted.add(attemptKey(run));
    runtime.log.info({ run: run.run, repository: run.repository, branches: run.branches }, 'run admitted');
  }

  /** Forgets admissions that are in the tables by now. */
  #pruneAdmitted(runs: readonly OpenRunDetails[]): void {
    const unrecorded = new Set(runs.filter(({ isAdmitted }) => !isAdmitted).map(attemptKey));
    for (const each of this.#admitted) if (!unrecorded.has(each)) this.#admitted.delete(each);
  }
}

function attemptKey({ run, attempt }: OpenRunDetails): string {
  return `${run} ${attempt}`;
}
