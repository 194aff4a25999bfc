import { tmpdir } from 'node:os';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import type { BacktestProblem, BacktestRequest, BacktestSample } from '#protocols/api/backtest.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { isPathReadable } from '#roles/text/patterns/selection.ts';
import { Checkout } from '../review/checkout/checkout.ts';
import { findOrigin } from '../review/checkout/checkout-target.ts';
import type { ReviewOptions } from '../review/review.ts';
import { withTemporaryDirectory } from '../review/temporary-directory.ts';
import { Exclusions, isFileReadable, type VisibleChange } from './exclusions.ts';
import type { Change, Fix, History, HistoryProgress } from './history/history.ts';
import { extendSample } from './history/sample.ts';
import { searchHistory } from './history/search-history.ts';
import { SKIP_REASONS } from './history/skip-reasons.ts';
import type { BugEvidence } from './judge.ts';

export interface Selection {
  readonly repository: string;
  readonly head: string;
  /** The commits with bugs: the requested number, then those that may replace wrongly blamed ones. */
  readonly candidates: readonly SelectedCommit[];
  readonly others: readonly SelectedCommit[];
  /** @param drawn the number of candidates that were used */
  readonly describeSample: (drawn: number) => BacktestSample;
  readonly notes: readonly string[];
}

/** With neither `visible` nor `failure`, the settings exclude the commit or all of its bugs. */
export interface SelectedCommit {
  readonly change: Change;
  readonly visible?: VisibleChange;
  readonly failure?: BacktestProblem;
  readonly bugs: readonly SelectedBug[];
}

export interface SelectedBug {
  readonly fix: Fix;
  /** Absent if the bug is in excluded files. */
  readonly evidence?: BugEvidence;
}

/** About half of the links are wrong. The bound limits the cost of a judge that rejects them all. */
const CANDIDATES_PER_COMMIT = 4;
const PROGRESS_STEP = 50;
const UNSHALLOW =
  'Run `git fetch --unshallow`. In CI, set `fetch-depth: 0` (GitHub Actions) or `GIT_DEPTH: 0` (GitLab).';
const FULL_CLONE = 'Clone the repository without --filter.';
const SPEED_UP = 'Run `git gc`, or try again when the machine is less busy.';
const NAME_FIXES = 'Name the commits that fixed bugs: `mindmesh backtest COMMIT...`.';

/**
 * Chooses the commits of a backtest, and loads what models may see of them.
 * @throws MeshError `usage` if there is no bug to test with, `exclusions-unknown`, `git-failed`
 */
export function selectCommits(
  { cwd, fixes, culprits, others }: Pick<BacktestRequest, 'cwd' | 'fixes' | 'culprits' | 'others'>,
  { config, env, signal, onProgress }: ReviewOptions,
): Promise<Selection> {
  return withTemporaryDirectory(tmpdir(), async (dir) => {
    const checkout = await Checkout.open({ cwd, env, dir, signal }).catch((error: unknown) => {
      if (!hasCode(error, 'usage')) throw error;
      throw new MeshError('usage', { problem: error.message }, { fix: 'Run the command in a git checkout.' });
    });
    const isNamed = fixes.length > 0;
    onProgress(`Searching the history for the commits that introduced ${isNamed ? 'these' : 'fixed'} bugs`);
    const onExamined = ({ done, total }: HistoryProgress) =>
      done % PROGRESS_STEP === 0 && onProgress(`Examined ${done} of ${total} fixes`);
    const history = await searchHistory(checkout, { culprits, others, fixes, signal, onProgress: onExamined });
    if (history.outcome !== 'found' || history.tip === undefined) throw explainNoBugs(history, isNamed);
    const { repository } = await findOrigin(checkout);
    const exclusions = await Exclusions.load(checkout, history.tip, config.reviews.paths ?? [], signal);
    const drawn = isNamed ? history : extendSample(history, culprits * CANDIDATES_PER_COMMIT);
    const commits: SelectedCommit[] = [];
    for (const { fixes: chosen, ...change } of [
      ...drawn.culprits,
      ...history.others.map((each) => ({ ...each, fixes: [] })),
    ]) {
      try {
        commits.push(await loadCommit(repository, change, chosen, exclusions));
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof MeshError)) throw error;
        commits.push({
          change,
          failure: { problem: error.message, fix: error.fix },
          bugs: chosen.map((fix) => ({ fix })),
        });
      }
    }
    return {
      repository,
      head: history.tip,
      candidates: commits.filter(({ bugs }) => bugs.length > 0),
      others: commits.filter(({ bugs }) => bugs.length === 0),
      describeSample: (count) => countFixes(extendSample(history, count)),
      notes: listNotes(history, isNamed),
    };
  });
}

