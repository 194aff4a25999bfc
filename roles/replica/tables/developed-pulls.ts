import { parseEffectKey } from '#protocols/effects/marker.ts';
import type { MeshEvent, PullRequest, Trust } from '#protocols/events/event.ts';
import { getTrustLevel } from '../../policy/trust.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { resolveKnownName } from './repository-names.ts';
import { getRow, type Row } from './rows.ts';

/** Name of the effect that opens the pull request of a development. */
export const PULL_REQUEST_EFFECT = 'pull-request';

/**
 * Stands for the issue of a pull request that has none: that of a scheduled task, a Task Master task or a docs run. No
 * issue has this number, so nothing approves, denies or closes it.
 */
export const NO_ISSUE = { number: 0, textHash: 'none' } as const;

export function hasIssue({ subject }: Pick<DevelopedPull, 'subject'>): boolean {
  return !subject.endsWith(`#${NO_ISSUE.number}`);
}

/** A pull request as described by an event or the forge. */
export interface PullCandidate extends Pick<PullRequest, 'number' | 'body'> {
  /** `owner/name`. */
  readonly repository: string;
  readonly head: { readonly repository?: string };
}

/** The issue and text for which a developer of the mesh opened a pull request. */
export interface DevelopedPull extends Row<'developed_pulls'> {
  readonly generationId: string;
  /** Number of the pull request. */
  readonly number: number;
  /** Absent until it is recorded. */
  readonly generation?: Row<'code_generations'>;
}

/**
 * Returns what a developer of the mesh opened the pull request for; undefined for anyone else's pull request. The last
 * line of its description is the key of the effect that opened it, which nobody can know beforehand. Later anyone can
 * copy that line. So it counts only on a branch of the repository itself, which outsiders cannot create, and only for
 * the recorded number. Removing the line takes the pull request over from the mesh.
 */
export function lookupDevelopedPull(pull: PullCandidate, tables: Pick<Tables, 'get'>): DevelopedPull | undefined {
  const generationId = pull.head.repository === pull.repository ? parseEffectKey(pull.body) : undefined;
  if (generationId === undefined) return undefined;
  const developed = getRow(tables, 'developed_pulls', generationId);
  if (developed?.subject.startsWith(`${resolveKnownName(pull.repository, tables)}#`) !== true) return undefined;
  const generation = getRow(tables, 'code_generations', generationId);
  const isCopy = (generation?.pr_number ?? pull.number) !== pull.number;
  return isCopy ? undefined : { ...developed, generationId, number: pull.number, generation };
}

/**
 * Like `lookupDevelopedPull`, for an event. A comment below a pull request does not say where its branch is, so there
 * the number must have been recorded.
 */
export function lookupEventPull(
  event: Pick<MeshEvent, 'repository' | 'data'>,
  tables: Pick<Tables, 'get'>,
): DevelopedPull | undefined {
  const { repository, data } = event;
  const pull = toPullCandidate(event);
  if (pull !== undefined || data.issue?.isPullRequest !== true) return pull && lookupDevelopedPull(pull, tables);
  const developed = lookupDevelopedPull({ ...data.issue, repository, head: { repository } }, tables);
  return developed?.generation?.pr_number === data.issue.number ? developed : undefined;
}

/** Returns the pull request of an event in the form that `lookupDevelopedPull` takes. */
export function toPullCandidate({
  repository,
  data,
}: Pick<MeshEvent, 'repository' | 'data'>): PullCandidate | undefined {
  return data.pullRequest && { repository, ...data.pullRequest };
}

/**
 * Returns the trust level of the person behind an event (T6). For a pull request that a developer of the mesh opened,
 * that is the member who approved its text, and not the App account that opened it.
 */
export function resolveTrust(event: MeshEvent, tables: Pick<Tables, 'get'>): Trust {
  const accountTrust = getTrustLevel(event);
  if (accountTrust !== 'bot' && accountTrust !== 'stranger') return accountTrust;
  return !isByThirdParty(event) && isApprovedWork(event, tables) ? 'member' : accountTrust;
}

/** Comments and reviews are their author's own, and changes by another bot have no person behind them. */
function isByThirdParty({ actor, actortype, data: { pullRequest, comment, review } }: MeshEvent): boolean {
  return comment !== undefined || review !== undefined || (actortype !== 'user' && actor !== pullRequest?.author);
}

/**
 * True if the event is a developer's own pull request and its text has not been denied since. If no approval is
 * required, no member stands behind the pull request, but it is still the mesh's own.
 */
export function isOwnWork(event: MeshEvent, tables: Pick<Tables, 'get'>): boolean {
  const pull = toPullCandidate(event);
  const developed = isByThirdParty(event) ? undefined : pull && lookupDevelopedPull(pull, tables);
  return (
    developed !== undefined &&
    getRow(tables, 'approvals', tableKey(developed.subject, developed.textHash))?.verdict !== 'denied'
  );
}

/** True if the event is about a developer's pull request and a member's approval of its text still holds. */
export function isApprovedWork(event: MeshEvent, tables: Pick<Tables, 'get'>): boolean {
  const pull = toPullCandidate(event);
  const developed = pull && lookupDevelopedPull(pull, tables);
  if (developed === undefined) return false;
  return getRow(tables, 'approvals', tableKey(developed.subject, developed.textHash))?.verdict === 'approved';
}
