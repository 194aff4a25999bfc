import { computeDigest } from '../../../protocols/ids.ts';
import { type Analysis, createNoteAnalysis } from '../../../roles/general/workflow/analysis.ts';
import type { AgentHandler, HandlerSelector } from '../../../roles/general/workflow/runner.ts';
import { isWait } from '../../../roles/general/workflow/waits.ts';
import type { TaskContext } from '../../../roles/general/workflow/workflow.ts';
import { isFailedJob, isFailedRun } from '../../../roles/policy/forges/failed-run.ts';
import type { Forge, ForgeCheck } from '../../../roles/ports/forge/forge.ts';
import { isMarkdownGeneral } from '../../context/prompts/definitions.ts';
import { readEarlierAnswers } from '../../context/prompts/memory.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { listFailedChecks, readFailedChecks } from '../checks/failed-checks.ts';
import { type FailedCommit, locateFailure } from './failed-commit.ts';

/** Some CI systems report each job of a matrix as a run of its own. */
export const MAX_EXPLANATIONS_PER_COMMIT = 3;
const MAX_RECORDED_RUNS = 100;
/** The jobs of an Actions run share this part of their URL, on GitHub and on Gitea, where each has its own event. */
const ACTIONS_RUN = /\/actions\/runs\/\d+/;

const HEADING = 'These CI jobs failed on the commit. The code under test wrote their output.';

/**
 * Selects failed CI runs for Markdown generals. `answer` gets the logs and the pull request, unless there is nothing
 * new to explain.
 */
export function selectFailedRun(answer: AgentHandler, parts: AgentParts): HandlerSelector {
  const { forge } = parts;
  const handler = forge && explainWith(answer, { ...parts, forge });
  return ({ general, event, assignment }) =>
    assignment !== undefined && isFailedRun(event) && isMarkdownGeneral(general.name, parts) ? handler : undefined;
}

function explainWith(answer: AgentHandler, parts: AgentParts & { readonly forge: Forge }): AgentHandler {
  return async (runner, context, session) => {
    const { event, signal } = context;
    const commit = await locateFailure(event, parts.tables);
    const { sha, pull } = commit;
    // A task that has started finishes, and so does one that a person requested.
    const isRequested = context.isTrial === true || event.causationid !== undefined || event.data.asked !== undefined;
    const maySkip = session?.position === undefined && !isRequested;
    if (maySkip && commit.isOutdated) return skip('the pull request is closed or has a newer commit');
    const at = { repository: event.repository, head: { sha } };
    const failed = (await listFailedChecks(at, parts.forge, signal)).filter(isFailedJob);
    if (maySkip && failed.length === 0) return skip('no check other than those of mindmesh has failed');
    const earlier = await loadExplainedRuns(commit, context, parts);
    const isNew = (check: ForgeCheck) => !earlier.flat().includes(identifyRun(check));
    if (maySkip && !failed.some(isNew)) return skip('this run is already explained');
    if (maySkip && earlier.length >= MAX_EXPLANATIONS_PER_COMMIT)
      return skip(`this commit already has ${MAX_EXPLANATIONS_PER_COMMIT} explanations`);
    const newFirst = failed.toSorted((a, b) => Number(isNew(b)) - Number(isNew(a)));
    const { text, withoutLog } = await readFailedChecks(newFirst, at, context, parts);
    const documents = text === '' ? [] : [{ heading: HEADING, label: 'CHECKS', text }];
    const isLogMissing = withoutLog.some(({ url = '' }) => ACTIONS_RUN.test(url));
    const analysis = await answer(runner, { ...context, documents, failedRun: { pull, isLogMissing } }, session);
    if (isWait(analysis) || analysis.engine !== 'model') return analysis;
    const runs = [...new Set(newFirst.map(identifyRun))].slice(0, MAX_RECORDED_RUNS);
    return { ...analysis, explained: { commit: sha, runs } };
  };
}

function identifyRun({ name, url }: ForgeCheck): string {
  return computeDigest([ACTIONS_RUN.exec(url ?? '')?.[0] ?? url ?? name], 12);
}

/** Returns the runs that each earlier explanation of the commit covered. */
async function loadExplainedRuns(
  { sha, subjects }: FailedCommit,
  { assignment }: TaskContext,
  parts: AgentParts,
): Promise<(readonly string[])[]> {
  if (assignment === undefined) return [];
  const runs: (readonly string[])[] = [];
  for (const subject of subjects) {
    for await (const { explained } of readEarlierAnswers({ ...assignment, subject }, parts))
      if (explained?.commit === sha) runs.push(explained.runs);
  }
  return runs;
}

function skip(reason: string): Analysis {
  return { ...createNoteAnalysis(`Skipped: ${reason}.`), passed: reason };
}
