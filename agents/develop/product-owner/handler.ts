import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { HandlerSelector } from '#roles/general/workflow/runner.ts';
import { toAgentHandler } from '#roles/general/workflow/runner.ts';
import { createDefaultWorkflow } from '../../review/default-workflow/workflow.ts';
import type { ProductOwnerParts } from './parts.ts';
import { createProductOwnerWorkflow } from './product-owner.ts';

/** Handles issues with the product owner's own workflow, and everything else like other generals. */
export function selectProductOwner(parts: ProductOwnerParts): HandlerSelector {
  const refine = toAgentHandler(createProductOwnerWorkflow(parts));
  const answer = toAgentHandler(createDefaultWorkflow(parts));
  return ({ general, event, assignment }) => {
    if (!hasTrait(general.name, 'refines-issues')) return undefined;
    return assignment !== undefined && isIssueEvent(event) ? refine : answer;
  };
}

function isIssueEvent({ kind, repository, data: { issue } }: MeshEvent): boolean {
  return kind.startsWith('issue_') && repository !== '' && issue !== undefined && !issue.isPullRequest;
}
