import { asObject } from '#lib/json.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { AlertCause } from '#protocols/work/incomplete.ts';
import type { Answer, Incomplete } from '#protocols/work/result.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { AgentHandler } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { Workflow } from '#roles/general/workflow/workflow.ts';
import { listAlertClusters } from '#roles/policy/alerts.ts';
import { fitAnswer } from '#roles/policy/fit-answer.ts';
import { createStepContext } from '../context/task/step-context.ts';
import { createDefaultWorkflow } from '../review/default-workflow/workflow.ts';
import { isFailedResult } from '../runtime/loop/act.ts';
import { type CallResult, listCallResults } from '../runtime/loop/transcript.ts';
import { amendAnalysis } from './amend-analysis.ts';
import { withBrief } from './brief.ts';
import { withChangeVerdict } from './change-verdict.ts';
import { withCodeAccess } from './code/access.ts';
import { answerWithLeads, type LeadsState, withLeads } from './first-leads.ts';
import { openAlertIssue } from './issue.ts';
import type { InvestigatorParts } from './parts.ts';

/**
 * Extends the default workflow with what code determines: the leads, the brief, the verdict on changes, and what the answer
 * could not cover. The answer is checkpointed before the issue is opened, so a crash repeats no model call.
 */
export function createInvestigator(parts: InvestigatorParts): AgentHandler {
  const reading = withCodeAccess(withEvidence(createDefaultWorkflow(parts)), parts);
  const loop = withLeads(withBrief(withChangeVerdict(reading, parts), parts), parts);
  return async (runner, context, session) => {
    const answered = await runner.run(loop, context, session);
    if (isWait(answered)) return answered;
    const clusters = listAlertClusters(context.event, parts.alerts.clusterLabel);
    const gap = getAnswerer(answered).judges ? findGap(answered, clusters, context.general.name, parts) : undefined;
    const analysis = { ...answered, ...(gap && { incomplete: gap }) };
    const issue = await openAlertIssue(analysis, createStepContext(context, parts));
    return { ...analysis, answer: fitAnswer(withIssue(analysis.answer, issue)) };
  };
}

function findGap(
  { incomplete }: Analysis,
  clusters: readonly string[],
  general: string,
  parts: InvestigatorParts,
): Incomplete | undefined {
  return findBlindSpot(clusters, parts.self) ?? incomplete ?? findUncovered(clusters, general, parts);
}

/** An alert that fires in several clusters is not fully investigated while one of them has no node for it. */
function findUncovered(
  clusters: readonly string[],
  general: string,
  { self, roster }: InvestigatorParts,
): Incomplete | undefined {
  if (roster === undefined) return undefined;
  const covered = roster
    .members()
    .filter(({ live, presence }) => live && presence.card.generals.some(({ name }) => name === general))
    .map(({ presence }) => presence.card.cluster);
  const uncovered = clusters.filter((each) => each !== self.cluster && !covered.includes(each));
  return uncovered.length === 0
    ? undefined
    : markPartial('uncovered', `no node runs ${general} in ${uncovered.join(', ')}`);
}

/** Returns why this node cannot see where an alert fires. */
function findBlindSpot(clusters: readonly string[], { name, cluster, tools = [] }: NodeCard): Incomplete | undefined {
  if (clusters.length > 0 && !clusters.includes(cluster))
    return markPartial('elsewhere', `the alert fires in ${clusters.join(', ')}, but was investigated in ${cluster}`);
  return tools.length > 0
    ? undefined
    : markPartial('no-tools', `enable tools.kubernetes or tools.prometheus on ${name}`);
}

function markPartial(cause: AlertCause, problem?: string): Incomplete {
  return { state: 'partial', cause, problem };
}

/**
 * Answers with the leads if no model did. Marks a model's answer that neither leads nor tool results support, so that it
 * does not look like an investigation.
 */
function withEvidence(loop: Workflow<LeadsState>): Workflow<LeadsState> {
  const { think } = loop.steps;
  if (think === undefined) return loop;
  const thinkAndMark: typeof think = async (state, context) =>
    amendAnalysis(await think(state, context), (analysis) => {
      if (!getAnswerer(analysis).judges) return state.leads ? answerWithLeads(analysis, state.leads) : analysis;
      return hasEvidence(state)
        ? analysis
        : { ...analysis, incomplete: analysis.incomplete ?? markPartial('text-only') };
    });
  return { ...loop, steps: { ...loop.steps, think: thinkAndMark } };
}

const OBSERVING_TOOL = /^(?:kube_|prometheus_|mcp__)/;

function hasEvidence({ messages, leads }: LeadsState): boolean {
  const isObservation = ({ call, result }: CallResult) =>
    OBSERVING_TOOL.test(call.name) && !isFailedResult(result) && asObject(result.fields).isBlind !== true;
  return leads?.isBlind === false || listCallResults(messages).some(isObservation);
}

/** Comes after the next step, and before the model's other recommendations. */
function withIssue(answer: Answer, issue: string | undefined): Answer {
  return issue === undefined ? answer : { ...answer, recommendations: answer.recommendations.toSpliced(1, 0, issue) };
}
