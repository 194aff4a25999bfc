import { logKey } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { BufferedRows } from '../tables/buffered-rows.ts';
import { positionKey, put, remove } from '../tables/projection.ts';
import { getRow } from '../tables/rows.ts';
import { AUTHORISATION_ROW_KEY, type CredentialRequirement, type Writers } from '../tables/writers.ts';
import { BATCH_LIMITS } from './check-batch.ts';
import { type RebuildParts, rebuildProjections } from './rebuild.ts';

export interface ReauthoriserParts extends RebuildParts {
  readonly rows: BufferedRows;
  readonly writers: Writers;
  readonly runtime: Pick<Runtime, 'log' | 'after'>;
  /** Whether the tables cover every synced record. */
  isComplete(): boolean;
  /** Schedules `run` with exclusive write access. */
  alone(): Promise<void>;
}

/** Poll interval while a node is still catching up. */
const POLL_MS = 100;

interface AuthorisationState extends CredentialRequirement {
  readonly keys: string;
}

/**
 * Corrects the tables when a node learns late which records are authorised (T2), for instance after a partition. Other
 * nodes' logs may have delivered unauthorised records in the meantime.
 */
export class Reauthoriser {
  readonly #parts: ReauthoriserParts;
  #judgedBy = '';
  #isWaiting = false;

  constructor(parts: ReauthoriserParts) {
    this.#parts = parts;
  }

  load(): void {
    this.#judgedBy = getRow(this.#parts.tables, 'versions', AUTHORISATION_ROW_KEY) ?? '';
  }

  get isDue(): boolean {
    return this.#parts.writers.judgedBy !== this.#judgedBy;
  }

  /** Reviews the tables once every record is in them. Never rejects. */
  soon(): void {
    if (this.#isWaiting || !this.isDue) return;
    this.#isWaiting = true;
    const { isComplete, alone, runtime } = this.#parts;
    const reschedule = () => {
      this.#isWaiting = false;
      this.soon();
    };
    if (!isComplete()) runtime.after(POLL_MS, reschedule);
    // A failed write ends the process.
    else alone().then(reschedule, () => {});
  }

  /** No row may be buffered, and nothing else may write meanwhile. Readers see the tables as they were. */
  async run(): Promise<void> {
    const { disk, rows, runtime, writers } = this.#parts;
    const { judgedBy } = writers;
    if (await this.#isOutdated(judgedBy)) {
      runtime.log.warn({}, 'the set of authorised records has changed: rebuilding the tables; no action is needed');
      await rows.whileRebuilt(() => rebuildProjections(this.#parts));
    }
    const row =
      judgedBy === '' ? remove('versions', AUTHORISATION_ROW_KEY) : put('versions', AUTHORISATION_ROW_KEY, judgedBy);
    await disk.commit({ batches: [], ops: [row] });
    this.#judgedBy = judgedBy;
  }

  /** True if the tables contain records that are no longer authorised, or are missing some that now are. */
  async #isOutdated(judgedBy: string): Promise<boolean> {
    const before: AuthorisationState | undefined = this.#judgedBy === '' ? undefined : JSON.parse(this.#judgedBy);
    const now: AuthorisationState | undefined = judgedBy === '' ? undefined : JSON.parse(judgedBy);
    // If the keys were removed or changed, rejected records may be valid again.
    if (now === undefined || (before !== undefined && before.keys !== now.keys)) return true;
    const floors = new Map((await this.#parts.disk.floors()).map((floor) => [logKey(floor), floor.length]));
    const changed = Object.keys(now.revoked).filter(
      (id) => JSON.stringify(now.revoked[id]) !== JSON.stringify(before?.revoked[id]),
    );
    const writers = new Set<string>(changed.flatMap((id) => [id, ...this.#parts.writers.findHolders(id)]));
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

  /** True if a record from this position on is unauthorised, but the tables do not mark it so. */
  async #hasNewRefusal({ origin, epoch, length }: SignedHead, start: number): Promise<boolean> {
    const { disk, tables, writers } = this.#parts;
    for (let from = start; from < length;) {
      const batch = await disk.read({ origin, epoch }, from, BATCH_LIMITS);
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
