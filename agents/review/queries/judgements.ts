import type { EventId } from '#protocols/ids.ts';
import { type Judgement, JudgementSchema, REMARKS_JUDGED } from '#protocols/work/verdicts.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadRecordedActions, type Recorded } from '#roles/replica/queries/subject-actions.ts';

export const JUDGEMENT_ID_PREFIX = 'verdict-';

export type RecordedJudgement = Recorded<Judgement>;

/** Returns what was decided about the remarks of a pull request, oldest first. */
export function loadJudgements(subject: string, tables: Tables): Promise<readonly RecordedJudgement[]> {
  const kind = {
    idPrefix: JUDGEMENT_ID_PREFIX,
    type: REMARKS_JUDGED,
    schema: JudgementSchema,
    hasActor: true,
  } as const;
  return loadRecordedActions(subject, kind, tables);
}

/** Returns the finished checks and the withdrawals that were recorded with one event. */
export async function loadEventJudgements(
  { id, subject }: { readonly id: EventId; readonly subject: string },
  tables: Tables,
): Promise<readonly Judgement[]> {
  const all = await loadJudgements(subject, tables);
  return all
    .filter(({ eventId, remarks, verdicts }) => eventId === id && remarks.length + verdicts.length > 0)
    .map(({ at: _at, eventId: _eventId, actor: _actor, ...judgement }) => judgement);
}
