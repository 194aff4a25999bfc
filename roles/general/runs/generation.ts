import type { GenerationState } from '../../../protocols/records/agent-records.ts';
import { developedBy, type PullInQuestion } from '../../replica/tables/developed.ts';
import { generationOf } from '../agents/developer/publish.ts';
import { begun } from '../agents/developer/state.ts';
import type { AgentParts } from '../context/agent-parts.ts';
import { type Generation, keepGeneration, movedOn } from '../development/generations.ts';
import { grantFor } from '../development/grant.ts';
import { kindsOf } from '../rules/paths.ts';
import type { Given, Outcome } from './outcome.ts';

/**
 * Records what a run built for an issue, so that its reviews, checks and end are followed like those of a developer's
 * own work.
 */
export async function recordBuild(
  { left, task, number }: Outcome & { readonly number?: number },
  status: GenerationState,
  context: Given,
  parts: AgentParts,
): Promise<void> {
  if (task.kind !== 'code' || task.spec.issue === undefined) return;
  const grant = await grantFor(context.event, parts);
  if (grant === undefined) return;
  const issue = { ...task.spec.issue, number: task.spec.taskId, textHash: grant.textHash };
  const now = generationOf(begun(issue, left.base), context, status, parts);
  const files = await filesOf(left, context, parts);
  await keepGeneration(
    { ...now, ...files, ...(number !== undefined && { prNumber: number }) },
    context.assignment,
    parts,
  );
}

/**
 * Updates the record of an open pull request: it has more files now, and belongs to the text that was approved last.
 */
export async function recordUpdate(
  pull: PullInQuestion,
  { left }: Outcome,
  context: Given,
  parts: AgentParts,
): Promise<void> {
  const made = developedBy(pull, parts.tables);
  const now = made?.generation && movedOn(made, made.generation.status);
  if (made === undefined || now === undefined) return;
  const { textHash } = (await grantFor(context.event, parts)) ?? made;
  await keepGeneration({ ...now, ...(await filesOf(left, context, parts)), textHash }, context.assignment, parts);
}

async function filesOf(
  { base, sha = base }: Outcome['left'],
  { event: { repository }, signal }: Given,
  { forge }: AgentParts,
): Promise<Pick<Generation, 'filesChanged' | 'testsGenerated'>> {
  const changed = await forge?.compare({ repository, base, head: sha }, signal);
  const paths = changed?.files.items.map(({ path }) => path) ?? [];
  const isTest = (path: string) => kindsOf(path).has('test');
  return { filesChanged: paths.filter((path) => !isTest(path)), testsGenerated: paths.filter(isTest) };
}
