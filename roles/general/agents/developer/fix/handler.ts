import { MeshError } from '../../../../../protocols/errors.ts';
import { isFixRequest } from '../../../../replica/queries/fix-request.ts';
import type { AgentOptions, AgentParts } from '../../../context/agent-parts.ts';
import { type AgentHandler, toAgentHandler } from '../../../workflow/runner.ts';
import type { FixAgents } from './agents.ts';
import { createFixWorkflow } from './workflow.ts';

/** Takes `/mindmesh fix` before any other command of the comment can. A node that cannot answer leaves it to another. */
export function withFixCommand(
  next: AgentHandler,
  agents: FixAgents,
  options: AgentOptions,
  parts: AgentParts,
): AgentHandler {
  const { forge, effects } = parts;
  return (runner, context, session) => {
    const { event, assignment } = context;
    if (assignment === undefined || !isFixRequest(event, parts.tables, parts.approvers))
      return next(runner, context, session);
    if (forge === undefined || effects?.serves('comment') !== true) {
      const missing = forge === undefined ? 'github.app or github.token' : 'effects.comments: on';
      return Promise.reject(new MeshError('developer-unequipped', { subject: event.subject, missing }));
    }
    return toAgentHandler(createFixWorkflow(agents, options, { ...parts, forge, effects }))(runner, context, session);
  };
}
