import * as z from 'zod';
import type { CampaignRow } from '../../../protocols/api/campaign.ts';
import type { EventId } from '../../../protocols/ids.ts';
import type { ProposalNote } from '../../../protocols/work/proposal.ts';
import { tableKey } from '../../../roles/ports/store/tables.ts';
import { getConversation } from '../../../roles/replica/queries/conversation.ts';
import { type EventHistoryParts, loadEventHistory } from '../../../roles/replica/queries/event-histories.ts';
import { loadRecordedActions } from '../../../roles/replica/queries/subject-actions.ts';
import { loadDecidedEvents } from '../../../roles/replica/queries/subject-events.ts';
import { rangeRows } from '../../../roles/replica/tables/rows.ts';
import { REPAIR_TYPE } from '../../develop/routing/repair.ts';
import { loadBriefState } from '../../develop/tables/brief-state.ts';
import { withNumber } from '../../develop/tables/issue-plan.ts';

export interface Outcome extends Pick<CampaignRow, 'state' | 'detail' | 'url' | 'isUntested' | 'isPartial'> {
  /** The events in which the developer worked on the brief, for any campaign. */
  readonly builds?: readonly EventId[];
}

/** The developer's test runs. A coding agent's are reported only in its pull request. */
const TEST_RUNS = { idPrefix: '', type: 'tried', schema: z.object({ outcome: z.string().optional() }) };
const TEST_OUTCOMES: Readonly<Record<string, Omit<Outcome, 'state'>>> = {
  passed: { isUntested: false, detail: 'the tests passed' },
  'as-before': { isUntested: true, detail: 'the tests also fail without the change' },
  untested: { isUntested: true, detail: 'no test run shows that it works' },
};

/** Returns what became of exactly the text that a campaign proposed or kept. */
export async function describeBrief(
  { subject, textHash, url }: ProposalNote,
  summary: string,
  parts: EventHistoryParts,
): Promise<Outcome> {
  const { tables } = parts;
  const developments = await rangeRows(tables, 'developments', { prefix: tableKey(subject, '') });
  const builds = developments.flatMap(([key, { eventId }]) => (key.endsWith(textHash) ? [eventId] : []));
  const current = getConversation(subject, tables)?.textHash;
  if (current === undefined) return { state: 'expired', detail: 'this node has no record of the brief', builds };
  if (current !== textHash) return { state: 'superseded', detail: 'the text of the brief has changed', builds };
  const { is, pull, reason, eventIds } = await loadBriefState(subject, parts);
  if (is === 'pending') return { state: 'waiting-for-approval', detail: reason ?? summary, builds };
  const latest = eventIds.at(-1);
  const runs = await loadRecordedActions(subject, TEST_RUNS, tables);
  const tests = runs.findLast(({ eventId }) => eventId === latest)?.outcome ?? '';
  const detail = is === 'failed' && tests === 'failed' ? `The tests failed. ${reason ?? ''}` : reason;
  if (pull === undefined || latest === undefined) return { state: is, detail, builds };
  const effects = (await loadEventHistory(latest, parts)).tasks.flatMap((task) => task.effects);
  const repairs = (await loadDecidedEvents(withNumber(subject, pull), tables)).filter(
    ({ type }) => type === REPAIR_TYPE,
  );
  return {
    state: is,
    detail,
    // Both forges redirect from the URL of an issue to the pull request with that number.
    url: effects.find(({ kind }) => kind === 'pull-request')?.done?.ref.url ?? withNumber(url, pull),
    builds: [...builds, ...repairs.map(({ eventId }) => eventId)],
    ...(is === 'draft' && (TEST_OUTCOMES[tests] ?? { detail: 'its description says whether it is tested' })),
  };
}
