import type { RepositorySettings } from '#protocols/repositories/repository-settings.ts';
import type { ChangedFile, Listing } from '../forge/forge.ts';
import type { GrepQuery, GrepResult } from './git-reader.ts';
import type { IndexedFile } from './retrieval.ts';

/** Provides copies of repositories, each at one commit and for one task. Nothing in them is trusted. */
export interface Workspaces {
  /**
   * Clones the repository, or reuses the directory of an earlier call with the same `key`.
   * @throws MeshError `git-failed`, `workspace-full`
   */
  open(spec: WorkspaceSpec, signal: AbortSignal): Promise<Workspace>;
}

/** What a repository's settings on its default branch ask for, for `Workspace.run` and `install`. */
type TestEnvironment = Partial<Pick<RepositorySettings, 'image' | 'services' | 'setup'>>;

export interface WorkspaceSpec extends TestEnvironment {
  /** Identifies the work: an effect key. */
  readonly key: string;
  readonly repository: string;
  /** Base branch. */
  readonly base: string;
  /** Commit of the base branch to start from. Default: the newest. */
  readonly baseSha?: string;
  /**
   * The branch that `base` is proposed for, and its commit. Only installations of this commit are then cached, for all
   * changes to that branch.
   */
  readonly target?: { readonly ref: string; readonly sha: string };
  /** Decides which files commands do not see. Installations see only the manifests and lock files among them. */
  readonly exclusions?: Exclusions;
  /** Default: a model may read every file that is not hidden, and all key files are masked. */
  readonly access?: ModelAccess;
  /** Login of the person who approved the work. Only the private submodules that they may read are fetched. */
  readonly approver?: string;
  /** Path of the only file whose tests will run. Only their packages are installed. */
  readonly focus?: string;
  /** Called when a step starts that takes time, with a phrase such as `installing the packages for Go`. */
  onProgress?(text: string): void;
}

export interface Exclusions {
  /** Changes with the settings. Workspaces and installations with another one are not reused. */
  readonly id: string;
  /** Returns the paths of the files to hide. */
  selectHidden(tree: FileTree): Promise<readonly string[]>;
}

/** What a model may see of the files that are not hidden. */
export interface ModelAccess {
  isReadable(path: string): boolean;
  /** Whether keys in the file are masked. */
  mayMask(path: string): boolean;
}

/** The files of a commit. */
export interface FileTree {
  readonly paths: readonly string[];
  /** Returns texts by path, without those that exceed a limit. */
  read(paths: readonly string[]): Promise<ReadonlyMap<string, string>>;
}

export interface Workspace {
  /** Commit of the base branch that the work started from. */
  readonly baseSha: string;
  /** Returns the existing files that a commit would contain, with `/` as the separator. */
  files(): Promise<readonly string[]>;
  /** Returns the files of the base commit, for an index. Does not include later changes. */
  baseFiles(): Promise<readonly BaseFile[]>;
  /**
   * Returns why text cannot be committed at a path without damage, in words that follow the path, such as `is not UTF-8
   * text`. Depends only on the base commit.
   */
  findWriteObstacle(path: string): Promise<string | undefined>;
  /** @throws MeshError `path-outside` for `..`, absolute paths, `.git` and links, `workspace-full` */
  write(path: string, text: string): Promise<void>;
  /** Does nothing if the file does not exist. @throws MeshError `path-outside` */
  remove(path: string): Promise<void>;
  /** Restores the working tree to the base commit and discards all changes, whoever made them. */
  reset(): Promise<void>;
  /**
   * Runs a command on a copy of the working tree, without network, with its own home directory and without the node's
   * environment. Whatever the command writes is discarded. This runs the repository's code, so the caller must ensure
   * that no untrusted author wrote it (T6). The packages that the manifests require are installed first. The copy has no
   * hidden file, and by default only masked key files. Whole keys are always masked in the result.
   * @throws MeshError `sandbox-missing`
   */
  run(command: SandboxCommand, signal: AbortSignal): Promise<SandboxResult>;
  /**
   * Installs the dependencies that differ from the base, from registries only, and writes the updated lock files to the
   * working tree. Like `run`, this runs the repository's code.
   * @throws MeshError `sandbox-missing`
   */
  install(signal: AbortSignal): Promise<AddedPackages>;
  /** Searches the working tree; `repository` and `ref` are ignored. @throws MeshError `git-failed` */
  grep(query: GrepQuery, signal: AbortSignal): Promise<GrepResult>;
  /**
   * Compares the working tree with the base commit.
   * @param originals texts that replace those of the base commit in the comparison; null: the file does not exist
   * @throws MeshError `git-failed`
   */
  listChanges(originals: ReadonlyMap<string, string | null>): Promise<Listing<ChangedFile>>;
  /** Returns a unified diff against the base commit. */
  diff(): Promise<string>;
  /** Removes the workspace. */
  close(): Promise<void>;
}

