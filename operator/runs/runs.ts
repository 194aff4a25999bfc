import { deriveRunBranch } from '#agents/runs/run-branch.ts';
import type { Page } from '#protocols/api/page.ts';
import type { RunLine, RunOutputQuery, RunRequestResult, RunsQuery } from '#protocols/api/run.ts';
import { MeshError } from '#protocols/errors.ts';
import { abbreviatesId } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import { deriveRunId, type RunTask } from '#protocols/work/run.ts';
import { isFinalPhase } from '#protocols/work/run-phase.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Blobs } from '#roles/ports/store/blobs.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { newestFirst, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { readRecord } from '#roles/replica/queries/stored-records.ts';
import { type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { paginate, sortAfter } from '../paging.ts';
import { type RunChecker, requireRunnable } from './run-checker.ts';
import { createRunEvent, type RunEventOptions } from './run-event.ts';
import { describeRuns, type RunInspector, toRunLine } from './run-lines.ts';

export interface RunServiceParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly blobs: Pick<Blobs, 'get'>;
  readonly runtime: Runtime;
  readonly org: string;
  readonly forges?: RunEventOptions['forges'];
  /** Absent if no coding agents run here. */
  readonly inspect?: RunInspector;
}

/** Recorded if the request names no operator. */
const DEFAULT_OPERATOR = 'operator';

/** Runs of the org: takes requests and reports progress. */
export class RunService {
  readonly #parts: RunServiceParts;

  constructor(parts: RunServiceParts) {
    this.#parts = parts;
  }

  /** Resolves once the request is recorded. @throws MeshError `job-refused` */
  async request(task: RunTask, checker: Pick<RunChecker, 'check'>, by = DEFAULT_OPERATOR): Promise<RunRequestResult> {
    const { journal, runtime, org, forges } = this.#parts;
    const at = timestamp(runtime);
    const event = createRunEvent(task, { by, at, org, forges, unique: runtime.ulid() });
    const warning = requireRunnable(await checker.check(event));
    await journal.append({ type: 'event', at, event });
    return { eventId: event.id, branch: deriveRunBranch(task, event.time), warning };
  }

  /** Returns the newest first. */
  async list({ all = false, run, ...query }: RunsQuery): Promise<Page<RunLine>> {
    const keyed = (await this.#loadRows()).flatMap((row) => {
      const line = toRunLine(row, this.#parts.tables);
      if (line === undefined || (!all && isFinalPhase(line.phase))) return [];
      if (run !== undefined && !abbreviatesId(line.run, run)) return [];
      // Not by the time of its phase, which would move a run between pages while they are read.
      return [[tableKey(newestFirst(row.requested?.at ?? 0), line.run), row] as const];
    });
    const page = await paginate('runs', query, async (after) => sortAfter(keyed, after));
    return { ...page, items: await describeRuns(page.items, this.#parts) };
  }

  /** Finds a run by its name, or by a unique prefix or suffix of it. @throws MeshError `not-found` */
  async find(nameOrPrefix: string): Promise<Row<'runs'>> {
    const rows = (await this.#loadRows()).filter(({ eventId, slot }) =>
      abbreviatesId(deriveRunId(eventId, slot), nameOrPrefix),
    );
    const [row] = rows;
    if (row === undefined || rows.length > 1) {
      const hint = rows.length > 1 ? `${rows.length} runs match: use the full name. ` : '';
      const fix = `${hint}Run \`mindmesh runs --all\` to list the runs.`;
      throw new MeshError('not-found', { what: 'run', id: nameOrPrefix }, { fix });
    }
    return row;
  }

  /**
   * Returns a stored artifact of a finished run; without `artifact`, the tail of its output.
   * @throws MeshError `not-found`, `blob-missing`
   */
  async readOutput({ run, artifact }: RunOutputQuery): Promise<Uint8Array> {
    const row = await this.find(run);
    const end = await readRecord(row.ended, 'run-ended', this.#parts);
    const name = artifact === 'patch' ? end?.patch : end?.output;
    if (name === undefined)
      throw new MeshError(
        'not-found',
        { what: `stored ${artifact ?? 'output'} of run`, id: run },
        {
          fix:
            end === undefined
              ? `The run has not finished, and its branch has what it has pushed so far. Follow it with \`mindmesh runs logs -f ${run}\`.`
              : 'The run ended without storing any. Run `mindmesh runs --all` to see how it ended, and which branch has its commits.',
        },
      );
    const bytes = await this.#parts.blobs.get(name, row.eventId);
    return artifact === undefined ? tailLines(bytes) : bytes;
  }

  async #loadRows(): Promise<Row<'runs'>[]> {
    return (await rangeRows(this.#parts.tables, 'runs')).map(([, row]) => row);
  }
}

/** Size of the output's tail that is shown by default. */
const TAIL_BYTES = 65_536;

function tailLines(text: Uint8Array): Uint8Array {
  return text.length <= TAIL_BYTES ? text : text.subarray(text.indexOf(LINE_FEED, text.length - TAIL_BYTES) + 1);
}
const LINE_FEED = 10;
