import { effectKey } from '../../../../protocols/effects.ts';
import type { Forge, ForgePullRequest } from '../../../ports/forge.ts';
import type { Tables } from '../../../ports/tables.ts';
import { developedBy, PULL_REQUEST } from '../../../replica/tables/developed.ts';
import { getRow, type Row, rangeRows } from '../../../replica/tables/rows.ts';
import type { Work } from './publish.ts';

/** What earlier developments of the same issue left behind. */
export interface Earlier {
  /** The pull request that is still open and still the developer's. */
  readonly open?: ForgePullRequest & { readonly generationId: string };
  /** Number of developments that may have left a branch with the name. */
  readonly count: number;
}

/** Finds developments of another text of the issue, or of the same text if an operator replayed the event. */
export async function earlierOf(
  { event, assignment, signal }: Work,
  { tables, forge }: { readonly tables: Tables; readonly forge: Forge },
): Promise<Earlier> {
  const own = effectKey(assignment.eventId, assignment.slot, PULL_REQUEST);
  const rows = await rangeRows(tables, 'developed_pulls');
  const generations = rows
    .filter(([id, { subject }]) => subject === event.subject && id !== own)
    .flatMap(([id]) => getRow(tables, 'code_generations', id) ?? [])
    .filter(({ status }) => status !== 'failed')
    .sort((a, b) => b.created_at - a.created_at);
  const count = generations.length;
  for (const { id: generationId, pr_number: number } of generations.filter(mayBeOpen)) {
    const pull = await forge.pullRequest({ repository: event.repository, number: Number(number) }, signal);
    if (pull.state === 'open' && developedBy(pull, tables)?.generationId === generationId) {
      return { open: { ...pull, generationId }, count };
    }
  }
  return { count };
}

function mayBeOpen({ pr_number, status }: Row<'code_generations'>): boolean {
  return pr_number !== null && status !== 'merged' && status !== 'closed';
}
