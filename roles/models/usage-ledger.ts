import { omitUndefined } from '#lib/omit-undefined.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { ModelClass, UsageRecord } from '#protocols/records/agent-records.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import type { Spender } from '../ports/models/model.ts';
import type { TokenCounts } from '../ports/models/model-provider.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Journal } from '../ports/store/journal.ts';
import type { Amount } from './cost.ts';

export interface CallUsage {
  readonly provider: string;
  readonly model: string;
  readonly modelClass: ModelClass;
  readonly tokens: TokenCounts;
  readonly amount: Amount;
}

export interface UsageLedgerParts {
  readonly journal: Pick<Journal, 'append'>;
  readonly runtime: Pick<Runtime, 'wall' | 'log'>;
}

/**
 * Writes a usage record for each call to the log. The caller need not wait for the disk, but the next call of its
 * session does, so that a crash loses at most one call of a session.
 */
export class UsageLedger {
  readonly #parts: UsageLedgerParts;
  /** Records being written, by session. */
  readonly #writing = new Map<string, Promise<void>>();

  constructor(parts: UsageLedgerParts) {
    this.#parts = parts;
  }

  /** Resolves once all records of this session are on disk. */
  async flush(spender: Spender | undefined): Promise<void> {
    if (spender !== undefined) await this.#writing.get(sessionKeyOf(spender));
  }

  /** @param onSettled called once the record is written, or cannot be written */
  write(spender: Spender, spent: CallUsage, onSettled: () => void): void {
    const key = sessionKeyOf(spender);
    const before = this.#writing.get(key);
    const writing = Promise.all([before, this.#append(spender, spent)]).then(() => {
      onSettled();
      if (this.#writing.get(key) === writing) this.#writing.delete(key);
    });
    this.#writing.set(key, writing);
  }

  async #append({ eventId, slot, general, repository, outsider }: Spender, spent: CallUsage): Promise<void> {
    const { provider, model, modelClass, tokens, amount } = spent;
    const record: NewRecord<UsageRecord> = {
      type: 'usage',
      at: timestamp(this.#parts.runtime),
      eventId,
      slot,
      general,
      repository,
      ...omitUndefined({ outsider }),
      provider,
      model,
      modelClass,
      promptTokens: tokens.promptTokens,
      completionTokens: tokens.completionTokens,
      costNanoUsd: amount.nanoUsd,
    };
    try {
      await this.#parts.journal.append(record);
    } catch (error) {
      // A failed write ends the process (L8). Otherwise the node is shutting down and its log is already closed.
      this.#parts.runtime.log.warn(
        { eventId, slot, spent: amount, problem: errorMessage(error) },
        'cannot record model usage; this call is missing from budgets and `mindmesh usage`',
      );
    }
  }
}

function sessionKeyOf({ eventId, slot }: Spender): string {
  return `${eventId}\n${slot}`;
}
