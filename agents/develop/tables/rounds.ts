import { hasTrait } from '#protocols/generals.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { IssueText } from '#roles/replica/queries/proposals.ts';
import { loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import { isEnded } from '#roles/replica/tables/event-history.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { developmentKey } from './developments.ts';
import { withNumber } from './issue-plan.ts';

/**
 * The state of the latest development of a text.
 * - none: it never started
 * - building: the developer's task has not ended
 * - proposed: its pull request is open
 * - over: it ended without a pull request, or that was merged or closed
 * - unattended: no route led to the developer, so the mesh cannot tell
 */
export type DevelopmentState =
  { readonly is: 'none' | 'building' | 'over' | 'unattended' } | { readonly is: 'proposed'; readonly pull: number };

/** Returns how often the development of a text was started. */
export function countDevelopments({ subject, textHash }: IssueText, tables: Pick<Tables, 'get'>): number {
  let count = 0;
  while (getRow(tables, 'developments', developmentKey(subject, textHash, count)) !== undefined) count++;
  return count;
}

export async function loadDevelopmentState(text: IssueText, parts: EventHistoryParts): Promise<DevelopmentState> {
  const { tables } = parts;
  const count = countDevelopments(text, tables);
  const latest = getRow(tables, 'developments', developmentKey(text.subject, text.textHash, Math.max(0, count - 1)));
  if (latest === undefined) return { is: 'none' };
  const { distribution, tasks } = await loadEventHistory(latest.eventId, parts);
  const own = tasks.filter(({ general }) => hasTrait(general, 'develops'));
  const isWaiting = distribution?.waiting.some(({ general }) => hasTrait(general, 'develops')) === true;
  if (isWaiting || !own.every(isEnded)) return { is: 'building' };
  const pull = await findOpenPull(text, parts);
  if (pull !== undefined) return { is: 'proposed', pull };
  // An expired event ended long ago.
  return { is: distribution !== undefined && own.length === 0 ? 'unattended' : 'over' };
}

/** Returns the round that an approval given now is for: the next one only if the latest is over. */
export async function findApprovalRound(text: IssueText, parts: EventHistoryParts): Promise<number> {
  const count = countDevelopments(text, parts.tables);
  return count === 0 || (await loadDevelopmentState(text, parts)).is === 'over' ? count : count - 1;
}

async function findOpenPull({ subject, textHash }: IssueText, parts: EventHistoryParts): Promise<number | undefined> {
  for (const [id, developed] of await rangeRows(parts.tables, 'developed_pulls')) {
    if (developed.subject !== subject || developed.textHash !== textHash) continue;
    const generation = getRow(parts.tables, 'code_generations', id);
    if (typeof generation?.pr_number !== 'number') continue;
    const state = await loadPullState(withNumber(subject, generation.pr_number), generation, parts);
    if (state === 'open') return generation.pr_number;
  }
  return undefined;
}

/** Checks the events first: they show a closing before the general records it, and they also show a reopening. */
export async function loadPullState(
  subject: string,
  { status }: Row<'code_generations'>,
  parts: EventHistoryParts,
): Promise<'open' | 'closed' | 'merged'> {
  if (status === 'merged') return 'merged';
  for (const eventId of await loadDecidedEventIds(subject, parts.tables)) {
    const { event } = await loadEventHistory(eventId, parts);
    if (event?.kind === 'pr_closed') return 'closed';
    if (event?.kind === 'pr_merged') return 'merged';
    if (event?.data.action === 'reopened') return 'open';
  }
  return status === 'closed' ? 'closed' : 'open';
}
