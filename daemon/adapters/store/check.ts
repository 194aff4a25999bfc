import { errorMessage } from '#protocols/errors.ts';
import { type LogId, logKey } from '#protocols/ids.ts';
import { chainHash, genesisHash, type SignedHead } from '#protocols/records/log-chain.ts';
import { TABLES, type TableName } from '#protocols/tables/tables.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { readFloor } from './floor-row.ts';
import { readLastRows } from './last-rows.ts';
import { readSegment, readSegmentHead, readSegmentRecords, type Segment } from './segment.ts';
import { type Database, parseSegmentRowKey, type ReadOptions, type Sublevels, segmentRowKey } from './tables.ts';

export interface CheckOptions {
  /** Whether the head is signed by its origin. */
  verify(head: SignedHead): boolean;
}

interface CheckProblem {
  /** A log as `origin/epoch`, or the name of a table or a file. */
  readonly log: string;
  readonly problem: string;
  readonly isFile?: boolean;
}

export interface CheckReport {
  readonly logs: number;
  readonly records: number;
  readonly heads: number;
  /** The first problem of each log and table. Logs are repaired by fetching them from peers, tables by a rebuild. */
  readonly problems: readonly CheckProblem[];
  /** Logs that a projection has not read to the end. The next start or a rebuild completes them. */
  readonly behind: readonly string[];
}

export interface CheckParts {
  readonly db: Database;
  readonly sublevels: Sublevels;
}

const READ_BATCH_ROWS = 1_000;

/**
 * Reads the whole store and checks every chain from its beginning through every head, every signature, every position
 * and every row. A running store is checked as of the call. If LevelDB lost the last write in its file, the log is
 * shorter but valid; only peers can notice that.
 */
export async function checkStore({ verify }: CheckOptions, { db, sublevels }: CheckParts): Promise<CheckReport> {
  const snapshot = db.snapshot();
  try {
    return await new StoreChecker(sublevels, { snapshot }, verify).run();
  } finally {
    await snapshot.close();
  }
}

class StoreChecker {
  readonly #sublevels: Sublevels;
  readonly #options: ReadOptions;
  readonly #verify: (head: SignedHead) => boolean;
  readonly #problems: CheckProblem[] = [];
  #records = 0;
  #heads = 0;

  constructor(sublevels: Sublevels, options: ReadOptions, verify: (head: SignedHead) => boolean) {
    this.#sublevels = sublevels;
    this.#options = options;
    this.#verify = verify;
  }

  async run(): Promise<CheckReport> {
    const lengths = await this.#readLengths();
    const behind: string[] = [];
    for (const [log, { id, length }] of lengths) {
      const before = this.#records;
      await this.#collect(log, this.#checkLog(id));
      // A retired log has neither records nor a position.
      if (this.#records > before && !this.#isProjected(id, length)) behind.push(log);
    }
    for (const table of TABLES) await this.#collect(table, this.#readTable(table));
    return { logs: lengths.size, records: this.#records, heads: this.#heads, problems: this.#problems, behind };
  }

  /** Records a read error as a problem of its log or table and continues with the rest. */
  async #collect(log: string, checking: Promise<string | undefined>): Promise<void> {
    const problem = await checking.catch((error: unknown) => errorMessage(error));
    if (problem !== undefined) this.#problems.push({ log, problem });
  }

  async #readLengths(): Promise<ReadonlyMap<string, { id: LogId; length: number }>> {
    const lengths = new Map<string, { id: LogId; length: number }>();
    for (const [key, value] of await this.#readLastRows()) {
      try {
        const { origin, epoch, length } = readSegmentHead(key, readSegment(key, value));
        lengths.set(logKey({ origin, epoch }), { id: { origin, epoch }, length });
      } catch (error) {
        this.#problems.push({ log: parseSegmentRowKey(key).log, problem: errorMessage(error) });
      }
    }
    return lengths;
  }

  async #readLastRows() {
    try {
      return await readLastRows(this.#sublevels.segments, this.#options);
    } catch (error) {
      this.#problems.push({ log: 'segments', problem: errorMessage(error) });
      return [];
    }
  }

  /** Returns the first problem. */
  async #checkLog(log: LogId): Promise<string | undefined> {
    const floor = this.#readFloor(log);
    if (floor && !this.#verify(floor))
      return `the start of the log, at record ${floor.length}, is not signed by its node`;
    let hash = floor?.hash ?? genesisHash(log);
    let length = floor?.length ?? 0;
    for await (const [key, segment] of this.#readSegments(log)) {
      if (segment.from > length) return `record ${length} is missing`;
      if (segment.from < length) return `record ${segment.from} is duplicated`;
      hash = chainHash(hash, readSegmentRecords(segment));
      const head = readSegmentHead(key, segment);
      if (Buffer.compare(hash, head.hash) !== 0)
        return `the records up to ${head.length} do not match their signed hash`;
      if (!this.#verify(head)) return `the records up to ${head.length} are not signed by their node`;
      length = head.length;
      this.#records += segment.end - segment.from;
      this.#heads += 1;
    }
    return undefined;
  }

  #readFloor(log: LogId): SignedHead | undefined {
    const key = logKey(log);
    const value = this.#sublevels.floors.getSync(key, this.#options);
    return value && readFloor([key, value]);
  }

  async *#readSegments(log: LogId): AsyncGenerator<readonly [key: string, segment: Segment]> {
    const iterator = this.#sublevels.segments.iterator({ ...logRange(log), ...this.#options });
    try {
      for (let row = await iterator.next(); row; row = await iterator.next()) yield [row[0], readSegment(...row)];
    } finally {
      await iterator.close();
    }
  }

  async #readTable(table: TableName): Promise<undefined> {
    const iterator = this.#sublevels.table(table).iterator(this.#options);
    try {
      while ((await iterator.nextv(READ_BATCH_ROWS)).length > 0);
    } finally {
      await iterator.close();
    }
  }

  #isProjected({ origin, epoch }: LogId, length: number): boolean {
    try {
      const row = this.#sublevels.table('positions').getSync(tableKey(origin, epoch), this.#options);
      return typeof row === 'object' && row !== null && Object.values(row).every((seen) => seen === length);
    } catch {
      // An unreadable row is reported as a problem of its table. Here it counts as no progress.
      return false;
    }
  }
}

function logRange(log: LogId) {
  return { gte: segmentRowKey(log, 0), lte: segmentRowKey(log, Number.MAX_SAFE_INTEGER) };
}
