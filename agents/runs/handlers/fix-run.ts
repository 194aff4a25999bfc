import { RunBranchSchema } from '#protocols/work/run.ts';
import { isAboutProposal } from '#roles/replica/queries/proposals.ts';
import type { FixAgents } from '../../develop/developer/fix/agents.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import type { DelegatedWork } from './awaited-run.ts';
import { createPublishedRun } from './coding-run.ts';
import { parseIssueTask } from './development-task.ts';

/** Lets coding agents answer `/mindmesh fix` on the branch of a member's pull request. */
export function createFixAgents(parts: DevelopmentParts): FixAgents {
  return {
    buildTask: ({ pull, issue, review }, event) => {
      const { repository } = event;
      const terms = isAboutProposal(event, parts.tables) ? undefined : parts.runTerms(repository, 'issues');
      if (terms === undefined || !RunBranchSchema.safeParse(pull.head.ref).success) return undefined;
      return parseIssueTask({ ...terms, repository, issue, review, targetBranch: pull.base.ref }, parts).data;
    },
    createRun: ({ task, branch }) => {
      const request: DelegatedWork['request'] = async ({ event: { repository } }) => {
        const cluster = parts.homeOf(repository);
        // The author has write permission, and the requester is an approver.
        return { kind: task.kind, repository, branches: [branch], task, trust: 'member', cluster };
      };
      return createPublishedRun(request, parts);
    },
  };
}
