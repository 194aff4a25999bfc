import { errorMessage } from '#protocols/errors.ts';
import { type LogId, logKey, type Position } from '#protocols/ids.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { positionKey } from '../tables/projection.ts';
import { reissue } from './reissue.ts';

export interface AbandonedLogsParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'log'>;
}

/** This node's abandoned logs (L2), and the new positions of their records about open events. */
export class AbandonedLogs {
  readonly #parts: AbandonedLogsParts;
  readonly #logs = new Set<string>();
  readonly #moved = new Map<string, Position>();

  constructor(parts: AbandonedLogsParts) {
    this.#parts = parts;
  }

  /** Reissues the log's records about open events, once for each log. Never rejects. */
  async add(log: LogId): Promise<void> {
    const key = logKey(log);
    if (this.#logs.has(key)) return;
    this.#logs.add(key);
    const { journal, tables, runtime } = this.#parts;
    try {
      const moved = (from: Position, to: Position) => this.#moved.set(positionKey(from), to);
      const records = await reissue(log, { journal, tables, moved });
      if (records > 0)
        runtime.log.warn(
          { log: key, records },
          'log abandoned: reissued its open events in a new log; no action is needed',
        );
    } catch (error) {
      // A failed write ends the process. The next start, or the next peer that refuses the log, tries again.
      runtime.log.error(
        { log: key, problem: errorMessage(error), retryMs: Number.POSITIVE_INFINITY },
        'cannot reissue the open events of an abandoned log; will retry at the next start',
      );
    }
  }

  /** Returns the new position of a reissued record, otherwise the given position. */
  resolvePosition(position: Position): Position {
    return this.#moved.get(positionKey(position)) ?? position;
  }
}
