import { hasTrait } from '#protocols/generals.ts';
import type { HandlerSelector } from '#roles/general/workflow/runner.ts';
import { toAgentHandler } from '#roles/general/workflow/runner.ts';
import { isByApprover } from '../../../context/task/actor-permission.ts';
import { hasFixCommand, isFeedbackOnOwnPull } from '../../routing/fix-request.ts';
import type { DevelopmentParts } from '../parts.ts';
import { unequippedError } from '../prerequisites.ts';
import type { FixAgents } from './agents.ts';
import { createFixWorkflow } from './workflow.ts';

/** Selects `/mindmesh fix`. A node that cannot reply fails the task, so that another node gets it. */
export function selectFixCommand(agents: FixAgents, parts: DevelopmentParts): HandlerSelector {
  const { forge, effects } = parts;
  return async (task) => {
    const { general, event, assignment } = task;
    if (assignment === undefined || !hasTrait(general.name, 'develops')) return undefined;
    if (!hasFixCommand(event) || isFeedbackOnOwnPull(event, parts.tables)) return undefined;
    if (!(await isByApprover(task, parts))) return undefined;
    if (forge === undefined || effects?.serves('comment') !== true) {
      const missing = forge === undefined ? 'github.app or github.token' : 'effects.comments: on';
      const fix =
        'Configure this on a node that runs the developer general. If the task has failed permanently, comment `/mindmesh fix` again.';
      throw unequippedError(event, { missing, needs: ['forge', 'comments'], fix }, parts);
    }
    return toAgentHandler(createFixWorkflow(agents, { ...parts, forge, effects }));
  };
}
