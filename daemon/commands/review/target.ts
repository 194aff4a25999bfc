import type { ReviewedChange } from '#protocols/api/review.ts';
import type { ReviewLayer } from '#protocols/repositories/review-defaults.ts';
import type { EffectAdapters } from '#roles/ports/effects.ts';
import type { Forge, ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { ReviewThreads } from '#roles/ports/forge/review-threads.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { LocalCheckout } from '../../adapters/git/origin/checkout-origin.ts';
import type { GitCredentialProvider, PrivateAccess } from '../../adapters/git/origin/forge-origin.ts';
import type { GitDirectories } from '../../adapters/git/reader/git-directories.ts';
import type { Config } from '../../node/config/config.ts';
import type { Acceptance } from './acceptances.ts';

/** A change to review, in the form that generals expect: a pull request on a forge. */
export interface ReviewTarget {
  readonly change: Omit<ReviewedChange, 'files' | 'additions' | 'deletions'>;
  readonly pull: ForgePullRequest;
  readonly forge: Forge;
  /** Where git finds its commits. */
  readonly directories: GitDirectories;
  readonly source: WorkspaceSource;
  /** Exclusions from other places than the base branch. They apply too, whatever the base branch says. */
  readonly exclusions: readonly ReviewLayer[];
  /** Set if the change cannot be determined. Nothing is reviewed then, and a note says why. */
  readonly isUnknown?: boolean;
  /** The files of a fork that maintainers have accepted in comments. */
  readonly accepted?: readonly Acceptance[];
  /** Set if the review is to be published. */
  readonly destination?: ReviewDestination;
  /** Notes that are also shown before the first model call, because the user may want to start again. */
  readonly warnings?: readonly string[];
  readonly notes: readonly string[];
}

/** Where a workspace gets the commits of a change. */
interface WorkspaceSource {
  /** The git server of the repository and its submodules. Default: the configured GitHub. */
  readonly siteUrl?: string;
  readonly credentials?: GitCredentialProvider;
  readonly privateAccess?: PrivateAccess;
  /** Set for a local change, whose commits no server has. */
  readonly checkout?: Required<LocalCheckout>;
}

export interface ReviewDestination {
  /** Uncached, so it shows the current state of the pull request. */
  readonly forge: Forge;
  readonly threads: ReviewThreads;
  readonly adapters: EffectAdapters;
}

export interface TargetParts {
  readonly config: Config;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** An empty directory that is removed after the review. */
  readonly dir: string;
  readonly runtime: Runtime;
  readonly redact: Redact;
  readonly learnSecret: (secret: string) => string;
  readonly signal: AbortSignal;
}
