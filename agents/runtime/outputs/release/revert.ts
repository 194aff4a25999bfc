import type { BranchBody, PullRequestBody } from '#protocols/effects/effect-bodies.ts';
import type { Effect } from '#roles/ports/effects.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { defuse } from '../../../context/markdown/active-syntax.ts';
import { renderInline, truncateMarkdown } from '../../../context/markdown/outgoing.ts';
import { classifyDeployment, type Deployment } from './deployment-notice.ts';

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
  | { readonly revert: ForgePullRequest; readonly commit: string }
  /** Do not revert; gives the reason. */
  | { readonly leave: string };

/** Prefix of revert branches: `revert/<number>`. */
const BRANCH_PREFIX = 'revert/';
/** The name is untrusted, and a title is limited to 256 characters. */
const MAX_ENVIRONMENT_CHARS = 100;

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
  if (only.head.ref.startsWith(BRANCH_PREFIX)) return { leave: `#${only.number} is itself a revert` };
  return { revert: only, commit: sha };
}

export interface RevertPlan {
  readonly decision: Extract<RevertDecision, { revert: ForgePullRequest }>;
  readonly deployment: Deployment;
  /** Tip of the base branch at the time of the decision: keep it, so that a repeat creates the same commit. */
  readonly parent: string;
  /** Time of the event, RFC 3339; also that of the commit. */
  readonly at: string;
  readonly author: { readonly name: string; readonly email: string };
}

export type RevertEffect = Pick<Effect, 'name' | 'kind' | 'target' | 'body'>;

/** Returns the branch with the reverting commit, then its pull request. */
export function planRevertEffects(
  { decision, deployment, parent, at, author }: RevertPlan,
  redact: Redact,
): readonly RevertEffect[] {
  const { revert: pull, commit } = decision;
  const { repository, number, base } = pull;
  const head = `${BRANCH_PREFIX}${number}`;
  const short = commit.slice(0, 7);
  const name = truncateMarkdown(renderInline(deployment.environment, redact), MAX_ENVIRONMENT_CHARS);
  const environment = defuse(name, 'commit');
  const reason = `${short} failed its health check in ${environment}.`;
  const message = `Revert #${number}\n\nThis reverts ${commit}, which failed its health check in ${environment}.`;
  const branch: BranchBody = { expected: null, revert: { commit, parent, message, author: { ...author }, at } };
  const request: PullRequestBody = {
    title: `Revert #${number}: it breaks ${environment}`,
    text: `${reason} This reverts #${number}, file by file. No tests were run. Check that this is right before you merge it.`,
    draft: false,
  };
  return [
    { name: 'revert-branch', kind: 'branch', target: { repository, branch: head }, body: branch },
    { name: 'revert-pull-request', kind: 'pull-request', target: { repository, head, base: base.ref }, body: request },
  ];
}
