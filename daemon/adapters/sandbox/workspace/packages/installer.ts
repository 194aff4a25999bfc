import { mkdir, readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { folderOf } from '#lib/repository-paths.ts';
import { truncate } from '#lib/truncate.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { AddedPackages, SandboxCommand, SandboxResult, WorkspaceSpec } from '#roles/ports/code/workspace.ts';
import type { Submodules } from '../../../git/origin/submodules.ts';
import type { SandboxSnapshot } from '../../../git/origin/supplements.ts';
import type { InstallSession } from '../registries/session.ts';
import type { Sandbox, SandboxContent } from '../sandbox.ts';
import type { WorkspaceKeys } from '../workspace-keys.ts';
import { createInstallation, toArchives } from './archive.ts';
import { type Dependency, describeFailure, type Ecosystem, type ManifestText, type Project } from './ecosystem.ts';
import { ECOSYSTEMS } from './ecosystems.ts';
import { buildEnv, type Installed, mergeEnvs, toToolchainEnv } from './environment.ts';
import { maskKeyCopies, withOnlyObjectsOf, writeOverlay } from './masked-files.ts';
import {
  type Installation,
  moveInstallation,
  type PackageCache,
  readInstallation,
  removeInstallation,
  writeInstallation,
} from './package-cache.ts';
import { Projects, type ProjectsOptions } from './projects.ts';

const MAX_PROBLEM_CHARS = 1_500;
const MAX_LACKING = 30;

export interface InstallerOptions extends ProjectsOptions, Pick<WorkspaceSpec, 'onProgress'> {
  /** Where the installations of this workspace are kept. */
  readonly dir: string;
  readonly setup: readonly string[];
}

export interface InstallerParts {
  readonly sandbox: Sandbox;
  readonly cache: PackageCache;
}

/** The files of a workspace at one moment. Of the excluded files, installations see only the manifests. */
export interface WorkspaceState {
  /** For commands and `setup`. */
  readonly working: SandboxSnapshot;
  /** The working tree, for installations. */
  readonly current: SandboxSnapshot;
  readonly base: SandboxSnapshot;
  /** The only commit whose installations are cached: the base, or the target of a proposed change. */
  readonly shared: SandboxSnapshot | undefined;
  readonly submodules: Submodules;
  readonly keys: WorkspaceKeys;
  /** Replaces `working` for a command that must not get keys. Installations and `setup` still get them. */
  readonly shown?: ShownFiles;
  readonly signal: AbortSignal;
}

/** The working files as a model may see them. */
export interface ShownFiles {
  readonly snapshot: SandboxSnapshot;
  /** The texts that replace files with keys, by path. Includes those of submodules. */
  readonly masked: ReadonlyMap<string, string>;
}

interface InstallationPlan {
  readonly key: string;
  readonly path: string;
  readonly from: SandboxSnapshot;
  /** The installation to continue from. Default: that of the base, if possible. */
  readonly start?: Installed;
}

/** Runs commands with the installed packages, and reports which are missing. */
export interface Preparation extends Pick<SandboxResult, 'lacking' | 'installProblem' | 'notes'> {
  /** The texts that commands get in place of files with keys, by path. */
  readonly masked?: ReadonlyMap<string, string>;
  /** Undefined if `setup` failed. */
  run?(command: SandboxCommand): Promise<SandboxResult>;
}

/** Installs the packages of one workspace, and runs its `setup`. Calls must not overlap. */
export class Installer {
  readonly #options: InstallerOptions;
  readonly #parts: InstallerParts;
  readonly #projects: Projects;
  /** Whether a step was reported since the last command started. */
  #hasReported = false;

  constructor(options: InstallerOptions, parts: InstallerParts) {
    this.#options = options;
    this.#parts = parts;
    this.#projects = new Projects(options, parts.sandbox);
  }

  /** Installs the packages that the current files require, unless they are already installed. */
  async prepare(state: WorkspaceState, mayExtend = this.#options.focus !== undefined): Promise<Preparation> {
    const { working, current, submodules, shown, signal } = state;
    const isBase = await this.#start(state);
    const [installed, skipped]: [Installed[], string[]] = [[], []];
    for (const ecosystem of await this.#projects.selectEcosystems(current)) {
      if (await this.#projects.isMissing(ecosystem)) skipped.push(this.#describeMissing(ecosystem));
      else installed.push(await this.#install(ecosystem, state));
    }
    const toolchains = installed.flatMap(({ toolchain }) => toolchain ?? []);
    const { dir, setup: commands } = this.#options;
    const hasSetup = commands.length > 0;
    const overlay = await (shown === undefined || hasSetup ? working : shown.snapshot).getOverlay();
    const content = {
      isBase,
      toolchains,
      folders: submodules.folders,
      overlays: [overlay.folder],
      archives: installed.flatMap(({ installation, path }) => toArchives(installation, path)),
    };
    const setup = hasSetup ? await this.#setUp(installed, content, state) : undefined;
    const all = [...(setup ? [setup.installation] : []), ...installed.map(({ installation }) => installation)];
    const lacking = all.flatMap((each) => each.lacking).slice(0, MAX_LACKING);
    const installProblem = joinProblems(all.flatMap(({ problems }) => problems));
    const notes = [...skipped, ...[...all, submodules, overlay].flatMap((each) => each.notes ?? [])];
    const missing = {
      ...(notes.length > 0 && { notes }),
      ...(lacking.length > 0 && { lacking }),
      ...(installProblem !== '' && { installProblem }),
    };
    if (setup !== undefined && setup.installation.problems.length > 0) return missing;
    // The archive of `setup` has all files, as its commands left them.
    const [tree, files] = setup
      ? [undefined, { isBase, toolchains, archives: toArchives(setup.installation, setup.path) }]
      : [await working.checkOut(), content];
    const masked = shown && new Map([...shown.masked, ...(setup?.installation.keyCopies ?? [])]);
    const masks = masked && {
      overlays: [(await shown.snapshot.getOverlay()).folder, await writeOverlay(masked, join(dir, 'masked'))],
    };
    const offlineEnv = Object.assign({}, ...installed.map(({ ecosystem }) => ecosystem.offlineEnv));
    const run = (command: SandboxCommand) => {
      // Otherwise the installation would seem to take as long as the command.
      if (this.#hasReported) this.#report(`running \`${describeCommand(command)}\``);
      this.#hasReported = false;
      const env = { ...buildEnv(installed, command.folder ?? ''), ...offlineEnv };
      // The `.git` that `setup` left has the real key files.
      const safe = shown && setup ? withOnlyObjectsOf(shown.snapshot.id, command) : command;
      return this.#parts.sandbox.run(tree, safe, signal, { ...files, ...masks, env });
    };
    if (!mayExtend || installProblem !== '') return { ...missing, masked, run };
    return {
      ...missing,
      masked,
      run: async (command) => this.#extendIfNeeded(command, await run(command), installed, state),
    };
  }

  /**
   * Downloads what a failed command was missing, and runs it again. That depends on the current files, so only this
   * workspace's copy of the installation is extended, never the cache.
   */
  async #extendIfNeeded(
    command: SandboxCommand,
    result: SandboxResult,
    installed: readonly Installed[],
    state: WorkspaceState,
  ): Promise<SandboxResult> {
    const start = installed.find(({ ecosystem }) => ecosystem.extension?.isNeeded(result.output));
    const extension = start?.ecosystem.extension;
    if (!start || !extension || result.exitCode === 0 || result.timedOut || state.signal.aborted) return result;
    const { ecosystem, installation } = start;
    const path = `${start.path}-extended`;
    const plan = { key: installation.key, path, from: state.current, start };
    const { problems } = await this.#create(ecosystem, plan, state, async (session) => ({
      ...installation,
      problems: await extension.install(session, command, buildEnv([start], command.folder ?? '')),
    }));
    if (problems.length > 0 || state.signal.aborted) {
      await removeInstallation(path);
      return { ...result, installProblem: joinProblems(problems) };
    }
    await moveInstallation(path, start.path);
    for (const slot of ['base', 'changed'] as const) await removeInstallation(await this.#locate('setup', slot));
    return (await (await this.prepare(state, false)).run?.(command)) ?? result;
  }

  /** Installs the dependencies that differ from the base, and returns the lock files for them. */
  async renew(state: WorkspaceState): Promise<AddedPackages> {
    const lockFiles: ManifestText[] = [];
    const added = new Set<string>();
    const problems: string[] = [];
    await this.#start(state);
    for (const ecosystem of ECOSYSTEMS[this.#options.kinds]) {
      const project = await this.#projects.load(state.current, ecosystem);
      const before = ecosystem.listDependencies(await this.#projects.load(state.base, ecosystem));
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

  /** Removes the installations of this workspace, also from the cache. */
  async discard(): Promise<void> {
    const { dir } = this.#options;
    for (const name of await readdir(dir).catch(() => [])) {
      const path = join(dir, name.replace(/\.\w+$/, ''));
      const installation = await readInstallation(path);
      if (installation !== undefined) await this.#parts.cache.remove(installation.key);
      await removeInstallation(path);
    }
  }

  /** Returns whether the current files are the base of all changes. */
  async #start({ current, shared, signal }: WorkspaceState): Promise<boolean> {
    const isBase = current.id === shared?.id;
    await this.#parts.sandbox.start({ isBase }, signal);
    return isBase;
  }

  #describeMissing({ name }: Ecosystem): string {
    return `The image ${this.#parts.sandbox.image} has no ${name}, so its packages were not installed.`;
  }

  #report(text: string): void {
    this.#hasReported = true;
    this.#options.onProgress?.(text);
  }

  async #updateLocks(ecosystem: Ecosystem, project: Project, changed: readonly Dependency[], state: WorkspaceState) {
    if (await this.#projects.isMissing(ecosystem))
      return { lockFiles: [], problems: [this.#describeMissing(ecosystem)] };
    const path = await this.#locate(ecosystem.name, 'changed');
    const key = await this.#projects.computeKey(state.current, ecosystem, state.submodules);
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
    const renewedKey = await this.#projects.computeKey(state.current, ecosystem, state.submodules, renewed);
    await writeInstallation(path, { ...installation, key: renewedKey, isRenewed: true });
    return { lockFiles: renewed, problems };
  }

  async #install(ecosystem: Ecosystem, state: WorkspaceState): Promise<Installed> {
    const key = await this.#projects.computeKey(state.current, ecosystem, state.submodules);
    const { slot, from } = await this.#findSource(ecosystem, key, state);
    const path = await this.#locate(ecosystem.name, slot);
    const toolchain = ecosystem.selectRuntime?.(await this.#projects.load(state.current, ecosystem))?.toolchain;
    const last = await readInstallation(path);
    if (last?.key === key) return { ecosystem, path, toolchain, installation: last };
    await removeInstallation(path);
    const cached = slot === 'changed' ? undefined : await this.#parts.cache.restore(key, path);
    if (cached !== undefined) return { ecosystem, path, toolchain, installation: cached };
    const project = await this.#projects.load(from, ecosystem);
    const installation = await this.#create(ecosystem, { key, path, from }, state, (session) =>
      ecosystem.install(session, project),
    );
    if (slot === 'shared' && installation.problems.length === 0) await this.#parts.cache.store(installation, path);
    return { ecosystem, path, toolchain, installation };
  }

  /** Returns the files to install from: the first commit that requires the same packages, or else the changed files. */
  async #findSource(ecosystem: Ecosystem, key: string, state: WorkspaceState) {
    for (const slot of ['shared', 'base'] as const) {
      const from = state[slot];
      if (from !== undefined && key === (await this.#projects.computeKey(from, ecosystem, state.submodules)))
        return { slot, from };
    }
    return { slot: 'changed', from: state.current } as const;
  }

  /** Returns the installation of the base, if a changed one can continue from its downloads. */
  async #findStart(ecosystem: Ecosystem, state: WorkspaceState): Promise<Installed | undefined> {
    const { base } = state;
    if (ecosystem.keeps !== 'cache' || !ecosystem.isUsed(await this.#projects.load(base, ecosystem))) return undefined;
    return this.#install(ecosystem, { ...state, current: base });
  }

  async #create(
    ecosystem: Ecosystem,
    { key, path, from, start: extended }: InstallationPlan,
    state: WorkspaceState,
    install: Parameters<typeof createInstallation>[2],
  ): Promise<Installation> {
    const { submodules, signal } = state;
    const { slot } = await this.#findSource(ecosystem, key, state);
    const start = extended ?? (slot === 'changed' ? await this.#findStart(ecosystem, state) : undefined);
    const project = await this.#projects.load(from, ecosystem);
    const toolchain = ecosystem.selectRuntime?.(project)?.toolchain;
    const content = {
      isBase: from.id === state.shared?.id,
      toolchains: toolchain ? [toolchain] : [],
      folders: submodules.folders,
      overlays: [(await from.getOverlay()).folder],
      archives: start ? toArchives(start.installation, start.path) : [],
      env: mergeEnvs([toToolchainEnv(toolchain), ecosystem.env]),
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
      access: [await this.#projects.readAccess(ecosystem)],
      signal,
      onProgress: (text: string) => this.#report(text),
    } as const;
    this.#report(`installing the packages for ${ecosystem.name}`);
    return createInstallation(this.#parts.sandbox, plan, async (session) => {
      await ecosystem.prepare?.(session);
      const outcome = await install(session);
      const { problems = [], notes = [] } = outcome;
      if (ecosystem.compile === undefined || problems.length > 0) return outcome;
      this.#report(`compiling the dependencies for ${ecosystem.name}`);
      return { ...outcome, notes: [...notes, ...(await ecosystem.compile(session, project, outcome))] };
    });
  }

  /** Runs again for every change and is never cached, because stale build output would invalidate the tests. */
  async #setUp(installed: readonly Installed[], content: SandboxContent, state: WorkspaceState) {
    const { base, working, keys, signal } = state;
    const { setup, kinds } = this.#options;
    const key = JSON.stringify([
      working.id,
      setup,
      computeDigest(keys.lines, 32),
      await this.#parts.sandbox.identify(),
    ]);
    const path = await this.#locate('setup', working.id === base.id ? 'base' : 'changed');
    const last = await readInstallation(path);
    if (last?.key === key) return { path, installation: last };
    const access = await Promise.all(ECOSYSTEMS[kinds].map((each) => this.#projects.readAccess(each)));
    const plan = {
      what: 'setup',
      key,
      path,
      keeps: 'all',
      tree: await working.checkOut(),
      content,
      access,
      signal,
      onProgress: (text: string) => this.#report(text),
    } as const;
    const installation = await createInstallation(this.#parts.sandbox, plan, async (session) => {
      for (const each of ECOSYSTEMS[kinds]) await each.prepare?.(session);
      for (const command of setup) {
        this.#report(`running setup: ${truncate(command, 100)}`);
        const result = await session.run(['sh', '-c', command], { env: buildEnv(installed, '') });
        if (!result.ok) return { problems: [describeFailure(`setup (${command.slice(0, 100)})`, '', result)] };
      }
      return { keyCopies: await maskKeyCopies(session, keys) };
    });
    return { path, installation };
  }

  async #locate(name: string, of: 'shared' | 'base' | 'changed'): Promise<string> {
    await mkdir(this.#options.dir, { recursive: true, mode: 0o700 });
    return join(this.#options.dir, `${name}-${of}`);
  }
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

/** The command ends a shell's script; lines before it only prepare the shell. */
function describeCommand({ argv }: SandboxCommand): string {
  const text = argv[1] === '-c' ? (argv.at(-1) ?? '') : argv.join(' ');
  return truncate(text.trim().split('\n').at(-1) ?? '', 100);
}

function joinProblems(problems: readonly string[]): string {
  return truncate(problems.join('\n'), MAX_PROBLEM_CHARS);
}
