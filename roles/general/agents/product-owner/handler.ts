import type { MeshEvent } from '../../../../protocols/event.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { toolLoop } from '../../loop/tool-loop.ts';
import { type AgentHandler, handlerOf } from '../../workflow/runner.ts';
import { productOwner } from './product-owner.ts';

/** Handles issues with the product owner's own workflow, and everything else like other generals. */
export function productOwnerHandler(options: AgentOptions, parts: AgentParts): AgentHandler {
  const own = handlerOf(productOwner(options, parts));
  const next = handlerOf(toolLoop(options, parts));
  return (runner, context, session) =>
    (context.assignment !== undefined && isOfIssue(context.event) ? own : next)(runner, context, session);
}

function isOfIssue({ kind, repository, data: { issue } }: MeshEvent): boolean {
  return kind.startsWith('issue_') && repository !== '' && issue !== undefined && !issue.isPullRequest;
}
