import { errorMessage } from '#protocols/errors.ts';
import { generalOfSlot } from '#protocols/ids.ts';
import type { SessionOrderRecord } from '#protocols/records/agent-records.ts';
import type { Border } from '../ports/orgs/border.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Journal } from '../ports/store/journal.ts';
import { type Tables, tableKey } from '../ports/store/tables.ts';
import { getRow } from '../replica/tables/rows.ts';
import { OfferStateSchema } from './borrowing.ts';

export interface WithdrawalParts {
  readonly border: Pick<Border, 'ask'>;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'log'>;
  /** Returns the org that runs a general; undefined for one of this org. */
  readonly orgOf: (general: string) => string | undefined;
  readonly signal: AbortSignal;
}

/**
 * Notifies the other org when a task that it works on is cancelled here, by a person or by the end of the partnership.
 * A lost message only costs that org the rest of the work.
 */
export function withdrawCancelled({ journal, ...parts }: WithdrawalParts): void {
  journal.onCommit((entries) => {
    for (const { decoded } of entries) {
      const record = decoded.ok ? decoded.record : undefined;
      if (record?.type === 'session-order' && record.order === 'cancel') void withdraw(record, { journal, ...parts });
    }
  });
}

async function withdraw({ eventId, slot }: SessionOrderRecord, parts: WithdrawalParts): Promise<void> {
  const { border, journal, tables, runtime, orgOf, signal } = parts;
  const org = orgOf(generalOfSlot(slot));
  const key = tableKey(eventId, slot);
  const session = getRow(tables, 'sessions', key);
  // Only the node that holds the task contacts the other org about it.
  if (org === undefined || session === undefined || getRow(tables, 'inbox', key) === undefined) return;
  try {
    const decoded = await journal.read(session);
    const state = decoded?.ok && decoded.record.type === 'session' ? decoded.record.state : undefined;
    const offered = OfferStateSchema.safeParse(state).data;
    if (offered !== undefined) await border.ask(org, { type: 'cancel', task: offered.task }, signal);
  } catch (error) {
    runtime.log.info(
      { eventId, org, problem: errorMessage(error) },
      'cannot notify the partner org of a cancelled task',
    );
  }
}
