import { nameChange } from '#protocols/display/change-text.ts';
import type { ChangeVerdict, Suspect } from '#protocols/work/change-verdict.ts';
import type { CodeChange, CodeRead, ShownLines } from '#protocols/work/code-read.ts';
import type { ChangeClaim } from '#roles/general/workflow/change-claim.ts';
import { type AlertEvidence, type Doubt, listDeliveryDoubts } from './delivery-doubts.ts';
import { findFate, listDeployedSpans, listSpansOf } from './deployed-changes.ts';
import { toPlainLine } from './plain-line.ts';
import { MIN_SHA_DIGITS } from './seen-changes.ts';

/** What a task saw, and what it could have seen. */
export interface ChangeEvidence extends AlertEvidence {
  /** Why the task could not read the alert's code. */
  readonly codeProblem?: string;
}

const MAX_EVIDENCE_CHARS = 400;
const MAX_PATH_CHARS = 200;

/** Decides what a diagnosis says about changes: the model's claim, as far as the task's own reads support it. */
export function judgeClaim(claim: ChangeClaim, seen: ChangeEvidence): ChangeVerdict {
  const evidence = toSentence(claim.reason);
  if (nameClaimed(claim) === undefined) {
    // The cluster can show a changed setting without any commit.
    if (claim.cause === 'configuration') return { verdict: 'configuration', evidence };
    // Without a repository, the model had no pull request to name.
    if (claim.cause === 'code' && seen.listed?.length === 0)
      return { verdict: 'unexamined', evidence, problem: seen.codeProblem };
  }
  if (claim.cause === 'code' || claim.cause === 'configuration') return judgeSuspect(claim, seen);
  const problem = findBlindSpot(seen);
  if (claim.cause === 'rollout') return { verdict: 'rollout', evidence, problem };
  if (claim.cause === 'unknown' || problem !== undefined) return { verdict: 'unexamined', evidence, problem };
  return { verdict: 'none', evidence, problem: describeCoverage(seen) };
}

/** Returns why the task did not look, which must never read as "no change". */
function findBlindSpot(seen: ChangeEvidence): string | undefined {
  const hasCompared = listDeployedSpans(seen).length > 0;
  const workloads = Object.values(seen.workloads);
  const hasSkipped = workloads
    .flat()
    .filter(({ isNewest }) => isNewest)
    .some((rollout) => (rollout.steps.length > 0 ? listSpansOf(rollout, seen).length === 0 : !hasCompared));
  if (hasCompared && !hasSkipped) return undefined;
  if (seen.codeProblem !== undefined && !hasCompared) return seen.codeProblem;
  if (seen.hasFailedComparison) return 'The request for the deployed pull requests failed.';
  if (hasSkipped) return 'The newest rollout that changed an image was read, but its commits were not compared.';
  return workloads.length > 0 ? undefined : 'No commits were compared, and no workload’s revisions were read.';
}

function describeCoverage(seen: ChangeEvidence): string | undefined {
  const spans = listDeployedSpans(seen);
  if (spans.length === 0) return 'Rollouts were read, but no commits were compared.';
  return spans.some(({ isPartial }) => isPartial) ? 'Only some of the deployed changes were listed.' : undefined;
}

