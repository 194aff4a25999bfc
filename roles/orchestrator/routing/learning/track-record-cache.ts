import { errorMessage } from '#protocols/errors.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { Runtime } from '../../../ports/runtime.ts';
import type { CommittedRecord, Journal } from '../../../ports/store/journal.ts';
import type { Tables } from '../../../ports/store/tables.ts';
import { eachRow } from '../../../replica/tables/rows.ts';
import { TrackRecords } from './track-records.ts';

export interface TrackRecordCacheParts {
  readonly journal: Pick<Journal, 'onCommit'>;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'after' | 'log'>;
}

/** Prompts and models change, so older remarks say little about a general's current quality. */
const WINDOW_MS = 90 * DAY_MS;
const RELOAD_DELAY_MS = 60_000;

/** Keeps the track records in memory, because a decision cannot wait for a scan. They are at most a minute old. */
export class TrackRecordCache {
  readonly #parts: TrackRecordCacheParts;
  #records = new TrackRecords();
  #cancel: (() => void) | undefined;
  #loading: Promise<void> | undefined;
  #isRunning = false;

  constructor(parts: TrackRecordCacheParts) {
    this.#parts = parts;
    parts.journal.onCommit((entries) => {
      if (this.#isRunning && entries.some(hasRemarks)) this.#scheduleReload();
    });
  }

  get records(): TrackRecords {
    return this.#records;
  }

  async start(): Promise<void> {
    this.#isRunning = true;
    await this.#load();
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    this.#cancel?.();
    await this.#loading;
  }

  #scheduleReload(): void {
    const { runtime } = this.#parts;
    this.#cancel ??= runtime.after(RELOAD_DELAY_MS, () => {
      this.#cancel = undefined;
      this.#loading = this.#load().catch((error: unknown) =>
        runtime.log.warn(
          { problem: errorMessage(error) },
          'cannot read the outcomes of findings; learned routing uses the previous figures',
        ),
      );
    });
  }

  async #load(): Promise<void> {
    const since = this.#parts.runtime.wall() - WINDOW_MS;
    const records = new TrackRecords();
    for await (const [, { remark }] of eachRow(this.#parts.tables, 'remarks')) {
      if (remark.since >= since) records.add(remark);
    }
    this.#records = records;
  }
}

function hasRemarks({ decoded }: CommittedRecord): boolean {
  return decoded.ok && decoded.record.type === 'outcomes' && decoded.record.remarks.length > 0;
}
