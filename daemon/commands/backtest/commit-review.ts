import type { BacktestBug, BacktestCommit, BacktestProblem, Spending } from '#protocols/api/backtest.ts';
import { hasCode } from '#protocols/errors.ts';
import { BugJudgement } from './bug-judgement.ts';
import type { KeptReview } from './results.ts';
import type { SelectedBug, SelectedCommit } from './select-commits.ts';
import { sumSpending } from './spending.ts';
import type { FailedReview, Steps } from './steps.ts';
import { isSeriousFinding } from './totals.ts';

/** The review of one commit, and the judgements of its bugs. It starts with what earlier runs have kept. */
export class CommitReview {
  readonly name: string;
  readonly #commit: SelectedCommit;
  readonly #steps: Steps;
  readonly #judgements = new Map<SelectedBug, BugJudgement>();
  #review: KeptReview | undefined;
  #failedReview: FailedReview | undefined;
  #failure: BacktestProblem | undefined;

  constructor(commit: SelectedCommit, steps: Steps) {
    this.name = commit.change.commit.slice(0, 10);
    this.#commit = commit;
    this.#steps = steps;
    this.#failure = commit.failure;
    this.#review = commit.visible && steps.findReview(commit.change, commit.visible);
    for (const bug of commit.bugs)
      if (bug.evidence) this.#judgements.set(bug, new BugJudgement(bug.evidence, this.#review?.findings, steps));
  }

  /** Whether the commit was blamed wrongly for all its bugs, and so needs no review. */
  get isUnrelated(): boolean {
    return this.#judgements.size > 0 && this.#judgements.values().every(({ isUnrelated }) => isUnrelated);
  }

  get isReviewed(): boolean {
    return this.#review !== undefined;
  }

  /** The expected cost of what is left; no tokens if nothing is. */
  get estimate(): Spending {
    const { visible } = this.#commit;
    const review = visible && !this.#review && !this.isUnrelated ? [this.#steps.estimateReview(visible)] : [];
    return sumSpending([
      ...review,
      ...this.#judgements.values().flatMap((each) => each.estimate(this.#review?.findings)),
    ]);
  }

  /**
   * Does what is left. Returns the failure of a model, if any.
   * @throws the reason of the signal, or a MeshError that every commit would have
   */
  async run(): Promise<BacktestProblem | undefined> {
    const { change, visible } = this.#commit;
    const failure = await this.#judge();
    if (failure || visible === undefined || this.isReviewed || this.isUnrelated) return failure;
    const result = await this.#steps.review(change, visible, this.name).catch((error: unknown) => {
      if (!hasCode(error, 'git-failed')) throw error;
      this.#failure = { problem: error.message, fix: error.fix };
    });
    if (result === undefined) return undefined;
    if ('failure' in result) {
      this.#failedReview = result;
      return result.isUnanswered ? result.failure : undefined;
    }
    this.#review = result;
    return this.#judge();
  }

  toRow(): BacktestCommit {
    const { commit, base, subject, date, lines } = this.#commit.change;
    const { findings, notes, checkFailure, contextLimits, usage = this.#failedReview?.usage } = this.#review ?? {};
    const outcome = findings ? (findings.some(isSeriousFinding) ? 'blocked' : 'passed') : this.#unmeasured();
    const bugs = this.#commit.bugs.map((bug) => this.#toBug(bug));
    const failure = this.#failure ?? this.#failedReview?.failure;
    return {
      commit,
      base,
      subject,
      date,
      lines,
      outcome,
      bugs,
      findings,
      notes,
      checkFailure,
      contextLimits,
      usage,
      failure,
    };
  }

  #toBug(bug: SelectedBug): BacktestBug {
    const { commit, subject, kind, confidence, reason } = bug.fix;
    const link = { fix: { commit, subject, kind }, link: { confidence, reason } };
    if (bug.evidence === undefined) return { ...link, outcome: this.#commit.failure ? 'not-reviewed' : 'excluded' };
    return { ...link, outcome: this.#unmeasured(), ...this.#judgements.get(bug)?.toResult(this.#review?.findings) };
  }

  #unmeasured() {
    if (this.#failure || this.#failedReview || this.isUnrelated) return 'not-reviewed';
    return this.#commit.visible ? 'pending' : 'excluded';
  }

  async #judge(): Promise<BacktestProblem | undefined> {
    for (const judgement of this.#judgements.values()) {
      const failure = await judgement.advance(this.#review?.findings, this.name);
      if (failure) return failure;
    }
    return undefined;
  }
}
