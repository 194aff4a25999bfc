import { hasTrait } from '#protocols/generals.ts';
import { WORK_NEEDS } from '#protocols/work/capabilities.ts';
import type { HandlerSelector } from '#roles/general/workflow/runner.ts';
import { type AgentHandler, toAgentHandler } from '#roles/general/workflow/runner.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { lookupEventPull } from '#roles/replica/tables/developed-pulls.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { createDefaultWorkflow } from '../../review/default-workflow/workflow.ts';
import { isRepairEvent } from '../routing/repair.ts';
import { createDeveloperWorkflow } from './developer.ts';
import type { DevelopmentParts } from './parts.ts';
import { canDevelop, listMissingPrerequisites, unequippedError } from './prerequisites.ts';
import { withBaseMerge } from './pull/base-merge.ts';

/** Event kinds that can complete the pair of label and approval (roles/orchestrator/routing/default-routes.ts). */
const TRIGGER_KINDS: readonly string[] = ['issue_labeled', 'issue_commented', 'issue_updated'];

/**
 * Runs the developer workflow when a development starts or a person reviews its result; other events get a text answer.
 * A text answer would end an approved development, so a node that cannot develop fails instead, and another node is
 * tried.
 */
export function selectDeveloper(parts: DevelopmentParts): HandlerSelector {
  const answer = toAgentHandler(createDefaultWorkflow(parts));
  const develop = canDevelop(parts)
    ? toAgentHandler(withBaseMerge(createDeveloperWorkflow(parts), parts))
    : createUnequippedHandler(parts);
  return (context) => {
    if (!hasTrait(context.general.name, 'develops')) return undefined;
    return isDevelopment(context, parts) ? develop : answer;
  };
}

function createUnequippedHandler(parts: DevelopmentParts): AgentHandler {
  const missing = listMissingPrerequisites(parts).join(', ');
  return (_runner, { event }) =>
    Promise.reject(unequippedError(event, { missing, needs: WORK_NEEDS.development }, parts));
}

/** Whether a development starts here, or its pull request got a review or a comment, or may need a repair. */
export function isDevelopment(
  context: Pick<TaskContext, 'event' | 'assignment'>,
  parts: Pick<AgentParts, 'tables'>,
): boolean {
  return isDevelopmentTrigger(context) || isReviewOfDevelopedPull(context, parts);
}

function isReviewOfDevelopedPull(
  { event, assignment }: Pick<TaskContext, 'event' | 'assignment'>,
  { tables }: Pick<AgentParts, 'tables'>,
): boolean {
  const isFeedback = event.kind === 'review_submitted' || event.kind === 'pr_commented';
  return (
    assignment !== undefined && (isRepairEvent(event) || (isFeedback && lookupEventPull(event, tables) !== undefined))
  );
}

export function isDevelopmentTrigger({ event, assignment }: Pick<TaskContext, 'event' | 'assignment'>): boolean {
  const { issue } = event.data;
  if (assignment === undefined || event.repository === '' || issue === undefined || issue.isPullRequest) return false;
  return TRIGGER_KINDS.includes(event.kind);
}
