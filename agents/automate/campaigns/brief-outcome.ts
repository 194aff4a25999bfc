import * as z from 'zod';
import type { CampaignRow } from '#protocols/api/campaign.ts';
import type { EventId } from '#protocols/ids.ts';
import { type ProposalNote, parseBrief } from '#protocols/work/proposal.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isCancelled } from '#roles/replica/queries/session-orders.ts';
import { loadRecordedActions } from '#roles/replica/queries/subject-actions.ts';
import { loadDecidedEvents } from '#roles/replica/queries/subject-events.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { REPAIR_TYPE } from '../../develop/routing/repair.ts';
import { type BriefState, loadBriefState } from '../../develop/tables/brief-state.ts';
import { withNumber } from '../../develop/tables/issue-plan.ts';

export interface Outcome
  extends Pick<
    CampaignRow,
    'state' | 'detail' | 'url' | 'isUntested' | 'isPartial' | 'isEdited' | 'isPaused' | 'needsPerson'
  > {
  /** The events in which the developer worked on the brief, for any campaign. */
  readonly builds?: readonly EventId[];
}

/** The developer's test runs. A coding agent's are reported only in its pull request. */
const TEST_RUNS = {
  idPrefix: '',
  type: 'tried',
  schema: z.object({ outcome: z.string().optional(), isPartial: z.boolean().optional() }),
};
const TEST_OUTCOMES: Readonly<Record<string, Omit<Outcome, 'state'>>> = {
  passed: { isUntested: false, detail: 'the tests passed' },
  'as-before': { isUntested: true, detail: 'the tests also fail without the change' },
  untested: { isUntested: true, detail: 'no test run shows that it works' },
};

/** Returns what became of the text that a campaign proposed or kept, or of a person's edit of it. */
export async function describeBrief(
  proposal: ProposalNote,
  summary: string,
  parts: EventHistoryParts,
): Promise<Outcome> {
  const { tables } = parts;
  const { subject, textHash, isObsolete } = proposal;
  const conversation = getConversation(subject, tables);
  const brief = parseBrief(conversation);
  const current = conversation?.textHash;
  const versions = [...new Set([current, brief?.textHash])].filter((each) => each !== undefined);
  const texts = versions.includes(textHash) ? versions : [textHash];
  const developments = await rangeRows(tables, 'developments', { prefix: tableKey(subject, '') });
  const builds = developments.flatMap(([key, { eventId }]) =>
    texts.some((text) => key.endsWith(text)) ? [eventId] : [],
  );
  const states = await Array.fromAsync(texts, (text) => loadBriefState(subject, parts, text));
  const latest = texts[0] === current ? states[0] : undefined;
  // A draft stays visible, whatever happens to its brief, unless a newer build is running or has failed.
  const draft = states.find(({ is }) => is === 'draft' || is === 'merged');
  const state = latest?.is === 'building' || latest?.is === 'failed' ? latest : (draft ?? latest);
  const isEdited = (texts.length > 1 && latest?.is === 'pending') || undefined;
  const edit = isEdited && 'A person edited the proposal, so it must be approved in its issue.';
  if (current === undefined && state === undefined)
    return { state: 'expired', detail: 'this node has no record of the proposal', builds };
  if (state === undefined) return { state: 'superseded', detail: 'the proposal has changed since this run', builds };
  if (state.is !== 'pending') {
    const built = await describeBuild({ ...state, is: state.is }, proposal, builds, parts);
    return { ...built, isEdited, detail: joinDetails(edit, built.detail) };
  }
  if (isObsolete) return { state: 'issue', detail: summary, builds };
  return { state: 'waiting-for-approval', isEdited, detail: edit ?? state.reason ?? summary, builds };
}

export function joinDetails(...details: (string | undefined)[]): string | undefined {
  return details.filter(Boolean).join(' ') || undefined;
}

async function describeBuild(
  { is, pull, reason, eventIds }: BriefState & { readonly is: Outcome['state'] },
  { subject, url }: ProposalNote,
  builds: readonly EventId[],
  parts: EventHistoryParts,
): Promise<Outcome> {
  const { tables } = parts;
  const latest = eventIds.at(-1);
  const runs = await loadRecordedActions(subject, TEST_RUNS, tables);
  const { outcome: tests = '', isPartial } = runs.findLast(({ eventId }) => eventId === latest) ?? {};
  const why = is === 'closed' ? `the ${pull === undefined ? 'issue' : 'draft'} was closed` : reason;
  // The rest of the reason is the output of the tests.
  const failure = joinDetails('The tests failed.', why?.split('\n', 1)[0], 'See the comments of the issue.');
  const detail = is === 'failed' && tests === 'failed' ? failure : why;
  if (latest === undefined) return { state: is, detail, builds };
  const { tasks } = await loadEventHistory(latest, parts);
  const isStopped = is === 'failed' && tasks.some((task) => isCancelled(latest, task, tables));
  if (is === 'building' && tasks.some(({ isPaused }) => isPaused)) return { state: is, isPaused: true, detail, builds };
  if (pull === undefined) return { state: isStopped ? 'cancelled' : is, detail, builds };
  const effects = tasks.flatMap((task) => task.effects);
  const repairs = (await loadDecidedEvents(withNumber(subject, pull), tables)).filter(
    ({ type }) => type === REPAIR_TYPE,
  );
  const tested = TEST_OUTCOMES[tests] ?? { detail: 'its description says whether it is tested' };
  const omitted = isPartial && {
    isPartial,
    detail: `${tested.detail}; a person must change the protected files that the pull request lists`,
  };
  return {
    state: is,
    detail,
    // Both forges redirect from the URL of an issue to the pull request with that number.
    url: effects.find(({ kind }) => kind === 'pull-request')?.done?.ref.url ?? withNumber(url, pull),
    builds: [...builds, ...repairs.map(({ eventId }) => eventId)],
    ...(is === 'draft' && { ...tested, ...omitted }),
    ...(is === 'merged' && omitted),
  };
}
