import { posix } from 'node:path';
import { folderOf, isAtOrBelow } from '#lib/repository-paths.ts';
import { truncate } from '#lib/truncate.ts';
import type { SandboxCommand } from '#roles/ports/code/workspace.ts';
import type { Environment } from '../../../network/settings.ts';
import type { InstalledRuntime } from '../../shared/runtimes.ts';
import type { RegistryAccess } from '../registries/registry.ts';
import type { InstallSession, StepResult } from '../registries/session.ts';

export interface ManifestText {
  readonly path: string;
  readonly text: string;
}

/** The files of a repository, as one ecosystem sees them. */
export interface Project {
  /** From the nearest git tag, such as `8.4.2`; a high one if there is none. Not part of the cache key. */
  readonly version?: string;
  readonly paths: readonly string[];
  /** The files that match `Ecosystem.manifest`. */
  readonly manifests: readonly ManifestText[];
  /** What `Ecosystem.select` returned. Undefined: everything is installed. */
  readonly selected?: readonly string[];
  /** Installed versions of `Ecosystem.runtimeKinds`. For each kind, the default is first, then the newest. */
  readonly runtimes?: readonly InstalledRuntime[];
  /** Preferred where the pins allow several versions. From `readCiVersions`. */
  readonly ciVersions?: readonly string[];
  has(path: string): boolean;
  /** Undefined for a file that is neither a manifest nor a pin file. */
  text(path: string): string | undefined;
}

