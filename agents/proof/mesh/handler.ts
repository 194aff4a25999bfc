import { hasTrait } from '#protocols/generals.ts';
import { type HandlerSelector, toAgentHandler } from '#roles/general/workflow/runner.ts';
import { asksForProofs } from '#roles/policy/proof.ts';
import { isByApprover } from '../../context/task/actor-permission.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { unequippedError } from '../../develop/developer/prerequisites.ts';
import { createProofWorkflow } from './workflow.ts';

/** Selects `/mindmesh prove` and `reviews.prove`. A node that cannot reply fails the task, so that another gets it. */
export function selectProofs(parts: DevelopmentParts): HandlerSelector {
  const { forge, effects } = parts;
  return async (task) => {
    const { general, event, assignment } = task;
    if (assignment === undefined || !hasTrait(general.name, 'develops')) return undefined;
    if (!asksForProofs(event)) return undefined;
    if (event.data.comment !== undefined && !(await isByApprover(task, parts))) return undefined;
    if (forge === undefined || effects?.serves('comment') !== true) {
      const missing = forge === undefined ? 'github.app or github.token' : 'effects.comments: on';
      const fix = 'Configure this on a node that runs the developer general, then comment `/mindmesh prove`.';
      throw unequippedError(event, { missing, needs: ['forge', 'comments'], fix }, parts);
    }
    return toAgentHandler(createProofWorkflow(assignment, { ...parts, forge, effects }));
  };
}
