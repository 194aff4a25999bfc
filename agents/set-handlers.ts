import { listDefinedNames } from '#protocols/definitions/definitions.ts';
import type { AgentHandler } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { AppliedSet } from '#roles/ports/applied-definitions.ts';
import { withDefinitions } from './context/prompts/definitions.ts';
import { SharedReads } from './context/task/shared-reads.ts';
import { createAgentHandler, type HandlerParts } from './handlers.ts';

/**
 * Returns a lookup of the handler for a general's task that runs with a set. A set contributes manifests and
 * instructions, and nothing else: tools, effects, models and approvers stay those of the node (T12).
 */
export function createSetHandlers(nodeParts: HandlerParts): (general: string, set?: AppliedSet) => AgentHandler {
  const parts = { ...nodeParts, reads: nodeParts.reads ?? new SharedReads(nodeParts) };
  const local = createAgentHandler(parts);
  const handlers = new WeakMap<AppliedSet, AgentHandler>();
  return (general, set) =>
    set !== undefined && listDefinedNames(set.definitions).includes(general)
      ? handlers.getOrInsertComputed(set, () =>
          withStamp(createAgentHandler(withDefinitions(parts, set.definitions)), set),
        )
      : local;
}

function withStamp(handler: AgentHandler, { stamp }: AppliedSet): AgentHandler {
  return async (...task) => {
    const analysis = await handler(...task);
    return isWait(analysis) ? analysis : { ...analysis, definitions: stamp };
  };
}
