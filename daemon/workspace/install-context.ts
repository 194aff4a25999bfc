import type { InstalledPackages } from './sandbox.ts';

/** Result of one package manager. */
export interface InstallResult extends InstalledPackages {
  /** Required packages that could not be installed. */
  readonly lacking?: readonly string[];
  /** The reason, shown above the output of the tests. */
  readonly problem?: string;
}

export interface InstallContext {
  /** Folder of the workspace. Packages stay there until the workspace is closed. */
  readonly dir: string;
  /** Folder shared by all workspaces. Nothing that a repository or an agent wrote may be put there. */
  readonly shared: string;
  /** Folders of programs, separated by colons. */
  readonly path: string;
  readonly signal: AbortSignal;
}
