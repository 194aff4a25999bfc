import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventMeaning, ForgeTable, RouteTopic } from './forge-table.ts';
import { GITEA } from './gitea.ts';
import { GITHUB } from './github.ts';

export const FORGES: readonly ForgeTable[] = [GITHUB, GITEA];

/** The forge that synthetic events imitate, such as the cases of an evaluation. */
export const DEFAULT_FORGE: ForgeTable = GITHUB;

/** Follows the source in the id of a polled event. */
export const POLLED_ID_MARK = ':poll-';

const RECONCILED_TYPE = 'pull_request.reconciled';

/** An event, or its row in a table. */
type TypedEvent = Pick<MeshEvent, 'type'>;

/** Whether a forge itself delivered the event, and so vouches for its actor. Anybody who posts one can choose its type. */
export function isFromForge({ id }: Pick<MeshEvent, 'id'>): boolean {
  return FORGES.some(({ source }) => id.startsWith(`${source}:`));
}

/** Whether the event reports something that happened on a forge. Unlike `isFromForge`, also true for a retry of it. */
export function hasForgeType(event: TypedEvent): boolean {
  return findForge(event) !== undefined;
}

/** Whether a poll found the event. It then shows its subject as of the poll, not at `time`. */
export function isPolled({ id }: Pick<MeshEvent, 'id'>): boolean {
  return id.includes(POLLED_ID_MARK);
}

/** Whether the pull request itself changed, in any way. Reviews, comments and checks only mention it. */
export function isPullRequestChange(event: TypedEvent): boolean {
  return hasMeaning(event, 'pullRequestChanged');
}

/** Whether a pull request was opened, for the first time or again. */
export function isPullRequestProposed(event: TypedEvent): boolean {
  return hasMeaning(event, 'pullRequestProposed');
}

/** Whether a pull request was reopened or is no longer a draft: it may have commits that nobody has reviewed. */
export function isPullRequestResumed(event: TypedEvent): boolean {
  return hasMeaning(event, 'pullRequestResumed');
}

/** Whether reconciliation found a pull request in a state that no event had reported (W12). */
export function isReconciledState(event: TypedEvent): boolean {
  return shortTypeOf(event) === RECONCILED_TYPE;
}

/** Returns the type that `isReconciledState` accepts, on the forge of an event. */
export function toReconciledType(event: TypedEvent): string {
  return (findForge(event) ?? DEFAULT_FORGE).typePrefix + RECONCILED_TYPE;
}

/** Whether commits were pushed to a pull request. */
export function isNewHead(event: TypedEvent): boolean {
  return hasMeaning(event, 'newHead');
}

/** Whether a pull request got another base branch. */
export function isNewBase(event: Pick<MeshEvent, 'type' | 'data'>): boolean {
  return hasMeaning(event, 'pullRequestEdited') && event.data.facts?.oldBase !== undefined;
}

/** Whether a branch or tag was pushed. */
export function isPush(event: TypedEvent): boolean {
  return hasMeaning(event, 'push');
}

/** Whether a check suite has finished, or a CI system without suites reports a final status. */
export function areChecksFinished(event: Pick<MeshEvent, 'type' | 'data'>): boolean {
  if (hasMeaning(event, 'checkSuiteFinished')) return true;
  return hasMeaning(event, 'commitStatus') && event.data.check?.status === 'completed';
}

/** Like `areChecksFinished`, by the type alone: a pending status counts too. */
export function mayFinishChecks(event: TypedEvent): boolean {
  return hasMeaning(event, 'checkSuiteFinished') || hasMeaning(event, 'commitStatus');
}

/** Whether a deployment reports its state. */
export function isDeploymentStatus(event: TypedEvent): boolean {
  return hasMeaning(event, 'deploymentStatus');
}

/** Whether a review thread was resolved or reopened. */
export function isThreadChange(event: TypedEvent): boolean {
  return hasMeaning(event, 'threadChanged');
}

/** Whether the event is about an issue that cannot be a pull request. */
export function isIssueOnly(event: TypedEvent): boolean {
  return hasMeaning(event, 'issueOnly');
}

/** Whether a repository got another name or owner. */
export function isRepositoryRenamed(event: TypedEvent): boolean {
  return hasMeaning(event, 'repositoryRenamed');
}

/** Whether only people with write access can cause the event. */
export function requiresWriteAccess(event: TypedEvent): boolean {
  return hasMeaning(event, 'writersOnly');
}

/** Returns the type without its forge's prefix, e.g. `pull_request.opened`. Other types are returned whole. */
export function shortTypeOf(event: TypedEvent): string {
  return event.type.slice(findForge(event)?.typePrefix.length ?? 0);
}

/** Returns the type that the event's forge uses for a pull request that was opened. */
export function openedTypeOf(event: TypedEvent): string {
  return (findForge(event) ?? DEFAULT_FORGE).openedType;
}

/** Returns the globs of all forges for `match.type`. A single glob is a plain string, as in the API. */
export function listRouteTypes(topic: RouteTopic): string | readonly string[] {
  const globs = FORGES.flatMap(({ routes }) => routes[topic]);
  const [first, second] = globs;
  return first !== undefined && second === undefined ? first : globs;
}

function hasMeaning(event: TypedEvent, meaning: EventMeaning): boolean {
  return findForge(event)?.meanings[meaning].test(shortTypeOf(event)) ?? false;
}

function findForge({ type }: TypedEvent): ForgeTable | undefined {
  return FORGES.find(({ typePrefix }) => type.startsWith(typePrefix));
}
