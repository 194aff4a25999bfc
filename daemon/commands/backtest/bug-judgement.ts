import type { BacktestBug, BacktestProblem, Spending } from '#protocols/api/backtest.ts';
import type { ReviewFinding } from '#protocols/api/review.ts';
import type { BugEvidence, FailedJudgement, Judgement } from './judge.ts';
import { combineUsage } from './spending.ts';
import type { Steps } from './steps.ts';

type Findings = readonly ReviewFinding[];

/**
 * The judge's two answers about a bug: whether the commit introduced it, and after the review, which finding names it.
 * The first answer stands, so that the findings cannot influence which bugs count.
 */
export class BugJudgement {
  readonly #evidence: BugEvidence;
  readonly #steps: Steps;
  #link: Judgement | undefined;
  #match: Judgement | undefined;
  #failed: FailedJudgement | undefined;

  /** @param findings of a review that an earlier run has saved */
  constructor(evidence: BugEvidence, findings: Findings | undefined, steps: Steps) {
    this.#evidence = evidence;
    this.#steps = steps;
    this.#link = steps.findJudgement(evidence, []);
    this.#match = findings?.length ? steps.findJudgement(evidence, findings) : undefined;
  }

  get isUnrelated(): boolean {
    return this.#link?.verdict === 'unrelated';
  }

  /** The expected costs of the missing answers. */
  estimate(findings: Findings | undefined): Spending[] {
    const missing = [this.#link === undefined, this.#needsMatch(findings)].filter(Boolean);
    return missing.map(() => this.#steps.estimateJudgement(this.#evidence));
  }

  /** Asks what can be answered now. Returns the failure of the model, if any. */
  async advance(findings: Findings | undefined, name: string): Promise<BacktestProblem | undefined> {
    this.#link ??= await this.#ask([], name);
    if (this.#link && findings && this.#needsMatch(findings)) this.#match = await this.#ask(findings, name);
    return this.#failed?.failure;
  }

  /** Returns undefined while the result depends on the review. */
  toResult(findings: Findings | undefined): Omit<BacktestBug, 'fix' | 'link'> | undefined {
    if (this.#failed) return { outcome: 'not-judged', ...this.#failed };
    if (this.#link === undefined || this.#needsMatch(findings)) return findings && { outcome: 'not-judged' };
    const { reason, isDiffTruncated, finding } = this.#match ?? this.#link;
    const remark = findings?.find(({ id }) => id === finding);
    const usage = combineUsage([this.#link, this.#match].flatMap((each) => each?.usage ?? []));
    return { outcome: remark ? 'caught' : this.#link.verdict, reason, isDiffTruncated, remark, usage };
  }

  #needsMatch(findings: Findings | undefined): boolean {
    return !this.isUnrelated && this.#match === undefined && findings?.length !== 0;
  }

  async #ask(findings: Findings, name: string): Promise<Judgement | undefined> {
    const saved = this.#steps.findJudgement(this.#evidence, findings);
    const result = saved ?? (await this.#steps.judge(this.#evidence, findings, name));
    if ('verdict' in result) return result;
    this.#failed = result;
    return undefined;
  }
}
