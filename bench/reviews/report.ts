import type { Coverage } from './coverage.ts';
import type { FirstRequests } from './first-request.ts';
import type { Spending } from './spending.ts';

export interface PullReport extends Coverage, Spending {
  readonly name: string;
  /** How many of `lines` are in the first prompt of the code reviewer. */
  readonly firstPromptLines: number;
  /** Changed files that do not count as source, each with the reason. */
  readonly excluded: readonly string[];
  /** How its event ended, or `open` if the time was over. */
  readonly outcome: string;
  readonly unansweredCalls: number;
  /** Name of each check → its conclusion. */
  readonly checks: Readonly<Record<string, string>>;
  /** The same calls, if the cache still has the earlier reviews of the repository. Absent for its first one. */
  readonly warm?: Spending;
  /** The review of a small push right after this one. Absent with a model server. */
  readonly push?: Spending;
}

export interface ReviewsReport {
  readonly case: 'reviews';
  readonly origins: readonly string[];
  readonly contextTokens: number | undefined;
  /** Whether the scripted model reports a defect, which reviewers then check. */
  readonly findsDefect: boolean;
  readonly pulls: readonly PullReport[];
  /** Its `review` and `improve` together, in the order of `pulls`. */
  readonly prAgent?: { readonly version: string; readonly pulls: readonly Spending[] };
  readonly firstRequests?: FirstRequests;
  /** Any of them fails the run. */
  readonly failures: readonly string[];
}
