import type { BranchBody, PullRequestBody } from '#protocols/effects/effect-bodies.ts';
import { sharedKey } from '#protocols/effects/effects.ts';
import { parseEffectKey } from '#protocols/effects/marker.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { isPrivateRepository } from '#roles/policy/allowed-tools.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { Effect, EffectService } from '#roles/ports/effects.ts';
import type { Listing } from '#roles/ports/forge/forge.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../../../context/gate/forge-methods.ts';
import { type ChangedPath, listChangedPaths } from '../../../context/gate/list-paths.ts';
import { defuse } from '../../../context/markdown/active-syntax.ts';
import { renderCode, renderInline, truncateMarkdown } from '../../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../../context/markdown/result-comment.ts';
import { isMigration } from '../../rules/facts/migrations.ts';
import { type Change, type ChangeName, findChange } from './find-change.ts';

export interface RevertRequest {
  readonly repository: string;
  readonly change: ChangeName;
  /** The commit that ran before the change. If anything else differs from it, the revert is refused. */
  readonly lastGood?: string;
  /** One untrusted sentence. Like `link`, it is omitted in a public repository (T10), unless `isReasonPublic`. */
  readonly reason: string;
  /** True if the reason has nothing from a cluster or a model. */
  readonly isReasonPublic?: boolean;
  readonly link?: string;
  /** Time of the commit, RFC 3339. */
  readonly at: string;
}

export interface RevertParts {
  readonly forge: SealedForge;
  readonly effects: EffectService | undefined;
  /** The task that records the effects. Their keys do not depend on it. */
  readonly origin: Pick<Effect, 'eventId' | 'slot' | 'hops'>;
  /** Of the commit's author. */
  readonly email?: string;
  readonly redact: Redact;
  readonly signal: AbortSignal;
}

export interface OpenedRevert {
  readonly url: string;
  readonly number: number;
  /** False if it was open before the call began. */
  readonly isNew: boolean;
  readonly warnings: readonly string[];
}

export type RevertOutcome = { readonly opened: OpenedRevert } | { readonly refusal: string };

export const REVERT_BRANCH_PREFIX = 'revert/';
const MAX_TITLE_CHARS = 200;
const MAX_REASON_CHARS = 1_000;
const GIT_FIX = 'Check that git is installed on this node, and that its credential may read the repository’s contents.';

/**
 * Opens the pull request that undoes a change. A change has only one, whichever node or event asks (E1). It is never
 * merged automatically, because it is not the work of a developer general.
 * @throws MeshError only if the task must be repeated, as during an outage
 */
export async function revertChange(request: RevertRequest, parts: RevertParts): Promise<RevertOutcome> {
  const { forge, effects, redact, signal } = parts;
  if (!effects?.serves('branch') || !effects.serves('pull-request'))
    return { refusal: 'This node may not open pull requests. Set `effects.pullRequests: on` in its configuration.' };
  try {
    const change = await findChange(request.repository, request.change, forge, signal);
    if ('refusal' in change) return change;
    if (request.lastGood !== undefined && request.lastGood !== change.before)
      return {
        refusal: `${change.name} is not the only difference from the last good deployment (${request.lastGood.slice(0, 7)}). Find the cause, and revert it manually.`,
      };
    return await openRevert(change, request, effects, parts);
  } catch (error) {
    return { refusal: redact(`Cannot revert the change: ${explainFailure(error, signal)}`) };
  }
}

/**
 * Returns the problem and its fix for the person who expects a revert, and who would not see a dead letter.
 * @throws the error if it is unexpected, or if the task continues later
 */
export function explainFailure(error: unknown, signal: AbortSignal): string {
  if (!(error instanceof MeshError) || signal.aborted || isUnavailable(error)) throw error;
  // The effect has already been tried several times.
  if (hasCode(error, 'git-failed')) return `${error.message}. ${GIT_FIX}`;
  if (error.retryable) throw error;
  const problem = hasCode(error, 'effect-conflict') ? String(error.facts.problem) : error.message;
  return `${problem.replace(/\.$/, '')}. ${error.fix}`;
}

async function openRevert(
  change: Change,
  request: RevertRequest,
  effects: EffectService,
  { forge, origin, email = 'mindmesh@mindmesh.invalid', redact, signal }: RevertParts,
): Promise<RevertOutcome> {
  const { repository, at } = request;
  const { id, name, branch: base, tip: parent, before, commit } = change;
  const head = `${REVERT_BRANCH_PREFIX}${id}`;
  const keyOf = (kind: Effect['kind']) => sharedKey(repository.toLowerCase(), `${head} ${kind}`);
  const [own, files, isPrivate] = await Promise.all([
    forge.ownIssues?.({ repository }, signal),
    listChangedPaths({ repository, base: before, head: commit }, forge, signal),
    isPrivateRepository(forge, repository, signal),
  ]);
  const warnings = listWarnings(files, redact);
  const earlier = own?.find(
    ({ isPullRequest, body }) => isPullRequest && parseEffectKey(body) === keyOf('pull-request'),
  );
  if (earlier !== undefined) {
    const { url, number, state } = earlier;
    if (state === 'open') return { opened: { url, number, isNew: false, warnings } };
    return (await forge.pullRequest({ repository, number }, signal)).merged
      ? { refusal: `${name} is already reverted by ${url}.` }
      : { refusal: `The revert of ${name} was closed without a merge. If you still want it, reopen ${url}.` };
  }
  const { title, text } = formatRevert(change, { ...request, warnings, isPrivate }, redact);
  const message = `${title}\n\nThis reverts the commits ${before}..${commit}.`;
  const revert = { commit, before, parent, message, author: { name: 'mindmesh', email }, at };
  const perform = (kind: Effect['kind'], target: Effect['target'], body: BranchBody | PullRequestBody) =>
    effects.perform(
      { ...origin, name: `revert-${kind}`, kind, key: keyOf(kind), target, body, isRepeat: false },
      signal,
    );
  await perform('branch', { repository, branch: head }, { expected: null, revert });
  const { ref } = await perform('pull-request', { repository, head, base }, { title, text });
  return { opened: { url: ref.url ?? '', number: Number(ref.id), isNew: true, warnings } };
}

export function formatRevert(
  change: Pick<Change, 'name' | 'title'>,
  about: Pick<RevertRequest, 'reason' | 'isReasonPublic' | 'link'> & {
    warnings: readonly string[];
    isPrivate: boolean;
  },
  redact: Redact,
): { readonly title: string; readonly text: string } {
  const background = about.isPrivate || about.isReasonPublic ? [about.reason, about.link ?? ''] : [];
  const title = defuse(redact(change.title).slice(0, MAX_TITLE_CHARS).toWellFormed(), 'plain');
  const text = joinBlocks([
    `This reverts ${change.name}. No tests were run. Check that this is right before you merge it.`,
    ...background.map((each) => truncateMarkdown(renderInline(each, redact), MAX_REASON_CHARS)),
    ...about.warnings.map((warning) => `**Warning:** ${warning}`),
  ]);
  // A squash turns both into a commit message.
  return { title: defuse(`Revert ${change.name}: ${title}`, 'commit'), text: defuse(text, 'commit') };
}

function listWarnings({ items, cut }: Listing<ChangedPath>, redact: Redact): readonly string[] {
  const [first, ...others] = items.filter(isMigration);
  if (first === undefined) return cut ? ['The change has too many files to check all of them for migrations.'] : [];
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return [
    `The change added the migration ${renderCode(first.path, redact)}${more}. A revert does not undo a migration that has run, so check the database before you merge.`,
  ];
}
