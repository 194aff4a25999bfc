import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { classifyDeployment, type Deployment } from './deployment-notice.ts';
import { REVERT_BRANCH_PREFIX } from './revert-change.ts';

export interface RevertInput {
  readonly deployment: Deployment;
  /** Pull requests that brought the deployed commit to its branch. */
  readonly pulls: readonly ForgePullRequest[];
  /** How the previous deployment to the same environment ended; undefined if unknown. */
  readonly before: 'done' | 'failed' | undefined;
  /** Environments whose failed deployments are reverted. */
  readonly environments: readonly string[];
}

export type RevertDecision =
  | { readonly revert: ForgePullRequest }
  /** Do not revert; gives the reason. */
  | { readonly leave: string };

/**
 * Decides whether to revert a change whose deployment failed its health check: only if it is clear which single change
 * broke a working environment. The revert is a pull request that is never merged automatically, because a person may
 * know better.
 */
export function decideRevert({ deployment, pulls, before, environments }: RevertInput): RevertDecision {
  const { environment, sha } = deployment;
  if (classifyDeployment(deployment) !== 'failed') return { leave: 'the deployment did not fail' };
  if (!environments.includes(environment))
    return { leave: `deployments to ${environment} are not reverted automatically` };
  if (before === 'failed') return { leave: `${environment} was already broken` };
  if (before === undefined) return { leave: `there is no known good deployment to ${environment}` };
  const merged = pulls.filter(({ mergeSha }) => mergeSha === sha);
  const [only] = merged;
  if (only === undefined) return { leave: `${sha.slice(0, 7)} did not come from a pull request` };
  if (merged.length > 1) return { leave: 'the commit merges several pull requests' };
  if (only.head.ref.startsWith(REVERT_BRANCH_PREFIX)) return { leave: `#${only.number} is itself a revert` };
  return { revert: only };
}
