import { plural } from '#lib/plural.ts';
import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { ForgePullRequest, Listing } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from '../../../context/gate/forge-methods.ts';
import { renderCode, renderInline } from '../../../context/markdown/outgoing.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { type Change, groupCommits, listCandidates } from '../../../repository/group-commits.ts';
import { classifyDeployment, type Deployment } from './deployment-notice.ts';
import { findPreviousDeployment } from './previous-deployment.ts';
import { explainFailure, REVERT_BRANCH_PREFIX, revertChange } from './revert-change.ts';

/** Each costs up to three requests to the forge. */
export const MAX_DEPLOYED_CHANGES = 50;
/** GitHub reports `production: false` for such names unless the deployer sets it, so either one counts. */
const PRODUCTION = /^prod(?:uction)?$/i;

export interface FailureReport {
  /** Markdown for the notice: the link to the revert, or why there is none. */
  readonly text: string;
  /** The pull requests that were deployed since the last good deployment, newest first. */
  readonly deployed: readonly number[];
}

/**
 * Opens a revert if a single pull request broke a working production. Returns undefined for any other kind of deployment.
 * @param pulls the merged pull requests of the deployed commit
 */
export async function handleFailedDeployment(
  deployment: Deployment,
  pulls: readonly ForgePullRequest[],
  step: StepContext,
): Promise<FailureReport | undefined> {
  const { task, parts, toolContext } = step;
  const { repository, signal, redact } = toolContext;
  const { forge, effects } = parts;
  const { event, assignment } = task;
  // At the end of a chain of agents, nothing is written (T6).
  if (forge === undefined || assignment === undefined || event.hops + 1 > MAX_HOPS) return undefined;
  const { environment, sha, production = PRODUCTION.test(environment) } = deployment;
  if (classifyDeployment(deployment) !== 'failed' || !production || sha === '') return undefined;
  const previous = await findPreviousDeployment(event, parts);
  if (previous === undefined) return refuse('No earlier deployment is known, so the cause is unclear.');
  if (classifyDeployment(previous) === 'failed')
    return refuse('The previous deployment failed too, so the cause is unclear.');
  let changes: Listing<Change>;
  try {
    changes = await listChanges({ repository, base: previous.sha, head: sha }, forge, signal);
  } catch (error) {
    return refuse(renderInline(`Cannot list the deployed changes: ${explainFailure(error, signal)}`, redact));
  }
  const deployed = changes.items.flatMap(({ pull }) => pull?.number ?? []);
  const good = `the last good deployment (${renderCode(previous.sha.slice(0, 7), redact)})`;
  if (changes.cut || changes.items.length > 1)
    return refuse(`Since ${good}, ${formatChanges(changes)}. Find the cause, and revert it manually.`, deployed);
  if (changes.items.length === 0) return refuse(`Nothing was added since ${good}.`);
  const [pull, ...others] = pulls.filter(({ mergeSha }) => mergeSha === sha);
  if (pull === undefined || others.length > 0)
    return refuse('The deployed commit is not the merge of one pull request. Revert it manually.', deployed);
  if (pull.head.ref.startsWith(REVERT_BRANCH_PREFIX)) return refuse(`#${pull.number} is itself a revert.`);

  const reason = `${sha.slice(0, 7)} failed its health check in ${environment}.`;
  const change = { pullRequest: pull.number };
  const origin = { eventId: assignment.eventId, slot: assignment.slot, hops: event.hops + 1 };
  const email = parts.addressesOf?.(repository).commitEmail('mindmesh');
  const outcome = await revertChange(
    { repository, change, lastGood: previous.sha, reason, isReasonPublic: true, at: event.time },
    { forge, effects, origin, email, redact, signal },
  );
  if ('refusal' in outcome) return refuse(renderInline(outcome.refusal, redact), deployed);
  return { text: `**#${outcome.opened.number} reverts #${pull.number}.** A person must merge it.`, deployed };
}

/** Lists the pull requests, and the commits without one, in `base..head`, newest first. */
async function listChanges(
  { repository, ...range }: Readonly<Record<'repository' | 'base' | 'head', string>>,
  forge: SealedForge,
  signal: AbortSignal,
): Promise<Listing<Change>> {
  const commits = await (await forge.activity?.({ repository }, signal))?.commits(range);
  // A truncated range may lack its newest commits.
  if (commits === undefined || commits.cut) return { items: [], cut: true };
  const items = commits.items.map((commit) => ({ ...commit, message: commit.message.split('\n', 1)[0] ?? '' }));
  const candidates = listCandidates({ added: { items, cut: false }, removed: { items: [], cut: false } });
  const { changes, used } = await groupCommits(candidates, MAX_DEPLOYED_CHANGES, { repository, forge, signal });
  return { items: changes, cut: used < candidates.length };
}

function formatChanges({ items, cut }: Listing<Change>): string {
  if (items.length === 0) return 'there are changes that cannot be listed';
  const names = items.map(({ pull, head }) => (pull === undefined ? head.slice(0, 7) : `#${pull.number}`)).toReversed();
  const count = plural(items.length, 'change');
  return `${cut ? `more than ${count} were deployed, the latest being` : `${count} were deployed:`} ${names.join(', ')}`;
}

function refuse(reason: string, deployed: readonly number[] = []): FailureReport {
  return { text: `**No revert was opened.** ${reason}`, deployed };
}
