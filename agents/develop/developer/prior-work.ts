import { effectKey } from '#protocols/effects/effects.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { lookupDevelopedPull, PULL_REQUEST_EFFECT } from '#roles/replica/tables/developed-pulls.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import type { AssignedTask } from './publish.ts';

/** What earlier developments of the same issue left behind. */
export interface PriorWork {
  /** The pull request that is still open and still the developer's. */
  readonly open?: ForgePullRequest & { readonly generationId: string };
  /** Number of developments that may have left a branch with the name. */
  readonly count: number;
}

/** Finds developments of another text of the issue, or of the same text if an operator replayed the event. */
export async function findPriorWork(
  { event, assignment, signal }: AssignedTask,
  { tables, forge }: { readonly tables: Tables; readonly forge: SealedForge },
): Promise<PriorWork> {
  const ownKey = effectKey(assignment.eventId, assignment.slot, PULL_REQUEST_EFFECT);
  const rows = await rangeRows(tables, 'developed_pulls');
  const generations = rows
    .filter(([id, { subject }]) => subject === event.subject && id !== ownKey)
    .flatMap(([id]) => getRow(tables, 'code_generations', id) ?? [])
    .filter(({ status }) => status !== 'failed')
    .sort((a, b) => b.created_at - a.created_at);
  const count = generations.length;
  for (const { id: generationId, pr_number: number } of generations.filter(mayBeOpen)) {
    const pull = await forge.pullRequest({ repository: event.repository, number: Number(number) }, signal);
    if (pull.state === 'open' && lookupDevelopedPull(pull, tables)?.generationId === generationId) {
      return { open: { ...pull, generationId }, count };
    }
  }
  return { count };
}

function mayBeOpen({ pr_number, status }: Row<'code_generations'>): boolean {
  return pr_number !== null && status !== 'merged' && status !== 'closed';
}
