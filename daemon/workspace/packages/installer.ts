import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { truncate } from '../../../lib/truncate.ts';
import type { AddedPackages, SandboxCommand, SandboxResult } from '../../../roles/ports/code/workspace.ts';
import type { InstallSession } from '../registries/session.ts';
import type { Sandbox, SandboxContent } from '../sandbox.ts';
import type { Snapshot } from '../snapshots.ts';
import type { Submodules } from '../submodules.ts';
import { createInstallation, toArchives } from './archive.ts';
import { CARGO } from './cargo.ts';
import {
  type Dependency,
  describeFailure,
  type Ecosystem,
  folderOf,
  isAtOrBelow,
  type ManifestText,
  type Project,
} from './ecosystem.ts';
import { GO } from './go.ts';
import { JAVA } from './java.ts';
import { JAVASCRIPT } from './javascript.ts';
import {
  type Installation,
  type PackageCache,
  readInstallation,
  removeInstallation,
  writeInstallation,
} from './package-cache.ts';
import { PYTHON } from './python.ts';

/** Languages whose packages are installed. */
export type PackageKinds = 'all' | 'npm' | 'none';

const ECOSYSTEMS: Readonly<Record<PackageKinds, readonly Ecosystem[]>> = {
  all: [JAVASCRIPT, PYTHON, GO, CARGO, JAVA],
  npm: [JAVASCRIPT],
  none: [],
};
/** Increase this when cached installations of an earlier version become incompatible. */
const CACHE_FORMAT = 1;
const MAX_PROBLEM_CHARS = 1_500;
const MAX_LACKING = 30;

export interface InstallerOptions {
  /** Where the installations of this workspace are kept. */
  readonly dir: string;
  /** Repository and branch. An installation runs their code, so no other one may use its result. */
  readonly scope: string;
  readonly kinds: PackageKinds;
  readonly setup: readonly string[];
}

export interface InstallerParts {
  readonly sandbox: Sandbox;
  readonly cache: PackageCache;
}

/** The files of a workspace at one moment. */
export interface WorkspaceState {
  readonly base: Snapshot;
  readonly current: Snapshot;
  readonly submodules: Submodules;
  readonly signal: AbortSignal;
}

interface Installed {
  readonly ecosystem: Ecosystem;
  readonly installation: Installation;
  readonly path: string;
}

/** Runs commands with the installed packages, and reports which are missing. */
export interface Preparation extends Pick<SandboxResult, 'lacking' | 'installProblem'> {
  /** Undefined if `setup` failed. */
  run?(command: SandboxCommand): Promise<SandboxResult>;
}

/** Installs the packages of one workspace, and runs its `setup`. Calls must not overlap. */
export class Installer {
  readonly #options: InstallerOptions;
  readonly #parts: InstallerParts;