export interface InstallOutcome {
  /** Names of required packages that are missing. */
  readonly lacking?: readonly string[];
  /** Why something is missing, or differs from the lock file. */
  readonly problems?: readonly string[];
  /** What may explain why tests cannot run, such as a pin that no runtime fits. Does not prevent caching. */
  readonly notes?: readonly string[];
  /** Variables for all commands and for `setup`, such as the `PATH` of a fetched runtime. */
  readonly env?: Readonly<Record<string, string>>;
  /** Variables for commands, by repository directory. The nearest ancestor applies. */
  readonly envByFolder?: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

/** How the packages of one language are installed. */
export interface Ecosystem {
  readonly name: string;
  /** Files that say what to install. */
  readonly manifest: RegExp;
  /** Files that only pin a version, besides those of mise and asdf. */
  readonly pinFile?: RegExp;
  /** Languages whose installed versions are listed in `Project.runtimes`. */
  readonly runtimeKinds?: readonly InstalledRuntime['kind'][];
  /** Files that an installation may update. */
  readonly lockFile?: RegExp;
  /** For installations and tests. A `PATH` is searched before the sandbox's. */
  readonly env: Readonly<Record<string, string>>;
  /** Only for tests. */
  readonly offlineEnv?: Readonly<Record<string, string>>;
  /**
   * - cache: only downloads, so an installation can continue from an earlier one
   * - tree: also new files among those of the repository
   */
  readonly keeps: 'cache' | 'tree';
  readAccess(env: Environment): RegistryAccess;
  isUsed(project: Project): boolean;
  /**
   * Returns what the tests of one file need, such as the directory of its package; undefined for everything. Files with
   * the same result share an installation.
   */
  select?(project: Project, focus: string): readonly string[] | undefined;
  /** Returns one of `project.runtimes`, which is then mounted and first in `PATH`, also for `setup` and the tests. */
  selectRuntime?(project: Project): InstalledRuntime | undefined;
  /** Selects other files that an installation copies or compiles: it is outdated when they change. */
  listSources?(project: Project): readonly string[];
  /** Returns what the manifests require: the name of each package, and a text that changes with its version. */
  listDependencies(project: Project): readonly Dependency[];
  /** Prepares a sandbox for the package manager. */
  prepare?(session: InstallSession): Promise<void>;
  /** @param changed dependencies to update in the lock files; undefined if lock files must not change */
  install(session: InstallSession, project: Project, changed?: readonly Dependency[]): Promise<InstallOutcome>;
  /**
   * Compiles the dependencies into `PACKAGES_DIR`, after an installation without problems. It must leave no build output
   * of the repository's own code, which base and head would share.
   * @returns notes
   */
  compile?(session: InstallSession, project: Project, outcome: InstallOutcome): Promise<readonly string[]>;
  /** Adds to an installation for a focus, when a command needs more: a test or a fix may import any dependency. */
  readonly extension?: {
    /** Whether the output of a failed command shows that a package was not downloaded. */
    isNeeded(output: string): boolean;
    /** @returns what went wrong */
    install(
      session: InstallSession,
      command: SandboxCommand,
      env: Readonly<Record<string, string>>,
    ): Promise<readonly string[]>;
  };
  /** Removes node-specific details from an updated lock file. */
  cleanLock?(renewed: string, previous: string): string;
}

export type Dependency = readonly [name: string, version: string];

/** Maximum number of directories that get their own packages. */
export const MAX_FOLDERS = 8;
const MAX_REASON_CHARS = 600;
const ERROR_LINE = /error|ERR_|fail|cannot|could not|not found|unable|^go: (?!downloading)|[×╰]|^mindmesh: /i;
/** Hints and log locations, which do not explain the cause. */
const NOISE_LINE =
  /complete log of this run|^\W*(?:npm error|ERROR)?\W*$|\[Help \d\]$|re-run Maven|^\s+at |^Picked up /i;

/** Describes why a step failed: its output from the first error on, and the requests that the gate denied. */
export function describeFailure(command: string, folder: string, { output }: Pick<StepResult, 'output'>): string {
  const lines = output
    .split('\n')
    .slice(-200)
    .filter((line) => !NOISE_LINE.test(line.slice(0, 500)));
  const notes = lines.filter((line) => line.startsWith('mindmesh: '));
  const own = lines.filter((line) => !notes.includes(line));
  const first = own.findIndex((line) => ERROR_LINE.test(line) && !/^\W*(?:npm )?warn/i.test(line));
  const reason = [...notes.map((note) => note.replace('mindmesh: ', '')), ...own.slice(first === -1 ? -5 : first)]
    .join(' ')
    .replaceAll(/\s+/g, ' ');
  return `${command} failed${folder === '' ? '' : ` in ${folder}`}: ${truncate(reason, MAX_REASON_CHARS)}`;
}

/** Keeps the directories nearest to the root, and reports the others. */
export function limitFolders(folders: readonly string[]): {
  readonly kept: readonly string[];
  readonly problems: string[];
} {
  const sorted = folders.toSorted((a, b) => a.split('/').length - b.split('/').length);
  const left = sorted.slice(MAX_FOLDERS).join(', ').slice(0, MAX_REASON_CHARS);
  return {
    kept: sorted.slice(0, MAX_FOLDERS),
    problems: left === '' ? [] : [`Packages are installed in at most ${MAX_FOLDERS} directories. Skipped: ${left}`],
  };
}

/** Returns the directories that contain a file of this name, except fixtures, examples and third-party code. */
export function findFolders({ paths }: Project, name: RegExp): string[] {
  const own = paths.filter((path) => name.test(posix.basename(path)) && !IGNORED_DIRS.test(path));
  return [...new Set(own.map(folderOf))];
}

const IGNORED_DIRS = /(?:^|\/)(?:\.[^/]+|node_modules|vendor|testdata|fixtures|__fixtures__|examples?|docs?)\//;

/** Returns the files in the directories that a manifest references, captured by the first group of `pattern`. */
export function listLinkedFiles({ paths, manifests }: Project, pattern: RegExp): string[] {
  const folders = manifests.flatMap(({ path, text }) =>
    [...text.matchAll(pattern)].map(([, target = '']) => posix.join(folderOf(path), target).replace(/^\.$|\/$/, '')),
  );
  return paths.filter((path) => folders.some((folder) => isAtOrBelow(path, folder)));
}
