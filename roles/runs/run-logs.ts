import { hasCode, MeshError } from '../../protocols/errors.ts';
import type { EventId, PeerId, SlotId } from '../../protocols/ids.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import type { RecordType } from '../../protocols/records/record.ts';
import { runIdOf } from '../../protocols/run.ts';
import type { Blobs } from '../ports/blobs.ts';
import type { JobName, Jobs } from '../ports/jobs.ts';
import type { Journal } from '../ports/journal.ts';
import { type Tables, tableKey } from '../ports/tables.ts';
import { getRow, type Row } from '../replica/tables/rows.ts';
import { maskableOf } from '../text/secrets/mask-parts.ts';
import type { Redact } from '../text/secrets/redact.ts';
import { isPatch } from './output-patch.ts';

/** Records that change which job is read. */
const NEWS: readonly RecordType[] = ['run-begun', 'run-ended'];

/** Where a run's job is. A job in another cluster may have no node yet. */
export type RunPlace = { readonly peer: PeerId } | { readonly cluster: string };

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

type Which = { readonly eventId: EventId; readonly slot: SlotId };

/** Streams the output of runs' jobs, line by line and without secrets. */
export class RunLogs {
  readonly #options: RunLogsOptions;
  readonly #parts: RunLogsParts;
  #news = Promise.withResolvers<void>();

  constructor(options: RunLogsOptions, parts: RunLogsParts) {
    this.#options = options;
    this.#parts = parts;
    const wake = () => {
      this.#news.resolve();
      this.#news = Promise.withResolvers();
    };
    parts.journal.onCommit((entries) => {
      if (entries.some(({ decoded }) => decoded.ok && NEWS.includes(decoded.record.type))) wake();
    });
    parts.jobs.onChange(wake);
  }

  /**
   * Returns where a run's job is if its output cannot be read here. The saved output of an ended run can always be
   * read.
   */
  elsewhere(run: Which): RunPlace | undefined {
    const { requested, begun, ended } = this.#rowOf(run);
    const { self, isShared } = this.#options;
    if (ended !== undefined) return undefined;
    if (requested !== undefined && requested.cluster !== self.cluster) return { cluster: requested.cluster };
    return isShared || begun === undefined || begun.origin === self.peer ? undefined : { peer: begun.origin };
  }

  /** For an ended run, returns the saved output. @throws MeshError `not-found` */
  async *read(run: Which, { follow, signal }: ReadOptions): AsyncGenerator<string> {
    const left = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
    for (let told: JobName | undefined; !signal.aborted; ) {
      // Taken first, so that no news is missed while rows are read.
      const news = this.#news.promise;
      const row = this.#rowOf(run);
      const job = this.#parts.jobs.list()?.find(({ name }) => name === row.begun?.job)?.name;
      if (row.ended !== undefined) {
        if (told === undefined) yield* this.#kept(row);
        return;
      }
      if (job !== undefined && job !== told) {
        told = job;
        yield* this.#linesOf(job, { follow, signal });
      } else if (follow) {
        await Promise.race([news, left]);
      }
      if (!follow) return;
    }
  }

  async *#linesOf(job: JobName, options: ReadOptions): AsyncGenerator<string> {
    let rest = '';
    try {
      for await (const part of this.#parts.jobs.output(job, options)) {
        rest += part;
        const end = maskableOf(rest);
        yield* this.#masked(rest.slice(0, end));
        rest = rest.slice(end);
      }
    } catch (error) {
      // The job was removed: the next attempt continues.
      if (!options.signal.aborted && !hasCode(error, 'not-found')) throw error;
    }
    yield* this.#masked(rest);
  }

  /** Masks lines together, because a secret may span several. */
  #masked(text: string): readonly string[] {
    const lines = text.replace(/\n$/, '').split('\n');
    const said = text === '' ? [] : lines.filter((line) => !isPatch(line));
    return said.length === 0 ? [] : this.#parts.redact(said.join('\n')).split('\n');
  }

  async *#kept(row: Row<'runs'>): AsyncGenerator<string> {
    const { journal, blobs } = this.#parts;
    const decoded = row.ended && (await journal.read(row.ended));
    const output = decoded?.ok && decoded.record.type === 'run-ended' ? decoded.record.output : undefined;
    if (output === undefined) return;
    const text = Buffer.from(await blobs.get(output, row.eventId)).toString();
    yield* text.replace(/\n$/, '').split('\n');
  }

  #rowOf({ eventId, slot }: Which): Row<'runs'> {
    const row = getRow(this.#parts.tables, 'runs', tableKey(eventId, slot));
    if (row === undefined) throw new MeshError('not-found', { what: 'run', id: runIdOf(eventId, slot) });
    return row;
  }
}