  constructor(options: InstallerOptions, parts: InstallerParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** Installs the packages that the current files require, unless they are already installed. */
  async prepare(state: WorkspaceState): Promise<Preparation> {
    const { current, submodules, signal } = state;
    const installed: Installed[] = [];
    for (const ecosystem of ECOSYSTEMS[this.#options.kinds]) {
      if (ecosystem.isUsed(await loadProject(current, ecosystem)))
        installed.push(await this.#install(ecosystem, state));
    }
    const content = {
      folders: submodules.folders,
      archives: installed.flatMap(({ installation, path }) => toArchives(installation, path)),
    };
    const setup = this.#options.setup.length === 0 ? undefined : await this.#setUp(installed, content, state);
    const all = [
      ...(setup ? [setup.installation] : []),
      ...installed.map(({ installation }) => installation),
      submodules,
    ];
    const lacking = all.flatMap((each) => each.lacking).slice(0, MAX_LACKING);
    const installProblem = joinProblems(all.flatMap(({ problems }) => problems));
    const missing = { ...(lacking.length > 0 && { lacking }), ...(installProblem !== '' && { installProblem }) };
    if (setup !== undefined && setup.installation.problems.length > 0) return missing;
    // The archive of `setup` has all files, as its commands left them.
    const [tree, files] = setup
      ? [undefined, { archives: toArchives(setup.installation, setup.path) }]
      : [await current.checkOut(), content];
    const offlineEnv = Object.assign({}, ...installed.map(({ ecosystem }) => ecosystem.offlineEnv));
    const run = (command: SandboxCommand) =>
      this.#parts.sandbox.run(tree, command, signal, {
        ...files,
        env: { ...buildEnv(installed, command.folder ?? ''), ...offlineEnv },
      });
    return { ...missing, run };
  }

  /** Installs the dependencies that differ from the base, and returns the lock files for them. */
  async renew(state: WorkspaceState): Promise<AddedPackages> {
    const lockFiles: ManifestText[] = [];
    const added = new Set<string>();
    const problems: string[] = [];
    for (const ecosystem of ECOSYSTEMS[this.#options.kinds]) {
      const project = await loadProject(state.current, ecosystem);
      const before = ecosystem.listDependencies(await loadProject(state.base, ecosystem));
      const after = ecosystem.listDependencies(project);
      const [old, now] = [new Set(before.map(String)), new Set(after.map(String))];
      const changed = after.filter((each) => !old.has(String(each)));
      if (!ecosystem.isUsed(project) || (changed.length === 0 && old.size === now.size)) continue;
      const known = new Set(['', ...before.map(([name]) => name)]);
      for (const [name] of changed) if (!known.has(name)) added.add(name);
      const renewal = await this.#updateLocks(ecosystem, project, changed, state);
      lockFiles.push(...renewal.lockFiles);
      problems.push(...renewal.problems);
    }
    return { lockFiles, added: [...added].sort(), ...(problems.length > 0 && { problem: joinProblems(problems) }) };
  }

  async #updateLocks(ecosystem: Ecosystem, project: Project, changed: readonly Dependency[], state: WorkspaceState) {
    const path = await this.#locate(ecosystem.name, 'changed');
    const key = await this.#computeKey(ecosystem, state.current, state);
    const last = await readInstallation(path);
    if (last?.key === key && last.isRenewed === true) return { lockFiles: [], problems: [] };
    const renewed: ManifestText[] = [];
    const installation = await this.#create(ecosystem, { key, path, from: state.current }, state, async (session) => {
      const outcome = await ecosystem.install(session, project, changed);
      renewed.push(...(await readUpdatedLocks(session, ecosystem, project)));
      return outcome;
    });
    const { problems, lacking } = installation;
    // The lock files of an incomplete installation would be missing packages.
    if (problems.length > 0 || state.signal.aborted) return { lockFiles: [], problems };
    if (lacking.length > 0)
      return { lockFiles: [], problems: [`These packages were not found in a registry: ${lacking.join(', ')}`] };
    const renewedKey = await this.#computeKey(ecosystem, state.current, state, renewed);
    await writeInstallation(path, { ...installation, key: renewedKey, isRenewed: true });
    return { lockFiles: renewed, problems };
  }

  async #install(ecosystem: Ecosystem, state: WorkspaceState): Promise<Installed> {
    const key = await this.#computeKey(ecosystem, state.current, state);
    const isBase = key === (await this.#computeKey(ecosystem, state.base, state));
    const path = await this.#locate(ecosystem.name, isBase ? 'base' : 'changed');
    const last = await readInstallation(path);
    if (last?.key === key) return { ecosystem, path, installation: last };
    await removeInstallation(path);
    const cached = isBase ? await this.#parts.cache.restore(key, path) : undefined;
    if (cached !== undefined) return { ecosystem, path, installation: cached };
    // Installations that later tasks reuse are built only from the base, without any changed file.
    const from = isBase ? state.base : state.current;
    const project = await loadProject(from, ecosystem);
    const installation = await this.#create(ecosystem, { key, path, from }, state, (session) =>
      ecosystem.install(session, project),
    );
    if (isBase && installation.problems.length === 0) await this.#parts.cache.store(installation, path);
    return { ecosystem, path, installation };
  }

  async #create(
    ecosystem: Ecosystem,
    { key, path, from }: { readonly key: string; readonly path: string; readonly from: Snapshot },
    state: WorkspaceState,
    install: Parameters<typeof createInstallation>[2],
  ): Promise<Installation> {
    const { base, submodules, signal } = state;
    const isBaseKey = key === (await this.#computeKey(ecosystem, base, state));
    const isContinued =
      !isBaseKey && ecosystem.keeps === 'cache' && ecosystem.isUsed(await loadProject(base, ecosystem));
    const start = isContinued ? await this.#install(ecosystem, { ...state, current: base }) : undefined;
    const content = {
      folders: submodules.folders,
      archives: start ? toArchives(start.installation, start.path) : [],
      env: ecosystem.env,
    };
    const keeps = ecosystem.keeps === 'tree' ? 'new' : 'none';
    const what = `The installation for ${ecosystem.name}`;
    const plan = {
      what,
      key,
      path,
      keeps,
      tree: await from.checkOut(),
      content,
      access: [ecosystem.readAccess(process.env)],
      signal,
    } as const;
    return createInstallation(this.#parts.sandbox, plan, async (session) => {
      await ecosystem.prepare?.(session);
      return install(session);
    });
  }

  /** Runs again for every change and is never cached, because stale build output would invalidate the tests. */
  async #setUp(installed: readonly Installed[], content: SandboxContent, { base, current, signal }: WorkspaceState) {
    const { setup, kinds } = this.#options;
    const key = hash([current.id, setup]);
    const path = await this.#locate('setup', current.id === base.id ? 'base' : 'changed');
    const last = await readInstallation(path);
    if (last?.key === key) return { path, installation: last };
    const access = ECOSYSTEMS[kinds].map((each) => each.readAccess(process.env));
    const plan = {
      what: 'setup',
      key,
      path,
      keeps: 'all',
      tree: await current.checkOut(),
      content,
      access,
      signal,
    } as const;
    const installation = await createInstallation(this.#parts.sandbox, plan, async (session) => {
      for (const each of ECOSYSTEMS[kinds]) await each.prepare?.(session);
      for (const command of setup) {
        const result = await session.run(['sh', '-c', command], { env: buildEnv(installed, '') });
        if (!result.ok) return { problems: [describeFailure(`setup (${command.slice(0, 100)})`, '', result)] };
      }
      return {};
    });
    return { path, installation };
  }

  /** @param replaced files whose text overrides the snapshot's */
  async #computeKey(
    ecosystem: Ecosystem,
    snapshot: Snapshot,
    { submodules }: WorkspaceState,
    replaced: readonly ManifestText[] = [],
  ): Promise<string> {
    const project = await loadProject(snapshot, ecosystem);
    const texts = new Map([...project.manifests, ...replaced].map(({ path, text }) => [path, text]));
    const sources = new Set(ecosystem.listSources?.(project));
    const hashes = snapshot.files
      .filter(({ path }) => sources.has(path) && !texts.has(path))
      .map((file) => [file.path, file.hash]);
    const machine = [process.version, await this.#parts.sandbox.path(), ecosystem.readAccess(process.env)];
    return hash([CACHE_FORMAT, this.#options.scope, ecosystem.name, machine, [...texts].sort(), hashes, submodules.id]);
  }

  async #locate(name: string, of: 'base' | 'changed'): Promise<string> {
    await mkdir(this.#options.dir, { recursive: true, mode: 0o700 });
    return join(this.#options.dir, `${name}-${of}`);
  }
}

async function loadProject({ files, read }: Snapshot, { manifest }: Ecosystem): Promise<Project> {
  const paths = new Set(files.map(({ path }) => path));
  const texts = new Map<string, string>();
  for (const file of files) if (manifest.test(file.path)) texts.set(file.path, await read(file));
  const manifests = [...texts].map(([path, text]) => ({ path, text }));
  return { paths: [...paths], manifests, has: (path) => paths.has(path), text: (path) => texts.get(path) };
}

/** A repository without a lock file gets none, except for go.sum, without which Go does not build. */
async function readUpdatedLocks(
  session: InstallSession,
  { lockFile, cleanLock }: Ecosystem,
  project: Project,
): Promise<ManifestText[]> {
  const existing = project.manifests.map(({ path }) => path).filter((path) => lockFile?.test(path));
  const sums = existing.filter((path) => path.endsWith('go.mod')).map((path) => posix.join(folderOf(path), 'go.sum'));
  const renewed: ManifestText[] = [];
  for (const path of new Set([...existing, ...sums])) {
    const [previous = '', read] = [project.text(path), await session.read(path)];
    const text = read === undefined ? previous : (cleanLock?.(read, previous) ?? read);
    if (text !== previous) renewed.push({ path, text });
  }
  return renewed;
}

function buildEnv(installed: readonly Installed[], folder: string): Record<string, string> {
  const envs = installed.flatMap(({ ecosystem, installation: { envByFolder } }) => {
    const folders = Object.keys(envByFolder);
    const nearest = folders.filter((each) => isAtOrBelow(folder, each)).sort((a, b) => b.length - a.length)[0];
    // A command above all projects, such as make, still needs their package manager.
    const { PATH } = envByFolder[folders[0] ?? ''] ?? {};
    return [ecosystem.env, nearest === undefined ? { ...(PATH && { PATH }) } : (envByFolder[nearest] ?? {})];
  });
  const path = envs.flatMap(({ PATH }) => PATH ?? []).join(':');
  return Object.assign({}, ...envs, path === '' ? {} : { PATH: path });
}

function joinProblems(problems: readonly string[]): string {
  return truncate(problems.join('\n'), MAX_PROBLEM_CHARS);
}

function hash(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex');
}
