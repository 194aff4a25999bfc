import type { BacktestBug, BacktestCommit, BacktestProblem, Spending } from '../../../protocols/api/backtest.ts';
import { hasCode } from '../../../protocols/errors.ts';
import type { FailedJudgement, Judgement } from './judge.ts';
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
  readonly #judgements = new Map<SelectedBug, Judgement | FailedJudgement | undefined>();
  #review: KeptReview | undefined;
  #failedReview: FailedReview | undefined;
  #failure: BacktestProblem | undefined;

  constructor(commit: SelectedCommit, steps: Steps) {
    this.name = commit.change.commit.slice(0, 10);
    this.#commit = commit;
    this.#steps = steps;
    this.#failure = commit.failure;
    this.#review = commit.visible && steps.findReview(commit.change, commit.visible);
    this.#loadJudgements();
  }

  get isReviewed(): boolean {
    return this.#review !== undefined;
  }

  /** The expected cost of what is left; no tokens if nothing is. */
  get estimate(): Spending {
    const { visible, bugs } = this.#commit;
    const judgements = bugs.flatMap((bug) =>
      bug.evidence && !this.#judgements.get(bug) ? [this.#steps.estimateJudgement(bug.evidence)] : [],
    );
    return sumSpending([...(visible && !this.#review ? [this.#steps.estimateReview(visible)] : []), ...judgements]);
  }

  /**
   * Does what is left. Returns the failure of a model, if any.
   * @throws the reason of the signal, or a MeshError that every commit would have
   */
  async run(): Promise<BacktestProblem | undefined> {
    const { change, visible, bugs } = this.#commit;
    if (visible === undefined) return undefined;
    if (this.#review === undefined) {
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
      this.#loadJudgements();
    }
    for (const bug of bugs) {
      if (bug.evidence === undefined || this.#judgements.get(bug)) continue;
      const result = await this.#steps.judge(bug.evidence, this.#review.findings, this.name);
      this.#judgements.set(bug, result);
      if ('failure' in result) return result.failure;
    }
    return undefined;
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
    if (this.#review === undefined) return { ...link, outcome: this.#unmeasured() };
    const judgement = this.#judgements.get(bug);
    if (judgement === undefined || 'failure' in judgement) return { ...link, outcome: 'not-judged', ...judgement };
    const remark = this.#review.findings.find(({ id }) => id === judgement.finding);
    const { verdict, isDiffTruncated, usage } = judgement;
    return { ...link, outcome: verdict, reason: judgement.reason, isDiffTruncated, remark, usage };
  }

  #unmeasured() {
    if (this.#failure ?? this.#failedReview) return 'not-reviewed';
    return this.#commit.visible ? 'pending' : 'excluded';
  }

  #loadJudgements(): void {
    const { findings } = this.#review ?? {};
    for (const bug of this.#commit.bugs)
      this.#judgements.set(bug, bug.evidence && findings && this.#steps.findJudgement(bug.evidence, findings));
  }
}
