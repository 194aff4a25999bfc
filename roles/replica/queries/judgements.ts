import type { EventId } from '../../../protocols/ids.ts';
import { type Judgement, JudgementSchema, REMARKS_JUDGED } from '../../../protocols/work/verdicts.ts';
import { KEY_SEPARATOR, sortable, type Tables, tableKey } from '../../ports/store/tables.ts';
import { getRow } from '../tables/rows.ts';

/** Prefix of the ids of these actions, so that a subject's other actions need not be read. */
export const JUDGEMENT_ID_PREFIX = 'verdict-';

export interface RecordedJudgement extends Judgement {
  /** Wall clock. */
  readonly at: number;
  readonly eventId?: EventId;
}

/** Returns what was decided about the remarks of a pull request, oldest first: the same order on every node. */
export async function loadJudgements(subject: string, tables: Tables): Promise<readonly RecordedJudgement[]> {
  const index = await tables.range('agent_actions_subject', { prefix: tableKey(subject, '') });
  return index.flatMap(([key]): RecordedJudgement[] => {
    const id = key.slice(key.lastIndexOf(KEY_SEPARATOR) + 1);
    const row = id.startsWith(JUDGEMENT_ID_PREFIX) ? getRow(tables, 'agent_actions', id) : undefined;
    const judgement = row?.action_type === REMARKS_JUDGED ? JudgementSchema.safeParse(row.payload).data : undefined;
    if (row === undefined || judgement === undefined) return [];
    const by = getRow(tables, 'agent_actions_created_at', tableKey(sortable(row.created_at), id));
    return [{ ...judgement, at: row.created_at, ...(typeof by === 'object' && { eventId: by.eventId }) }];
  });
}

/** Returns the finished checks and the withdrawals that were recorded with one event. */
export async function loadEventJudgements(
  { id, subject }: { readonly id: EventId; readonly subject: string },
  tables: Tables,
): Promise<readonly Judgement[]> {
  const all = await loadJudgements(subject, tables);
  return all
    .filter(({ eventId, remarks, verdicts }) => eventId === id && remarks.length + verdicts.length > 0)
    .map(({ at: _at, eventId: _eventId, ...judgement }) => judgement);
}
