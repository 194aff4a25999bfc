/** Result of a general for one labelled case. */
export interface EvalCaseView {
  readonly id: string;
  readonly passed: boolean;
  /** Problems found in the answer. */
  readonly problems: readonly string[];
  readonly engine: 'model' | 'offline-rules';
  readonly promptTokens: number;
  readonly completionTokens: number;
  /** US dollars. */
  readonly costUsd: number;
}

/** Result of a general for all its cases. */
export interface EvalView {
  readonly general: string;
  /** The service that was asked in place of a model. */
  readonly endpoint?: string;
  readonly passed: number;
  /** Share of cases that must pass, 0–1. If any answer came from the rules, their pass mark applies. */
  readonly passMark: number;
  /** True if the general reached the pass mark. */
  readonly ok: boolean;
  readonly cases: readonly EvalCaseView[];
}
