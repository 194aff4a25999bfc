import type { GenerationState } from '#protocols/records/agent-records.ts';
import { lookupDevelopedPull, NO_ISSUE, type PullCandidate } from '#roles/replica/tables/developed-pulls.ts';
import { resolveKnownName } from '#roles/replica/tables/repository-names.ts';
import { listChangedPaths } from '../../context/gate/list-paths.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { buildGeneration } from '../../develop/developer/publish.ts';
import { type Generation, recordGeneration, withGenerationStatus } from '../../develop/tables/generations.ts';
import { findGrant } from '../../develop/tables/grant.ts';
import { classifyPath } from '../../runtime/rules/paths.ts';
import type { PushedRun, RunTaskContext } from './outcome.ts';

/** Records the result of a run, so that its pull request is tracked like one that the developer opened. */
export async function recordBuild(
  { lastPr, task, number }: PushedRun & { readonly number?: number },
  status: GenerationState,
  context: RunTaskContext,
  parts: DevelopmentParts,
): Promise<void> {
  const { event } = context;
  const isForIssue = task.kind === 'code' && event.data.run === undefined;
  const { textHash } = (isForIssue ? await findGrant(event, parts) : NO_ISSUE) ?? {};
  if (textHash === undefined) return;
  const conversationId = isForIssue
    ? event.subject
    : `${resolveKnownName(event.repository, parts.tables)}#${NO_ISSUE.number}`;
  const generation = buildGeneration({ changes: [], issue: { textHash } }, context, status, parts);
  const files = await listChangedFiles(lastPr, context, parts);
  await recordGeneration(
    { ...generation, ...files, conversationId, prNumber: number ?? generation.prNumber },
    context.assignment,
    parts,
  );
}

/** Updates the record of an open pull request with its current files and the most recently approved issue text. */
export async function recordUpdate(
  pull: PullCandidate,
  { lastPr }: PushedRun,
  context: RunTaskContext,
  parts: DevelopmentParts,
): Promise<void> {
  const developed = lookupDevelopedPull(pull, parts.tables);
  const generation = developed?.generation && withGenerationStatus(developed, developed.generation.status);
  if (developed === undefined || generation === undefined) return;
  const { textHash } = (await findGrant(context.event, parts)) ?? developed;
  await recordGeneration(
    { ...generation, ...(await listChangedFiles(lastPr, context, parts)), textHash },
    context.assignment,
    parts,
  );
}

async function listChangedFiles(
  { base, sha = base }: PushedRun['lastPr'],
  { event: { repository }, signal }: RunTaskContext,
  { forge }: DevelopmentParts,
): Promise<Pick<Generation, 'filesChanged' | 'testsGenerated'>> {
  const changed = forge && (await listChangedPaths({ repository, base, head: sha }, forge, signal));
  const paths = changed?.items.map(({ path }) => path) ?? [];
  const isTest = (path: string) => classifyPath(path).has('test');
  return { filesChanged: paths.filter((path) => !isTest(path)), testsGenerated: paths.filter(isTest) };
}
