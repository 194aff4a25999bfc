import * as z from 'zod';
import { isCodeTool } from '#protocols/manifest.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { ChangeVerdict } from '#protocols/work/change-verdict.ts';
import type { TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import { readAlertLabels } from '#roles/policy/alerts.ts';
import { resolveManifest } from '../context/prompts/manifests.ts';
import { readEarlierAnswers } from '../context/prompts/memory.ts';
import { findAlertRepository } from './alert-repository.ts';
import { amendAnalysis } from './amend-analysis.ts';
import type { BriefedState } from './brief.ts';
import type { CodeState } from './code/access.ts';
import { listCompared } from './code/compared.ts';
import { findListedRepository, listCodeRepositories, suggestEntry } from './code/listed.ts';
import { judgeClaim } from './judge-claim.ts';
import type { InvestigatorParts } from './parts.ts';
import { toPlainLine } from './plain-line.ts';
import { SeenChangesSchema, updateSeenChanges } from './seen-changes.ts';
import { loadSuspectReview } from './suspect-review.ts';

const WatchedSchema = z.object({ seenChanges: SeenChangesSchema });

/** Replaces the model's claim about changes with a checked verdict, while the task's reads are still known. */
export function withChangeVerdict(loop: Workflow<CodeState>, parts: InvestigatorParts): Workflow<CodeState> {
  const { think } = loop.steps;
  if (think === undefined) return loop;
  const thinkAndJudge: typeof think = async (before: CodeState & BriefedState, context) => {
    const seenChanges = updateSeenChanges(before, before.brief ?? {}, before.leads);
    const state = { ...before, seenChanges };
    return amendAnalysis(await think(state, context), async ({ claim, ...analysis }) => {
      if (!getAnswerer(analysis).judges) return analysis;
      const seen = {
        ...seenChanges,
        codeRead: state.codeRead ?? [],
        alertBeganAt: Date.parse(context.event.time),
        alertLabels: readAlertLabels(context.event),
        alertRepository: findAlertRepository(context.event, parts),
        listed: listCodeRepositories(parts),
        codeProblem: findCodeProblem(context, parts),
      };
      const hasNoRepositories = seen.listed.length === 0 || undefined;
      const compared = listCompared(seen.codeRead);
      const change = claim && { ...(await withReview(judgeClaim(claim, seen), parts)), compared, hasNoRepositories };
      const codeFrom = await listQuotableRepositories(state, context, parts);
      return { ...analysis, change, codeFrom: codeFrom.length > 0 ? codeFrom : undefined };
    });
  };
  const decode = (stored: unknown) => {
    const state = loop.decode(stored);
    return state && { ...state, ...WatchedSchema.safeParse(stored).data };
  };
  return { ...loop, decode, steps: { ...loop.steps, think: thinkAndJudge } };
}

function findCodeProblem({ general, event }: TaskContext, parts: InvestigatorParts): string | undefined {
  const named = findAlertRepository(event, parts);
  const isListed = named ? findListedRepository(named, parts) !== undefined : listCodeRepositories(parts).length > 0;
  if (!isListed)
    return `No code was read. Add ${toPlainLine(named ? suggestEntry(named, parts) : 'the repository')} to alerts.repositories on a node with a forge credential.`;
  if (!resolveManifest(general, parts.manifests).tools.some(isCodeTool))
    return `No code was read. Add code_changes and code_diff to the tools in the manifest of ${general.name}.`;
  return undefined;
}

async function withReview(change: ChangeVerdict, parts: InvestigatorParts): Promise<ChangeVerdict> {
  const { suspect } = change;
  if (suspect?.number === undefined) return change;
  const review = await loadSuspectReview({ ...suspect, number: suspect.number }, parts);
  return { ...change, suspect: { ...suspect, review } };
}

/** The model also recalls the start of earlier diagnoses of the alert, which may quote code. */
async function listQuotableRepositories(
  { codeRead = [] }: CodeState,
  { assignment, event }: TaskContext,
  parts: InvestigatorParts,
): Promise<string[]> {
  const read = codeRead.flatMap(({ kind, repository }) => (kind === 'changes' ? [] : [repository]));
  const earlier =
    assignment && (await Array.fromAsync(readEarlierAnswers({ ...assignment, subject: event.subject }, parts)));
  return [...new Set([...read, ...(earlier ?? []).flatMap(({ codeFrom = [] }) => codeFrom)])];
}
