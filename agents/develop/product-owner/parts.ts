import { mayBuildIssues } from '#protocols/work/builders.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';

export interface ProductOwnerParts extends AgentParts {
  /** Whether development in a repository requires a member's approval. */
  readonly isApprovalWanted: (repository: string) => boolean;
  /** What makes the product owner read a ready issue again, besides an edit. Default: comments. */
  readonly rereadsOn?: 'comments' | 'mentions';
  /** Returns the key of the org's approval codes; undefined while an orchestrator supports only text hashes. */
  readonly codeKey: () => Promise<string | undefined>;
}

/** Nodes that are down count too, because a task waits for them. */
export function hasBuilder({ self, roster }: Pick<AgentParts, 'self' | 'roster'>): boolean {
  return mayBuildIssues([self, ...(roster?.members() ?? []).map(({ presence }) => presence.card)]);
}
