import { logKey } from '../../../protocols/ids.ts';
import { LIMITS } from '../../../protocols/names.ts';
import type { SignedHead } from '../../../protocols/records/log-chain.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { BufferedRows } from '../tables/buffered-rows.ts';
import { positionKey, put, remove } from '../tables/projection.ts';
import { getRow } from '../tables/rows.ts';
import { JUDGED_BY, type Requirement, type Writers } from '../tables/writers.ts';
import { type RebuildParts, rebuildProjections } from './rebuild.ts';

export interface TablesReviewParts extends RebuildParts {
  readonly rows: BufferedRows;
  readonly writers: Writers;
  readonly runtime: Pick<Runtime, 'log' | 'after'>;
  /** Whether the tables cover every synced record. */
  isComplete(): boolean;
  /** Has `run` called while nothing else writes. */
  alone(): Promise<void>;
}

/** How often a node that catches up looks whether it has finished. */
const CHECK_MS = 100;

interface Judged extends Requirement {
  readonly keys: string;
}

const READ = { records: LIMITS.groupRecords, bytes: LIMITS.groupBytes };

/**
 * Corrects the tables when a node learns late which records count (T2), for instance after it was cut off. The logs of
 * other nodes may have brought records meanwhile that do not.
 */
export class TablesReview {
  readonly #parts: TablesReviewParts;
  #judgedBy = '';
  #isWaiting = false;

  constructor(parts: TablesReviewParts) {
    this.#parts = parts;
  }

  load(): void {
    this.#judgedBy = getRow(this.#parts.tables, 'versions', JUDGED_BY) ?? '';
  }

  get isDue(): boolean {
    return this.#parts.writers.judgedBy !== this.#judgedBy;
  }

  /** Reviews the tables once every record is in them. Never rejects. */
  soon(): void {
    if (this.#isWaiting || !this.isDue) return;
    this.#isWaiting = true;
    const { isComplete, alone, runtime } = this.#parts;
    const again = () => {
      this.#isWaiting = false;
      this.soon();
    };
    if (!isComplete()) runtime.after(CHECK_MS, again);
    // A failed write ends the process.
    else alone().then(again, () => {});
  }

  /** No row may wait, and nothing else may write meanwhile. Readers see the tables as they were. */
  async run(): Promise<void> {
    const { disk, rows, runtime, writers } = this.#parts;
    const { judgedBy } = writers;
    if (await this.#isOutdated(judgedBy)) {
      runtime.log.warn({}, 'other records count than before: the tables are rebuilt');
      await rows.whileRebuilt(() => rebuildProjections(this.#parts));
    }
    const row = judgedBy === '' ? remove('versions', JUDGED_BY) : put('versions', JUDGED_BY, judgedBy);
    await disk.commit({ batches: [], ops: [row] });
    this.#judgedBy = judgedBy;
  }

  /** True if the tables hold what does not count any more, or lack what counts now. */
  async #isOutdated(judgedBy: string): Promise<boolean> {
    const before: Judged | undefined = this.#judgedBy === '' ? undefined : JSON.parse(this.#judgedBy);
    const now: Judged | undefined = judgedBy === '' ? undefined : JSON.parse(judgedBy);
    // Without keys, or with others, records may count again.
    if (now === undefined || (before !== undefined && before.keys !== now.keys)) return true;
    const floors = new Map((await this.#parts.disk.floors()).map((floor) => [logKey(floor), floor.length]));
    const changed = Object.keys(now.revoked).filter(
      (id) => JSON.stringify(now.revoked[id]) !== JSON.stringify(before?.revoked[id]),
    );
    const writers = new Set<string>(changed.flatMap((id) => [id, ...this.#parts.writers.holdersOf(id)]));
    const isSame = JSON.stringify(before?.required) === JSON.stringify(now.required);
    for (const head of await this.#parts.disk.heads()) {
      if (isSame && !writers.has(head.origin)) continue;
      const lengths = isSame ? changed.map((id) => now.revoked[id]?.[head.epoch] ?? 0) : [];
      const earlier = now.required[head.origin]?.[head.epoch] ?? 0;
      const from = Math.max(earlier, floors.get(logKey(head)) ?? 0, isSame ? Math.min(...lengths) : 0);
      if (await this.#hasNewRefusal(head, from)) return true;
    }
    return false;
  }

  /** True if a record from this place on does not count, and the tables do not say so. */
  async #hasNewRefusal({ origin, epoch, length }: SignedHead, start: number): Promise<boolean> {
    const { disk, tables, writers } = this.#parts;
    for (let from = start; from < length; ) {
      const batch = await disk.read({ origin, epoch }, from, READ);
      if (batch === undefined) return false;
      const isNew = (bytes: Uint8Array, i: number) => {
        const position = { origin, epoch, seq: batch.from + i };
        const read = writers.read(position, bytes);
        return !read.ok && read.isRefused === true && getRow(tables, 'unreadable', positionKey(position)) === undefined;
      };
      if (batch.records.some(isNew)) return true;
      from = batch.head.length;
    }
    return false;
  }
}
