import { nameChange } from '../../../../protocols/display/change-text.ts';
import type { ChangeVerdict, Suspect } from '../../../../protocols/work/change-verdict.ts';
import type { CodeChange, CodeRead } from '../../../../protocols/work/code-read.ts';
import type { ChangeClaim } from '../../workflow/change-claim.ts';
import { toPlainLine } from './plain-line.ts';
import { type SeenChanges, toRangeKey } from './seen-changes.ts';

/** What a task saw, and what it could have seen. */
export interface ChangeEvidence extends SeenChanges {
  readonly codeRead: readonly CodeRead[];
  /** Why the task could not read the alert's code. */
  readonly codeProblem?: string;
}

const MAX_EVIDENCE_CHARS = 400;
const MAX_PATH_CHARS = 200;
const MIN_SHA_DIGITS = 7;

/** Decides what a diagnosis says about changes: the model's claim, as far as the task's own reads support it. */
export function judgeClaim(claim: ChangeClaim, seen: ChangeEvidence): ChangeVerdict {
  const evidence = toSentence(claim.reason);
  if (claim.cause === 'code') return judgeSuspect(claim, seen);
  if (claim.cause === 'configuration') return { verdict: 'configuration', evidence };
  const problem = findBlindSpot(seen);
  if (claim.cause === 'rollout') return { verdict: 'rollout', evidence, problem };
  if (claim.cause === 'unknown' || problem !== undefined) return { verdict: 'unexamined', evidence, problem };
  return { verdict: 'none', evidence, problem: describeCoverage(seen) };
}

/** Returns why the task could not look, which must never read as "no change". */
function findBlindSpot(seen: ChangeEvidence): string | undefined {
  if (seen.deployedRanges.length > 0) return undefined;
  if (seen.codeProblem !== undefined) return seen.codeProblem;
  if (seen.hasFailedComparison) return 'The request for the deployed pull requests failed.';
  return seen.hasRollouts ? undefined : 'No rollout was read.';
}

function describeCoverage(seen: ChangeEvidence): string | undefined {
  const ranges = listDeployedRanges(seen);
  if (ranges.length === 0) return 'Rollouts were read, but no commits were compared.';
  return ranges.some(({ isPartial }) => isPartial) ? 'Only some of the deployed changes were listed.' : undefined;
}

function listDeployedRanges({ codeRead, deployedRanges }: ChangeEvidence): readonly CodeRead[] {
  return codeRead.filter((read) => read.kind === 'changes' && deployedRanges.includes(toRangeKey(read)));
}

function judgeSuspect(claim: ChangeClaim, seen: ChangeEvidence): ChangeVerdict {
  const named = nameClaimed(claim);
  const reject = (why: string): ChangeVerdict => ({ verdict: 'unconfirmed', problem: `The model blamed ${why}.` });
  if (named === undefined) return reject('code, but named no pull request or commit');
  const matches = listDeployedRanges(seen)
    .filter(({ repository }) => isSameRepository(repository, claim.repository))
    .flatMap(({ repository, changes = [] }) => changes.map((change) => ({ repository, change })))
    .filter(({ change }) => isClaimed(change, claim));
  if (matches.length === 0) return reject(`${named}, which was not seen between two deployed commits`);
  const path = claim.path?.replace(/^\.?\//, '').replace(/:\d+(?:-\d+)?$/, '');
  if (!path) return reject(`${named}, but named no file`);
  const file = `\`${toPlainLine(path, MAX_PATH_CHARS).replaceAll('`', '')}\``;
  const reads = seen.codeRead.filter(({ kind, paths }) => (kind === 'diff' || kind === 'file') && paths.includes(path));
  const touching = matches.filter(({ change }) => change.paths.includes(path) || reads.some(isDiffOf(change)));
  // After a rollback and a second rollout, a change is in both.
  const match = touching.find(({ change }) => !change.isUndone) ?? touching[0];
  if (match === undefined) return reject(`${named}, which was not seen to change ${file}`);
  if (!reads.some(({ repository }) => repository === match.repository))
    return reject(`${named} without reading ${file}`);
  const suspect = toSuspect(match, path, claim);
  const evidence = toSentence(claim.reason);
  if (evidence === undefined) return reject(`${named}, but gave no evidence`);
  // Its author is not to blame if somebody removed the change.
  if (match.change.isUndone) return { verdict: 'rollout', evidence, problem: `It undid ${nameChange(suspect)}.` };
  return { verdict: 'suspect', suspect, evidence };
}

function nameClaimed({ pullRequest, commit = '' }: ChangeClaim): string | undefined {
  if (pullRequest !== undefined) return `pull request ${pullRequest}`;
  return /^[0-9a-f]+$/.test(commit) && commit.length >= MIN_SHA_DIGITS
    ? `commit ${commit.slice(0, MIN_SHA_DIGITS)}`
    : undefined;
}

/** Models often omit the repository, or its host. */
function isSameRepository(repository: string, claimed: string | undefined): boolean {
  return !claimed || `/${repository.toLowerCase()}`.endsWith(`/${claimed.toLowerCase()}`);
}

function isClaimed({ pull, head }: CodeChange, { pullRequest, commit = '' }: ChangeClaim): boolean {
  return pullRequest === undefined ? head.startsWith(commit) : pull?.number === pullRequest;
}

/** A change lists only its first files, but its own diff may show another. */
function isDiffOf({ base, head }: CodeChange): (read: CodeRead) => boolean {
  return ({ kind, from, to }) => kind === 'diff' && from === base && to === head;
}

function toSuspect(
  { repository, change }: { readonly repository: string; readonly change: CodeChange },
  path: string,
  { line, endLine }: ChangeClaim,
): Suspect {
  return {
    repository,
    number: change.pull?.number,
    sha: change.head,
    title: toPlainLine(change.title),
    author: toPlainLine(change.author),
    url: change.pull?.url,
    path,
    line,
    endLine: line !== undefined && endLine !== undefined && endLine > line ? endLine : undefined,
  };
}

function toSentence(text: string): string | undefined {
  const line = toPlainLine(text, MAX_EVIDENCE_CHARS);
  if (line === '') return undefined;
  return /[.!?…。]$/.test(line) ? line : `${line}.`;
}
