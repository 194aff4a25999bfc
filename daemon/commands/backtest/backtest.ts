import { join } from 'node:path';
import { plural } from '#lib/plural.ts';
import type {
  BacktestCommit,
  BacktestProblem,
  BacktestRequest,
  BacktestTotals,
  BacktestView,
} from '#protocols/api/backtest.ts';
import { MeshError } from '#protocols/errors.ts';
import { type ModelChoice, modelIdOf } from '#roles/models/model-plan.ts';
import { createRedactor, redactTexts } from '#roles/text/secrets/redact.ts';
import { listModelIds } from '../../node/models/model-plan.ts';
import { collectSecrets } from '../../node/secrets.ts';
import type { ReviewOptions } from '../review/review.ts';
import { CommitReview } from './commit-review.ts';
import { findMainModel } from './models.ts';
import { runReviews } from './run-reviews.ts';
import { selectCommits } from './select-commits.ts';
import { deriveLimit, sumSpending } from './spending.ts';
import { LIMITED_PREFIX, Steps } from './steps.ts';
import { computeTotals } from './totals.ts';

export interface Backtest {
  /** The commits, what earlier runs have found, and the cost of the rest. */
  readonly plan: BacktestView;
  /** Spends money. If the signal aborts, returns what is finished. */
  run(): Promise<BacktestView>;
}

/** Below this many tokens, an ordinary commit and the code around it do not fit into one prompt. */
const SMALL_CONTEXT = 32_000;
const NOT_KEPT_NOTE =
  'Results cannot be saved, so another run pays for them again. Set XDG_CACHE_HOME to a writable directory.';

/**
 * Prepares reviews of the past commits that introduced bugs, and of some others. Calls no model.
 * @throws MeshError `usage`, `exclusions-unknown`, `git-failed`
 */
export async function planBacktest(request: BacktestRequest, options: ReviewOptions): Promise<Backtest> {
  const redact = createRedactor(collectSecrets(options.config));
  const { repository, head, describeSample, notes, ...selection } = await selectCommits(request, options);
  const steps = new Steps(repository, request, options);
  const candidates = selection.candidates.map((commit) => new CommitReview(commit, steps));
  const others = selection.others.map((commit) => new CommitReview(commit, steps));
  const listReviews = () => [...drawRelated(candidates, request.culprits), ...others];
  const estimate = sumSpending(listReviews().map((review) => review.estimate));
  const { limit = deriveLimit(estimate) } = request;
  const { reviewers, model, judgeModel, resultsDir } = steps;
  if (model !== undefined && judgeModel === undefined) {
    const fix = `Set --judge to one of: ${listModelIds(options.config.model).join(', ')}.`;
    throw new MeshError('usage', { problem: `no configured provider has the model ${request.judge}` }, { fix });
  }
  const unpriced = [model, judgeModel].find((each) => each?.isUnpriced);
  if (limit.usd !== undefined && request.limit && unpriced) {
    const problem = `--max-cost cannot be enforced, because the price of ${unpriced.model} is unknown`;
    throw new MeshError('usage', { problem }, { fix: 'Use --max-tokens, or set the price in model.catalog.' });
  }
  const toView = (result?: { readonly stop?: BacktestProblem }): BacktestView => {
    const commits = listReviews().map((review) => review.toRow());
    const totals = computeTotals(commits);
    const failure = result && (result.stop ?? findFailure(commits) ?? explainNoResult(totals, request));
    return {
      state: result ? (failure ? 'incomplete' : 'complete') : 'planned',
      failure,
      repository,
      head,
      reviewers,
      model: model && modelIdOf(model),
      judge: judgeModel && modelIdOf(judgeModel),
      commits: redactTexts(commits, redact) as typeof commits,
      sample: describeSample(commits.length - others.length),
      totals,
      estimate,
      limit,
      spent: steps.spent,
      resultsDir,
      notes: [
        ...notes,
        ...listContextNotes(commits, model).map((note) => redact(note)),
        ...(totals.contextLimited > 0 && resultsDir !== undefined ? [describeRepeat(resultsDir)] : []),
        ...(steps.hasLostResults ? [NOT_KEPT_NOTE] : []),
      ],
    };
  };
  return { plan: toView(), run: async () => toView({ stop: await runReviews(listReviews, limit, steps, options) }) };
}

/** Takes the first candidates, and one more for each that the judge found unrelated. */
function drawRelated(candidates: readonly CommitReview[], count: number): readonly CommitReview[] {
  const last = candidates.filter(({ isUnrelated }) => !isUnrelated)[count - 1];
  return last === undefined ? candidates : candidates.slice(0, candidates.indexOf(last) + 1);
}

export function hasModel({ model }: ReviewOptions['config']): boolean {
  return findMainModel(model) !== undefined;
}

/** @throws MeshError `usage` */
export function requireModel(config: ReviewOptions['config']): void {
  if (hasModel(config)) return;
  const fix =
    'Set OPENAI_API_KEY, or AI_MODEL_PROVIDER=anthropic and ANTHROPIC_API_KEY. To list the commits without a model, add --dry-run.';
  throw new MeshError('usage', { problem: 'a backtest measures a model, but none is configured' }, { fix });
}

function findFailure(commits: readonly BacktestCommit[]): BacktestProblem | undefined {
  const failed = commits.flatMap((commit) => [commit, ...commit.bugs]).find(({ failure }) => failure);
  const problem = commits.find(({ checkFailure }) => checkFailure)?.checkFailure;
  if (failed !== undefined || problem === undefined) return failed?.failure;
  return {
    problem: `the check of findings failed: ${problem}`,
    fix: 'Run the command again to repeat the unchecked reviews, or choose a stronger model with --model.',
  };
}

function explainNoResult(
  { caught, unrelated, excluded }: BacktestTotals,
  { fixes }: BacktestRequest,
): BacktestProblem | undefined {
  if (caught !== undefined) return undefined;
  const causes = [
    ...(unrelated > 0 ? [`the judge found ${plural(unrelated, 'fix', 'fixes')} unrelated to the blamed commit`] : []),
    ...(excluded > 0
      ? [
          `${plural(excluded, 'bug is', 'bugs are')} in files that reviews.paths excludes, today or in the reviewed commit`,
        ]
      : []),
  ];
  const next =
    fixes.length > 0
      ? 'Name other fixes, or none to search the history.'
      : 'Raise --limit, or name the commits that fixed bugs: `mindmesh backtest COMMIT...`.';
  return { problem: causes.join(', and '), fix: unrelated > 0 ? `Add -o wide for the judge’s reasons. ${next}` : next };
}

function describeRepeat(resultsDir: string): string {
  const files = join(resultsDir, `${LIMITED_PREFIX}*`);
  return `Reviews with less context are saved and reused. To repeat them after you raise a limit at the provider, delete ${files}`;
}

function listContextNotes(commits: readonly BacktestCommit[], model: ModelChoice | undefined): string[] {
  const notes = new Set(commits.flatMap(({ contextLimits = [] }) => contextLimits));
  if (notes.size > 0 || model?.context === undefined || model.context >= SMALL_CONTEXT) return [...notes];
  return [
    `${modelIdOf(model)} has a context window of only ${model.context} tokens, so reviews may be split into batches and see less code. Choose a model with a larger window, or correct AI_CONTEXT_TOKENS.`,
  ];
}