function countFixes({ examinedFixes, olderFixes, culprits, skipped, groups }: History): BacktestSample {
  return {
    examined: examinedFixes,
    selected: sumBy(culprits, ({ fixes }) => fixes.length),
    skipped: [...Map.groupBy(skipped, ({ reason }) => reason)]
      .map(([reason, { length }]) => ({ reason, description: SKIP_REASONS[reason], fixes: length }))
      .sort((a, b) => b.fixes - a.fixes),
    notExamined: olderFixes,
    groups,
  };
}

function listNotes(history: History, isNamed: boolean): string[] {
  const { isShallow, isPartial, isTruncated, scannedCommits, timeouts } = history;
  return [
    ...(isShallow ? [`This clone is shallow, so older bugs are missing. ${UNSHALLOW}`] : []),
    ...(isPartial ? [`This clone is partial, so reviewers may miss files. ${FULL_CLONE}`] : []),
    ...(isTruncated ? [`Only the last ${plural(scannedCommits, 'commit')} were searched.`] : []),
    ...(timeouts > 0
      ? [`${plural(timeouts, 'git command')} timed out, so another run may choose other commits. ${SPEED_UP}`]
      : []),
    ...(isNamed ? listSkippedFixes(history).map((text) => `Skipped ${text}.`) : []),
  ];
}

async function loadCommit(
  repository: string,
  change: Change,
  fixes: readonly Fix[],
  exclusions: Exclusions,
): Promise<SelectedCommit> {
  const visible = await exclusions.apply(change);
  const bugs: SelectedBug[] = [];
  for (const fix of fixes) {
    const fixed = await exclusions.apply(fix);
    const paths = [...visible.paths, ...fixed.paths];
    const show = ({ message }: Change, { files }: VisibleChange) => ({
      message,
      files: files.filter((file) => isFileReadable(paths, file)),
    });
    const names = [fix.paths, await exclusions.locateBug(change, fix)];
    const evidence = { repository, change: show(change, visible), fix: show(fix, fixed), paths, blamed: names.flat() };
    const isSeen = (path: string) => isPathReadable(paths, path) && !visible.omitted.includes(path);
    const isHidden =
      [evidence.change, evidence.fix].some(({ files }) => files.length === 0) ||
      names.some((each) => each.length > 0 && !each.some(isSeen));
    bugs.push(isHidden ? { fix } : { fix, evidence });
  }
  const isExcluded = visible.files.length === 0 || (bugs.length > 0 && bugs.every(({ evidence }) => !evidence));
  return isExcluded ? { change, bugs } : { change, visible, bugs };
}

function listSkippedFixes({ skipped }: History): string[] {
  return skipped.map(({ commit, reason }) => `${commit.slice(0, 10)}, because ${SKIP_REASONS[reason]}`);
}

function explainNoBugs(history: History, isNamed: boolean): MeshError {
  const { outcome, scannedCommits, examinedFixes } = history;
  const explain = (problem: string, fix: string) =>
    new MeshError('usage', { problem: `nothing to backtest: ${problem}` }, { fix });
  if (outcome === 'empty')
    return explain('this repository has no commits', 'Run the command in a checkout with a history.');
  if (outcome === 'shallow')
    return explain('this clone is shallow, and has no fix with the commit that introduced its bug', UNSHALLOW);
  if (outcome === 'partial') return explain('this partial clone is missing the files of older commits', FULL_CLONE);
  if (isNamed)
    return explain(
      `skipped ${listSkippedFixes(history).join('; ')}`,
      'Name other fixes, or none to search the history.',
    );
  if (examinedFixes === 0)
    return explain(`no message of the last ${plural(scannedCommits, 'commit')} announces a bug fix`, NAME_FIXES);
  const reasons = countFixes(history).skipped.map(({ description, fixes }) => `${description} (${fixes})`);
  return explain(
    `${plural(examinedFixes, 'fix', 'fixes')} led to no commit that can be reviewed: ${reasons.join('; ')}`,
    NAME_FIXES,
  );
}
