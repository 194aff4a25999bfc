import { REPOSITORY_TASK_TYPE } from '#protocols/work/campaign.ts';
import { type AgentHandler, firstMatch, type HandlerSelector, toAgentHandler } from '#roles/general/workflow/runner.ts';
import { isProposing } from '../../context/prompts/proposing.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { createStepContext } from '../../context/task/step-context.ts';
import { selectFailedRun } from '../../develop/ci/handler.ts';
import { EMPTY_REPOSITORY, readLimitation } from './gaps.ts';
import { readDefaultBranch } from './survey.ts';
import { createProposalWorkflow } from './workflow.ts';

/** Selects the tasks of generals whose output is an issue or a brief, whatever started them. */
export function selectProposal(parts: AgentParts): HandlerSelector {
  const propose = toAgentHandler(createProposalWorkflow(parts));
  const handler = firstMatch([selectFailedRun(propose, parts)], propose);
  return ({ general, event, assignment }) =>
    assignment !== undefined && isProposing(parts.manifests.get(general.name), event) ? handler : undefined;
}

/** Selects the other tasks of a campaign, which fail if their repository cannot be read. */
export function selectRepositoryTask(answer: AgentHandler, parts: AgentParts): HandlerSelector {
  const handler: AgentHandler = async (runner, context, session) => {
    const step = createStepContext(context, parts);
    if ((await readLimitation(step)) === 'empty') return EMPTY_REPOSITORY;
    await readDefaultBranch(step);
    return answer(runner, context, session);
  };
  return ({ event }) => (event.type === REPOSITORY_TASK_TYPE ? handler : undefined);
}
