import { MeshError } from '../../../../protocols/errors.ts';
import { developedBy, pullOf } from '../../../replica/tables/developed.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { toolLoop } from '../../loop/tool-loop.ts';
import { type AgentHandler, handlerOf } from '../../workflow/runner.ts';
import type { TaskContext } from '../../workflow/workflow.ts';
import { developer } from './developer.ts';
import { isEquipped, missingIn } from './equipment.ts';

/** Event kinds that can complete the pair of label and approval (roles/orchestrator/routing/default-routes.ts). */
const KINDS: readonly string[] = ['issue_labeled', 'issue_commented', 'issue_updated'];

/**
 * Develops where a development starts or a person reviewed its result, and answers other events in words. An answer in
 * words would end an approved development, so a node that cannot develop fails instead, and another node is tried.
 */
export function developerHandler(options: AgentOptions, parts: AgentParts): AgentHandler {
  const next = handlerOf(toolLoop(options, parts));
  const own = isEquipped(parts) ? handlerOf(developer(options, parts)) : unequipped(parts);
  return (runner, context, session) => (isDevelopment(context, parts) ? own : next)(runner, context, session);
}

function unequipped(parts: AgentParts): AgentHandler {
  const missing = missingIn(parts).join(', ');
  return (_runner, { event: { subject } }) =>
    Promise.reject(new MeshError('developer-unequipped', { subject, missing }));
}

/** Whether a development starts here, or a person reviewed the result of one. */
export function isDevelopment(
  context: Pick<TaskContext, 'event' | 'assignment'>,
  parts: Pick<AgentParts, 'tables'>,
): boolean {
  return begins(context) || isReviewed(context, parts);
}

function isReviewed(
  { event, assignment }: Pick<TaskContext, 'event' | 'assignment'>,
  { tables }: Pick<AgentParts, 'tables'>,
): boolean {
  const pull = pullOf(event);
  return (
    assignment !== undefined && event.kind === 'review_submitted' && pull !== undefined && !!developedBy(pull, tables)
  );
}

function begins({ event, assignment }: Pick<TaskContext, 'event' | 'assignment'>): boolean {
  const { issue } = event.data;
  if (assignment === undefined || event.repository === '' || issue === undefined || issue.isPullRequest) return false;
  return KINDS.includes(event.kind);
}
