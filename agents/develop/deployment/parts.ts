import type { AgentParts } from '../../context/task/agent-parts.ts';

export interface DeploymentParts extends AgentParts {
  /** Whether the developer's approved pull requests are merged automatically. */
  readonly isMergeWanted: (repository: string) => boolean;
}
