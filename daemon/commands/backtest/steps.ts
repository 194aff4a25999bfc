import type { BacktestProblem, BacktestRequest, Spending } from '#protocols/api/backtest.ts';
import type { LocalReviewView, ReviewFinding, ReviewUsage } from '#protocols/api/review.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { ReviewerMode } from '#protocols/work/review-team.ts';
import type { ModelChoice } from '#roles/models/model-plan.ts';
import { digestTemplates } from '../../adapters/templates/templates.ts';
import type { Config } from '../../node/config/config.ts';
import { openCacheDirectory } from '../review/cache-directory.ts';
import { type ReviewOptions, reviewChange } from '../review/review.ts';
import type { VisibleChange } from './exclusions.ts';
import type { Change } from './history/history.ts';
import { type BugEvidence, type FailedJudgement, JUDGE_TEMPLATES, type Judgement, judgeFindings } from './judge.ts';
import { describeModels, findMainModel, selectModel } from './models.ts';
import { KeptJudgementSchema, type KeptReview, KeptReviewSchema, ResultStore } from './results.ts';
import { withSealedRepository } from './sealed-repository.ts';
import { combineUsage, estimateJudgement, estimateReview } from './spending.ts';

export interface FailedReview {
  readonly failure: BacktestProblem;
  /** No model reviewed any part of the commit, so the next one is likely to fail too. */
  readonly isUnanswered: boolean;
  readonly usage: ReviewUsage;
}

/** The reviewers that usually read a change, for the estimate. */
const READERS: Readonly<Record<ReviewerMode, number>> = { one: 1, all: 4 };

/** Marks the files of reviews with less context. A provider's limit is no setting, so only the user knows when it rises. */
export const LIMITED_PREFIX = 'limited-';

/** The two steps that cost money, with the settings of one backtest. Keeps their results, but no failures. */
export class Steps {
  readonly reviewers: ReviewerMode;
  readonly model: ModelChoice | undefined;
  readonly judgeModel: ModelChoice | undefined;
  readonly resultsDir: string | undefined;
  readonly #request: BacktestRequest;
  readonly #options: ReviewOptions;
  readonly #judgeConfig: Config;
  readonly #reviews: ResultStore<KeptReview>;
  readonly #limitedReviews: ResultStore<KeptReview>;
  readonly #judgements: ResultStore<Judgement>;
  readonly #repository: string;
  readonly #usages: ReviewUsage[] = [];
  #hasLostResults = false;

  constructor(repository: string, request: BacktestRequest, options: ReviewOptions) {
    const { config, env } = options;
    const { generals, judge } = request;
    const { model, routes, routing, embeddings, effects, node } = config;
    this.#repository = repository;
    this.#request = request;
    this.#options = options;
    this.#judgeConfig = judge === undefined ? config : { ...config, model: selectModel(model, judge) };
    this.reviewers = request.reviewers ?? routing.reviewers ?? 'one';
    this.model = findMainModel(model);
    this.judgeModel = findMainModel(this.#judgeConfig.model);
    this.resultsDir = openCacheDirectory(env, 'backtest');
    const isForJudge = (file: string) => file.startsWith(JUDGE_TEMPLATES);
    const settings = {
      repository,
      generals,
      routes,
      routing: { ...routing, reviewers: this.reviewers },
      embeddings,
      offline: effects.offline,
      models: describeModels(model),
      prompts: digestTemplates(node.generalsDir, (file) => file.startsWith('generals/') && !isForJudge(file)),
    };
    this.#reviews = new ResultStore(this.resultsDir, KeptReviewSchema, settings);
    this.#limitedReviews = new ResultStore(this.resultsDir, KeptReviewSchema, settings, LIMITED_PREFIX);
    this.#judgements = new ResultStore(this.resultsDir, KeptJudgementSchema, {
      models: describeModels(this.#judgeConfig.model),
      prompts: digestTemplates(node.generalsDir, isForJudge),
    });
  }

  /** Whether the next run will have to pay for a result again. */
  get hasLostResults(): boolean {
    return this.#hasLostResults || this.resultsDir === undefined;
  }

  /** What this run has used, including failed and interrupted steps. */
  get spent(): ReviewUsage {
    return combineUsage(this.#usages);
  }

  estimateReview({ files }: VisibleChange): Spending {
    return estimateReview(files, this.#request.generals.length || READERS[this.reviewers], this.model);
  }

  estimateJudgement(evidence: BugEvidence): Spending {
    return estimateJudgement(evidence, this.judgeModel);
  }

  findReview({ commit }: Change, { paths }: VisibleChange): KeptReview | undefined {
    return this.#reviews.get([commit, paths]) ?? this.#limitedReviews.get([commit, paths]);
  }

  findJudgement(evidence: BugEvidence, findings: readonly ReviewFinding[]): Judgement | undefined {
    return this.#judgements.get([evidence, findings]);
  }

  /** @param name of the commit in the progress */
  async review(
    { base, commit }: Change,
    { paths, settingsText }: VisibleChange,
    name: string,
  ): Promise<KeptReview | FailedReview> {
    const { cwd, generals } = this.#request;
    const options = this.#label(name);
    const change = { repository: this.#repository, base, commit };
    const view = await withSealedRepository(change, { ...options, cwd }, ({ env, ...sealed }) => {
      const request = {
        ...sealed,
        settingsText,
        generals,
        reviewers: this.reviewers,
        post: false,
        requireModel: true,
      };
      return reviewChange(request, { ...options, env });
    }).finally(() => options.signal.throwIfAborted());
    const failed = findFailure(view);
    if (failed !== undefined) return failed;
    const { findings, notes, checkFailure, contextLimits, usage } = view;
    const review = { findings, notes, checkFailure, contextLimits, usage };
    const store = contextLimits === undefined ? this.#reviews : this.#limitedReviews;
    if (checkFailure === undefined && !store.set([commit, paths], review)) this.#hasLostResults = true;
    return review;
  }

  async judge(
    evidence: BugEvidence,
    findings: readonly ReviewFinding[],
    name: string,
  ): Promise<Judgement | FailedJudgement> {
    const result = await judgeFindings(evidence, findings, { ...this.#label(name), config: this.#judgeConfig });
    if ('verdict' in result && !this.#judgements.set([evidence, findings], result)) this.#hasLostResults = true;
    return result;
  }

  #label(name: string): ReviewOptions {
    return {
      ...this.#options,
      onProgress: (line) => this.#options.onProgress(`  ${name} ${line}`),
      onUsage: (usage) => this.#usages.push(usage),
    };
  }
}

/** An answer of the fixed rules in place of a model says nothing about that model. */
function findFailure({ state, generals, notes, usage }: LocalReviewView): FailedReview | undefined {
  const failed = generals.find(
    (each) => each.state !== 'passed' && (each.state !== 'reviewed' || !getAnswerer(each).judges),
  );
  if (failed === undefined && state === 'complete') return undefined;
  const { problem = failed?.summary ?? notes.join(' '), fix = 'Run the command again.' } = failed ?? {};
  const isUnanswered = state === 'not-done' || generals.every((each) => !getAnswerer(each).judges);
  return { failure: { problem, fix }, isUnanswered, usage };
}
