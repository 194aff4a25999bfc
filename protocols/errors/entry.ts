import type { Source } from '../names.ts';

/** The meaning of a forge's error, independent of the forge. Roles test the category, never a forge-specific code. */
export type ErrorCategory =
  | 'unauthorized'
  | 'forbidden'
  /** Includes resources that the forge hides from these credentials. */
  | 'not-found'
  /** The commit is no longer part of its pull request. */
  | 'head-gone'
  /** The request itself is invalid. */
  | 'refused'
  | 'rate-limited'
  | 'unavailable'
  | 'invalid-response';

export interface ErrorEntry {
  /** Whether the same call can succeed later without intervention. */
  readonly retryable: boolean;
  /** HTTP status when the error is the response to a request (RFC 9457 problem). */
  readonly http: number;
  /** What happened. `{name}` is replaced by the fact of that name. */
  readonly text: string;
  /** What the reader can do about it. */
  readonly fix: string;
}

export interface ForgeErrorEntry extends ErrorEntry {
  readonly forge: Source;
  readonly category: ErrorCategory;
}
