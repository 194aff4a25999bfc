import type { Clones } from '#roles/ports/forge/clones.ts';
import type { Diffs } from '#roles/ports/forge/diffs.ts';
import type { GitAuth } from '#roles/ports/forge/platform.ts';
import type { ClonedTrees } from '#roles/ports/forge/trees.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

export interface PlatformParts {
  readonly runtime: Pick<Runtime, 'monotonic' | 'log'>;
  /** The mindmesh version, for the user agent. */
  readonly version: string;
  /** Registers a token as a secret of this node, so that it is masked. Returns the token. */
  readonly learnSecret: (secret: string) => string;
  /** Creates the git reader for diffs that the API omits. */
  readonly createDiffs: (siteUrl: string, git: GitAuth) => Diffs;
  /** Creates the clones in which commits are built. Absent if this process does not write branches. */
  readonly createClones?: (siteUrl: string, git: GitAuth) => Clones;
  /** Without them, the API lists all paths and modes. */
  readonly trees?: ClonedTrees;
}
