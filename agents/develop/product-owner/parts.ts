import type { AgentParts } from '../../context/task/agent-parts.ts';

export interface ProductOwnerParts extends AgentParts {
  /** Whether development in a repository requires a member's approval. */
  readonly isApprovalWanted: (repository: string) => boolean;
  /** Returns the key of the org's approval codes; undefined while an orchestrator supports only text hashes. */
  readonly codeKey: () => Promise<string | undefined>;
}
