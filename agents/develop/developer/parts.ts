import type { RunSource } from '#protocols/work/run.ts';
import type { SealedWorkspaces } from '../../context/gate/gate-workspace.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import type { RunTerms } from '../../context/task/run-terms.ts';

export interface DevelopmentParts extends AgentParts {
  /** Whether development in a repository requires a member's approval. */
  readonly isApprovalWanted: (repository: string) => boolean;
  /** Returns the cluster whose runs write to a repository (E3). */
  readonly homeOf: (repository: string) => string;
  /** Returns how coding agents open a repository; undefined if the general does the work itself. */
  readonly runTerms: (repository: string, source?: RunSource) => RunTerms | undefined;
  /** Absent on a node without a sandbox. */
  readonly workspaces?: SealedWorkspaces;
}
