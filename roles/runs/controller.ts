import { messageOf } from '../../protocols/errors.ts';
import { WIRE_VERSION } from '../../protocols/names.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import { timestamp } from '../../protocols/time.ts';
import type { Journal } from '../ports/journal.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Tables } from '../ports/tables.ts';
import { type KnownRun, loadOpenRuns } from '../replica/queries/open-runs.ts';
import { admit } from './admit.ts';
import { Recurring } from './recurring.ts';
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
  readonly #recurring: Recurring;
  /** `run attempt` of runs that this node admitted and that may not be in the tables yet. */
  readonly #admitted = new Set<string>();

  constructor(options: RunControllerOptions, parts: RunControllerParts) {
    this.#options = options;
    this.#parts = parts;
    this.#recurring = new Recurring(() => this.#look(), parts);
    parts.journal.onCommit((entries) => {
      if (entries.some(({ decoded }) => decoded.ok && decoded.record.type.startsWith('run-'))) this.#recurring.ask();
    });
    parts.leadership.onChange(() => this.#recurring.ask());
  }

  start(): void {
    this.#recurring.start();
  }

  stop(): Promise<void> {
    return this.#recurring.stop();
  }

  /** Runs one decision at a time, so that each builds on what the one before recorded. */
  async #look(): Promise<void> {
    try {
      if (await this.#parts.leadership.isHeld()) await this.#decide();
    } catch (error) {
      this.#parts.runtime.log.warn({ problem: messageOf(error) }, 'cannot admit runs');
    }
  }

  async #decide(): Promise<void> {
    const { self } = this.#options;
    const runs = (await loadOpenRuns(this.#parts.tables)).filter(({ cluster }) => cluster === self.cluster);
    const known = runs.map((run) => (this.#admitted.has(attemptOf(run)) ? { ...run, isAdmitted: true } : run));
    this.#forget(runs);
    const begins = new Set(admit(known).flatMap(({ run, decision }) => (decision === 'admit' ? [run] : [])));
    await Promise.all(known.filter(({ run }) => begins.has(run)).map((run) => this.#record(run)));
  }

  async #record(run: KnownRun): Promise<void> {
    const { journal, runtime } = this.#parts;
    const { eventId, slot, attempt } = run;
    const at = timestamp(runtime);
    await journal.append({ v: WIRE_VERSION, type: 'run-admitted', at, eventId, slot, attempt });
    this.#admitted.add(attemptOf(run));
    runtime.log.info({ run: run.run, repository: run.repository, branches: run.branches }, 'run admitted');
  }

  /** Forgets admissions that are in the tables by now. */
  #forget(runs: readonly KnownRun[]): void {
    const untold = new Set(runs.filter(({ isAdmitted }) => !isAdmitted).map(attemptOf));
    for (const each of this.#admitted) if (!untold.has(each)) this.#admitted.delete(each);
  }
}

function attemptOf({ run, attempt }: KnownRun): string {
  return `${run} ${attempt}`;
}
