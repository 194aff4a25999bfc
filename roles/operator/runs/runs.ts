import type { Page } from '../../../protocols/api/page.ts';
import type { RunLine, RunOutputQuery, RunsQuery, RunWanted } from '../../../protocols/api/run.ts';
import { MeshError } from '../../../protocols/errors.ts';
import { isShortFor } from '../../../protocols/ids.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import { type RunPhase, type RunTask, runIdOf } from '../../../protocols/run.ts';
import { timestamp } from '../../../protocols/time.ts';
import { branchOfRun } from '../../policy/run-branch.ts';
import type { Blobs } from '../../ports/blobs.ts';
import type { Journal } from '../../ports/journal.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { newestFirst, type Tables, tableKey } from '../../ports/tables.ts';
import { type Row, rangeRows } from '../../replica/tables/rows.ts';
import { pageOf, sortedAfter } from '../paging.ts';
import { runEvent } from './run-event.ts';
import { type LookAtRuns, runEndOf, runLineOf, toldRuns } from './run-lines.ts';

export interface RunServiceParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly blobs: Pick<Blobs, 'get'>;
  readonly runtime: Runtime;
  readonly org: string;
  /** Absent if no coding agents run here. */
  readonly look?: LookAtRuns;
}

/** Name of an operator who gives none. */
const OPERATOR = 'operator';

/** Runs of the org: takes requests and reports progress. */
export class RunService {
  readonly #parts: RunServiceParts;

  constructor(parts: RunServiceParts) {
    this.#parts = parts;
  }

  /** Resolves once the request is recorded. */
  async want(task: RunTask, by = OPERATOR): Promise<RunWanted> {
    const { journal, runtime, org } = this.#parts;
    const at = timestamp(runtime);
    const event = runEvent(task, { by, at, org, unique: runtime.ulid() });
    await journal.append({ v: WIRE_VERSION, type: 'event', at, event });
    return { eventId: event.id, branch: branchOfRun(task, event.time) };
  }

  /** Returns the newest first. */
  async list({ all = false, run, ...query }: RunsQuery): Promise<Page<RunLine>> {
    const keyed = (await this.#rows()).flatMap((row) => {
      const line = runLineOf(row, this.#parts.tables);
      if (line === undefined || (!all && ENDED.includes(line.phase))) return [];
      if (run !== undefined && !isShortFor(line.run, run)) return [];
      // Not by the time of its phase, which would move a run between pages while they are read.
      return [[tableKey(newestFirst(row.requested?.at ?? 0), line.run), row] as const];
    });
    const page = await pageOf('runs', query, async (after) => sortedAfter(keyed, after));
    return { ...page, items: await toldRuns(page.items, this.#parts) };
  }

  /** Finds a run by its name, or by a beginning or end that only one run has. @throws MeshError `not-found` */
  async find(wanted: string): Promise<Row<'runs'>> {
    const rows = (await this.#rows()).filter(({ eventId, slot }) => isShortFor(runIdOf(eventId, slot), wanted));
    const [row] = rows;
    if (row === undefined || rows.length > 1) throw new MeshError('not-found', { what: 'run', id: wanted });
    return row;
  }

  /**
   * Returns what was kept of a finished run; without `artifact` the end of its output.
   * @throws MeshError `not-found`, `blob-missing`
   */
  async outputOf({ run, artifact }: RunOutputQuery): Promise<Uint8Array> {
    const row = await this.find(run);
    const end = await runEndOf(row, this.#parts);
    const name = artifact === 'patch' ? end?.patch : end?.output;
    if (name === undefined) throw new MeshError('not-found', { what: `kept ${artifact ?? 'output'} of run`, id: run });
    const bytes = await this.#parts.blobs.get(name, row.eventId);
    return artifact === undefined ? lastLines(bytes) : bytes;
  }

  async #rows(): Promise<Row<'runs'>[]> {
    return (await rangeRows(this.#parts.tables, 'runs')).map(([, row]) => row);
  }
}

/** As much as a person reads. */
const END_BYTES = 65_536;

function lastLines(text: Uint8Array): Uint8Array {
  return text.length <= END_BYTES ? text : text.subarray(text.indexOf(LINE_FEED, text.length - END_BYTES) + 1);
}
const LINE_FEED = 10;

const ENDED: readonly RunPhase[] = ['Succeeded', 'Failed', 'Cancelled'];
