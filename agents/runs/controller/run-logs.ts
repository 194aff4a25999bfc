import { hasCode, MeshError } from '#protocols/errors.ts';
import type { PeerId, TaskId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { RecordType } from '#protocols/records/record.ts';
import { deriveRunId } from '#protocols/work/run.ts';
import type { JobName, Jobs } from '#roles/ports/runs/jobs.ts';
import type { Blobs } from '#roles/ports/store/blobs.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { isSuspended } from '#roles/replica/queries/session-orders.ts';
import { readRecord } from '#roles/replica/queries/stored-records.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { findMaskableLength } from '#roles/text/secrets/mask-parts.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { isPatch } from './output-patch.ts';

/** Records that change which job is read. */
const JOB_CHANGE_TYPES: readonly RecordType[] = ['run-begun', 'run-ended'];

/** Where a run's job is. A job in another cluster may have no node yet. */
export type RunLocation = { readonly peer: PeerId } | { readonly cluster: string };

export interface RunLogsOptions {
  readonly self: Pick<NodeCard, 'peer' | 'cluster'>;
  /** Every node of the cluster sees the same jobs. False: only the node that created a job sees it. */
  readonly isShared: boolean;
}

export interface RunLogsParts {
  readonly journal: Pick<Journal, 'onCommit' | 'read'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly jobs: Pick<Jobs, 'list' | 'onChange' | 'output'>;
  readonly blobs: Pick<Blobs, 'get'>;
  readonly redact: Redact;
}

export interface ReadOptions {
  /** Continues through all attempts until the run has ended. */
  readonly follow: boolean;
  readonly signal: AbortSignal;
}

/** Streams the output of runs' jobs, line by line and without secrets. */
export class RunLogs {
  readonly #options: RunLogsOptions;
  readonly #parts: RunLogsParts;
  #changed = Promise.withResolvers<void>();

  constructor(options: RunLogsOptions, parts: RunLogsParts) {
    this.#options = options;
    this.#parts = parts;
    const wake = () => {
      this.#changed.resolve();
      this.#changed = Promise.withResolvers();
    };
    parts.journal.onCommit((entries) => {
      if (entries.some(({ decoded }) => decoded.ok && JOB_CHANGE_TYPES.includes(decoded.record.type))) wake();
    });
    parts.jobs.onChange(wake);
  }

  /**
   * Returns where a run's job is if its output cannot be read here. The saved output of an ended run can always be
   * read.
   */
  findRemoteLocation(run: TaskId): RunLocation | undefined {
    const { requested, begun, ended } = this.#requireRow(run);
    const { self, isShared } = this.#options;
    if (ended !== undefined) return undefined;
    if (requested !== undefined && requested.cluster !== self.cluster) return { cluster: requested.cluster };
    return isShared || begun === undefined || begun.origin === self.peer ? undefined : { peer: begun.origin };
  }

  /** For an ended run, returns the saved output. @throws MeshError `not-found` */
  async *read(run: TaskId, { follow, signal }: ReadOptions): AsyncGenerator<string> {
    const aborted = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
    yield* this.#explainMissingJob(this.#requireRow(run));
    for (let streamed: JobName | undefined; !signal.aborted;) {
      // Taken first, so that no change is missed while rows are read.
      const changed = this.#changed.promise;
      const row = this.#requireRow(run);
      const job = this.#parts.jobs.list()?.find(({ name }) => name === row.begun?.job)?.name;
      if (row.ended !== undefined) {
        if (streamed === undefined) yield* readSavedOutput(row, this.#parts);
        return;
      }
      if (job !== undefined && job !== streamed) {
        streamed = job;
        yield* this.#streamLines(job, { follow, signal });
        if (follow) yield* this.#explainMissingJob(this.#requireRow(run));
      } else if (follow) {
        await Promise.race([changed, aborted]);
      }
      if (!follow) return;
    }
  }

  /** The output of an attempt is removed with its job. The lines have the form of those of the job's script. */
  #explainMissingJob(row: Row<'runs'>): readonly string[] {
    if (row.ended !== undefined) return [];
    if (isSuspended(row, this.#parts.tables))
      return ['run: suspended, and the output of its job is not kept. Continue with `mindmesh runs resume`.'];
    return row.interrupted ? ['run: the job is gone, and its general has not requested the next one yet'] : [];
  }

  async *#streamLines(job: JobName, options: ReadOptions): AsyncGenerator<string> {
    let buffered = '';
    try {
      for await (const part of this.#parts.jobs.output(job, options)) {
        buffered += part;
        const end = findMaskableLength(buffered);
        yield* this.#maskLines(buffered.slice(0, end));
        buffered = buffered.slice(end);
      }
    } catch (error) {
      // The job was removed: the next attempt continues.
      if (!options.signal.aborted && !hasCode(error, 'not-found')) throw error;
    }
    yield* this.#maskLines(buffered);
  }

  /** Masks lines together, because a secret may span several. */
  #maskLines(text: string): readonly string[] {
    const lines = text.replace(/\n$/, '').split('\n');
    const printed = text === '' ? [] : lines.filter((line) => !isPatch(line));
    return printed.length === 0 ? [] : this.#parts.redact(printed.join('\n')).split('\n');
  }

  #requireRow({ eventId, slot }: TaskId): Row<'runs'> {
    const row = getRow(this.#parts.tables, 'runs', tableKey(eventId, slot));
    if (row === undefined)
      throw new MeshError(
        'not-found',
        { what: 'run', id: deriveRunId(eventId, slot) },
        { fix: 'Run `mindmesh runs --all` to list the runs.' },
      );
    return row;
  }
}

/** Yields the lines of an ended run, which every node can read. */
export async function* readSavedOutput(
  row: Row<'runs'>,
  parts: Pick<RunLogsParts, 'journal' | 'blobs'>,
): AsyncGenerator<string> {
  const output = (await readRecord(row.ended, 'run-ended', parts))?.output;
  if (output === undefined) return;
  const text = Buffer.from(await parts.blobs.get(output, row.eventId)).toString();
  yield* text.replace(/\n$/, '').split('\n');
}