export interface AddedPackages {
  /** The lock files that this call changed. */
  readonly lockFiles: readonly { readonly path: string; readonly text: string }[];
  /** Names of the packages that the manifests require and those of the base do not. */
  readonly added: readonly string[];
  /** Why the installation failed, in the words of the package manager. */
  readonly problem?: string;
}

export interface BaseFile extends IndexedFile {
  readonly executable: boolean;
  /** Commands do not see the file, so nothing may change it. */
  readonly isHidden?: boolean;
  /** As in `ModelAccess`. */
  readonly mayMask?: boolean;
}

export interface SandboxCommand {
  readonly argv: readonly string[];
  /** Directory to run in, relative to the root of the repository. Default: the root. */
  readonly folder?: string;
  /** Default: the node's limit for commands. */
  readonly timeoutMs?: number;
  /** Number of bytes to keep from the end of the output. */
  readonly keepBytes?: number;
  /** Number of bytes to keep from its start as well. Default: 0. */
  readonly keepStartBytes?: number;
  /** The result has `changes` in place of `reports`. */
  readonly returnsChanges?: boolean;
  /** The command gets the real key files. Only for the repository's tests, never for a command that a model wrote. */
  readonly needsKeys?: boolean;
}

/** What a command did to the files that no `.gitignore` covers. Paths and texts are untrusted. */
export interface CommandChanges {
  /** A removed file has no text. A file may have been written with the text that it had. */
  readonly files: readonly { readonly path: string; readonly text: string | null }[];
  /** Changes that must not be committed. A reason is a clause, such as `it is too large`. */
  readonly dropped: readonly { readonly path: string; readonly reason: string }[];
}

export interface SandboxResult {
  /** Null if a signal ended the command. */
  readonly exitCode: number | null;
  readonly timedOut: boolean;
  /** Set if the command was killed because it exceeded this limit. */
  readonly over?: 'memory' | 'processes';
  /** Tail of standard output and error, in the order written. */
  readonly output: string;
  /** Whether a part of the output was dropped. */
  readonly isTruncated?: boolean;
  /**
   * JUnit reports that the command wrote to files `TEST-*.xml`, concatenated. What the command prints cannot get in
   * here.
   */
  readonly reports?: string;
  /** Absent if they were not asked for or are too large, or if the command was killed. */
  readonly changes?: CommandChanges;
  /** Packages that the repository names and that could not be installed. */
  readonly lacking?: readonly string[];
  /** What went wrong with packages or `setup`. The output ends with it, too. */
  readonly installProblem?: string;
  /** Remarks on the environment that may explain why tests cannot run, such as a pinned version that is unavailable. */
  readonly notes?: readonly string[];
  /** Paths of the excluded files that the command did not see. */
  readonly hidden?: readonly string[];
  /** Set if the command got masked copies of key files. */
  readonly hasMaskedFiles?: true;
  /** Why the command could not be run, such as an image that cannot be pulled. Says nothing about the code. */
  readonly unavailable?: string;
}

/** Starts the note that names the image of a command. Every result in a Job has it, so it is no sign of a problem. */
export const IMAGE_NOTE = 'The tests run in the image';
/** Starts the note on a program of the user's shell that the sandbox replaces or omits. It also qualifies a pass. */
export const PROGRAM_NOTE = 'The sandbox cannot run';
