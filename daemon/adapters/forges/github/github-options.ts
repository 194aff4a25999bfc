import type { Config } from '../../../node/config/config.ts';

/** The section `github` of the configuration, and options without a configuration key. */
export interface GitHubOptions extends Partial<Config['github']> {
  /** Timeout of one attempt. Milliseconds, default 30 000. */
  readonly timeoutMs?: number;
  /** Base delay of the retry backoff. Milliseconds, default 1 000. */
  readonly retryBaseMs?: number;
}
