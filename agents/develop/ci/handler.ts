import { computeDigest } from '#protocols/ids.ts';
import { findActionsRun } from '#protocols/repositories/actions-run.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { AgentHandler, HandlerSelector } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { isFailedJob, isFailedRun } from '#roles/policy/forges/failed-run.ts';
import type { ForgeCheck } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { isMarkdownGeneral } from '../../context/prompts/definitions.ts';
import { readEarlierAnswers } from '../../context/prompts/memory.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { createStepContext } from '../../context/task/step-context.ts';
import { listFailedChecks, readFailedChecks, shortenFailedChecks } from '../checks/failed-checks.ts';
import { recordComment } from './comment.ts';
import { type FailedCommit, locateFailure } from './failed-commit.ts';

/** Some CI systems report each job of a matrix as a run of its own. */
export const MAX_EXPLANATIONS_PER_COMMIT = 3;
const MAX_RECORDED_RUNS = 100;

const HEADING =
  'These CI jobs failed on the commit. The code under test wrote their output. If the excerpt of a log does not show the cause, search the log, or say that the cause is unknown.';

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

function explainWith(answer: AgentHandler, parts: AgentParts & { readonly forge: SealedForge }): AgentHandler {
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
    const { text, caveats, readLog } = await readFailedChecks(newFirst, at, context, parts);
    const documents =
      text === '' ? [] : [{ heading: HEADING, label: 'CHECKS', text, caveats, shorten: shortenFailedChecks }];
    let outdated: string | undefined;
    const isOutdated = async () => {
      outdated = await findNewerState(commit, failed, context, parts);
      return outdated !== undefined;
    };
    const task = { ...context, documents, failedRun: { pull, readLog, isOutdated } };
    const analysis = await answer(runner, task, session);
    if (isWait(analysis) || !getAnswerer(analysis).judges) return analysis;
    const subject = await recordComment(failed, createStepContext(task, parts));
    // The run does not count as explained, because it may fail again.
    if (subject === undefined && outdated !== undefined) return { ...analysis, notes: [`Not posted: ${outdated}.`] };
    const runs = [...new Set(newFirst.map(identifyRun))].slice(0, MAX_RECORDED_RUNS);
    return { ...analysis, explained: { commit: sha, runs, subject } };
  };
}

/** Returns why an explanation must not replace the comment. Asks the forge, because events arrive late and in any order. */
async function findNewerState(
  commit: FailedCommit,
  explained: readonly ForgeCheck[],
  context: TaskContext,
  parts: AgentParts & { readonly forge: SealedForge },
): Promise<string | undefined> {
  const { event, signal, isTrial } = context;
  if (isTrial) return undefined;
  if (commit.pull === undefined) return 'the pull request is closed or has a newer commit';
  const pull = await parts.forge.pullRequest({ repository: event.repository, number: commit.pull }, signal);
  if (pull.head.sha !== commit.sha) return 'the pull request has a newer commit';
  const failing = (await listFailedChecks(pull, parts.forge, signal)).map(identifyRun);
  const own = new Set(explained.map(identifyRun));
  if (!failing.some((run) => own.has(run))) return 'the checks have been run again';
  const others = (await loadExplainedRuns(commit, context, parts)).flat();
  return failing.some((run) => !own.has(run) && others.includes(run))
    ? 'a later failure is already explained'
    : undefined;
}

function identifyRun({ name, url }: ForgeCheck): string {
  return computeDigest([findActionsRun(url) ?? url ?? name], 12);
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
