import type { MeshEvent } from '../../../../protocols/events/event.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { createToolLoop } from '../../loop/tool-loop.ts';
import { type AgentHandler, toAgentHandler } from '../../workflow/runner.ts';
import { createProductOwnerWorkflow } from './product-owner.ts';

/** Handles issues with the product owner's own workflow, and everything else like other generals. */
export function createProductOwnerHandler(options: AgentOptions, parts: AgentParts): AgentHandler {
  const issueHandler = toAgentHandler(createProductOwnerWorkflow(options, parts));
  const next = toAgentHandler(createToolLoop(options, parts));
  return (runner, context, session) =>
    (context.assignment !== undefined && isIssueEvent(context.event) ? issueHandler : next)(runner, context, session);
}

function isIssueEvent({ kind, repository, data: { issue } }: MeshEvent): boolean {
  return kind.startsWith('issue_') && repository !== '' && issue !== undefined && !issue.isPullRequest;
}
