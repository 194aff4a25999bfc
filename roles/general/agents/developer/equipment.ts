import type { AgentParts } from '../../context/agent-parts.ts';
import type { DeveloperParts } from './developer.ts';

/** Lists what this node lacks to develop, as configuration keys where there are any. Empty if nothing is missing. */
export function missingIn({ model, forge, retrieval, workspaces, syntax, effects }: AgentParts): string[] {
  const mayOpen = effects?.serves('branch') === true && effects.serves('pull-request');
  const hasWorkshop = [retrieval, workspaces, syntax].every((part) => part !== undefined);
  return [
    ...(model === undefined ? ['a model'] : []),
    ...(forge === undefined ? ['github.app or github.token'] : []),
    ...(mayOpen ? [] : ['effects.pullRequests: on']),
    // The sandbox matters only once pull requests are enabled.
    ...(mayOpen && !hasWorkshop ? ['the sandbox'] : []),
  ];
}

export function isEquipped(parts: AgentParts): parts is DeveloperParts {
  return missingIn(parts).length === 0;
}