function judgeSuspect(claim: ChangeClaim, seen: ChangeEvidence): ChangeVerdict {
  const named = nameClaimed(claim);
  if (named === undefined) return reject('code, but named no pull request or commit');
  const deployed = listDeployedSpans(seen)
    .filter(({ repository }) => isSameRepository(repository, claim.repository))
    .flatMap(({ repository, from, to, changes }) =>
      changes.map((change) => ({ repository, change, newCommit: change.isUndone ? from : to })),
    );
  const matches = deployed.filter(({ change }) => isClaimed(change, claim));
  if (matches.length === 0) return reject(`${named}, ${explainUnlisted(claim, seen)}`);
  const path = claim.path?.replace(/^\.?\//, '').replace(/:\d+(?:-\d+)?$/, '');
  if (!path) return reject(`${named}, but named no file`);
  const file = `\`${toPlainLine(path, MAX_PATH_CHARS).replaceAll('`', '')}\``;
  const reads = seen.codeRead.filter(({ kind, paths }) => (kind === 'diff' || kind === 'file') && paths.includes(path));
  const touchesFile = (change: CodeChange) => change.paths.includes(path) || reads.some(isDiffOf(change));
  const touching = matches.filter(({ change }) => touchesFile(change));
  // After a rollback and a second rollout, a change is in both.
  const match = touching.find(({ change }) => !change.isUndone) ?? touching[0];
  if (match === undefined) return reject(`${named}, which was not seen to change ${file}`);
  if (touching.some(({ repository }) => repository !== match.repository))
    return reject(`${named}, but did not say in which repository`);
  if (!reads.some(({ repository }) => repository === match.repository))
    return reject(`${named} without reading ${file}`);
  const commits = [match.change.head, ...touching.map(({ newCommit }) => newCommit)];
  // In a file that others changed too, only the suspect's own diff tells its lines from theirs.
  const isShared = deployed.some(
    ({ repository, change }) =>
      repository === match.repository && change.head !== match.change.head && touchesFile(change),
  );
  const ownDiffs = reads.filter(isDiffOf(match.change));
  const shown = (isShared ? ownDiffs : reads)
    .filter(({ repository, to }) => repository === match.repository && commits.includes(to))
    .flatMap(({ lines = [] }) => lines.filter((each) => each.path === path));
  const suspect = { ...toSuspect(match, path), ...selectLines(claim, shown) };
  const evidence = toSentence(claim.reason);
  if (evidence === undefined) return reject(`${named}, but gave no evidence`);
  const fate = findFate(match.change, seen) ?? (match.change.isUndone ? { at: undefined } : 'runs');
  if (fate === 'runs' || (fate.at !== undefined && seen.alertBeganAt < fate.at)) {
    const doubts = [
      ...listDeliveryDoubts({ ...match, path }, seen),
      checkLines({ ...claim, path }, ownDiffs, isShared),
    ];
    return weighDoubts({ ...suspect, ...(fate !== 'runs' && { isRolledBack: true }) }, evidence, doubts);
  }
  // The model knew that the change was removed, for which its author is not to blame.
  if (match.change.isUndone) return { verdict: 'rollout', evidence, problem: `It undid ${nameChange(suspect)}.` };
  return reject(`${nameChange(suspect)}, which was rolled back. The alert is not known to have begun before that`);
}

function reject(why: string): ChangeVerdict {
  return { verdict: 'unconfirmed', problem: `The model blamed ${why}.` };
}

function weighDoubts(suspect: Suspect, evidence: string, doubts: readonly Doubt[]): ChangeVerdict {
  const [objection] = doubts.flatMap((each) => each.objection ?? []);
  if (objection !== undefined) return reject(`${nameChange(suspect)}, ${toPlainLine(objection, MAX_EVIDENCE_CHARS)}`);
  const caveat = toPlainLine(doubts.flatMap((each) => each.caveat ?? []).join('; '), MAX_EVIDENCE_CHARS);
  return { verdict: 'suspect', suspect: { ...suspect, ...(caveat && { caveat }) }, evidence };
}

function checkLines({ path, line, endLine = 0 }: ChangeClaim, ownDiffs: readonly CodeRead[], isShared: boolean): Doubt {
  if (ownDiffs.length === 0)
    return isShared ? { objection: 'without reading its own diff of a file that others changed too' } : {};
  const changed = ownDiffs.flatMap((read) => read.changedLines ?? read.lines ?? []).filter((run) => run.path === path);
  if (line === undefined || changed.some(({ from, to }) => from <= Math.max(line, endLine) && line <= to)) return {};
  // The only change of a file can break a line that it does not touch.
  const doubt = `not seen to change line ${line}`;
  return isShared ? { objection: `which was ${doubt} of a file that others changed too` } : { caveat: doubt };
}

/** Neither reason means that the change was not deployed. */
function explainUnlisted(claim: ChangeClaim, { codeRead }: ChangeEvidence): string {
  const isListed = codeRead.some(
    ({ repository, changes = [] }) =>
      isSameRepository(repository, claim.repository) && changes.some((change) => isClaimed(change, claim)),
  );
  return isListed
    ? 'but the commits that it compared do not show whether that was deployed'
    : 'which is not among the changes that it listed';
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
): Suspect {
  return {
    repository,
    number: change.pull?.number,
    sha: change.head,
    title: toPlainLine(change.title),
    author: toPlainLine(change.author),
    url: change.pull?.url,
    path,
  };
}

/** Keeps the model's lines only if it was shown them. */
function selectLines(
  { line, endLine = 0 }: ChangeClaim,
  shown: readonly ShownLines[],
): Pick<Suspect, 'line' | 'endLine'> {
  if (line === undefined) return {};
  const last = Math.max(line, endLine);
  const isShown = (number: number) => shown.some(({ from, to }) => from <= number && number <= to);
  return isShown(line) && isShown(last) ? { line, endLine: last > line ? last : undefined } : {};
}

function toSentence(text: string): string | undefined {
  const line = toPlainLine(text, MAX_EVIDENCE_CHARS);
  if (line === '') return undefined;
  return /[.!?…。]$/.test(line) ? line : `${line}.`;
}
