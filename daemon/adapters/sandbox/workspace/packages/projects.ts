import { createHash } from 'node:crypto';
import type { WorkspaceSpec } from '#roles/ports/code/workspace.ts';
import type { Submodules } from '../../../git/origin/submodules.ts';
import type { SandboxSnapshot } from '../../../git/origin/supplements.ts';
import { readRepositoryAccess } from '../registries/access/repository-access.ts';
import { allow, type RegistryAccess } from '../registries/registry.ts';
import type { Sandbox } from '../sandbox.ts';
import { readCiVersions } from './ci-versions.ts';
import type { Ecosystem, ManifestText, Project } from './ecosystem.ts';
import { ECOSYSTEMS, type PackageKinds, SOURCE_FILES } from './ecosystems.ts';
import { TOOL_PIN_FILE } from './pins.ts';

export interface ProjectsOptions extends Pick<WorkspaceSpec, 'focus'> {
  /** Repository, branch and exclusions. An installation runs their code, so no others may use its result. */
  readonly scope: string;
  readonly kinds: PackageKinds;
  /** URLs that the operator allows besides those of the package managers. */
  readonly registries: readonly string[];
  /** Whether everybody can read the repository, and thus the output of its tests. */
  readonly isPublic: () => Promise<boolean>;
}

/** Increase this when cached installations of an earlier version become incompatible. */
const CACHE_FORMAT = 2;

/** Reads from the snapshots of one workspace what each ecosystem must install. */
export class Projects {
  readonly #options: ProjectsOptions;
  readonly #sandbox: Sandbox;
  /** Selecting packages may parse large lock files. */
  readonly #loaded = new WeakMap<SandboxSnapshot['files'], Map<Ecosystem, Promise<Project>>>();
  #isPublic: boolean | undefined;

  constructor(options: ProjectsOptions, sandbox: Sandbox) {
    this.#options = options;
    this.#sandbox = sandbox;
  }

  /** Returns the ecosystems that the focus needs; without one, or for a file of another language, all that are used. */
  async selectEcosystems(snapshot: SandboxSnapshot): Promise<readonly Ecosystem[]> {
    const { kinds, focus = '' } = this.#options;
    const own = ECOSYSTEMS[kinds].find((each) => SOURCE_FILES.get(each)?.test(focus));
    if (own?.isUsed(await this.load(snapshot, own))) return [own];
    const used: Ecosystem[] = [];
    for (const each of ECOSYSTEMS[kinds]) if (each.isUsed(await this.load(snapshot, each))) used.push(each);
    return used;
  }

  load(snapshot: SandboxSnapshot, ecosystem: Ecosystem): Promise<Project> {
    const projects = this.#loaded.getOrInsertComputed(snapshot.files, () => new Map());
    return projects.getOrInsertComputed(ecosystem, () => this.#read(snapshot, ecosystem));
  }

  async readAccess(ecosystem: Ecosystem): Promise<RegistryAccess> {
    const access = await readRepositoryAccess(ecosystem.readAccess, process.env, async () => {
      this.#isPublic ??= await this.#options.isPublic();
      return this.#isPublic;
    });
    return { ...access, registries: [...access.registries, ...this.#options.registries.map(allow)] };
  }

  /** Whether the sandbox is an image without the language, so that its packages cannot be installed. */
  async isMissing({ runtimeKinds: [kind] = ['node'] }: Ecosystem): Promise<boolean> {
    return this.#sandbox.image !== undefined && !!kind && (await this.#sandbox.listRuntimes(kind)).length === 0;
  }

  /**
   * Returns a digest of everything that an installation depends on.
   * @param replaced files whose text overrides the snapshot's
   */
  async computeKey(
    snapshot: SandboxSnapshot,
    ecosystem: Ecosystem,
    submodules: Submodules,
    replaced: readonly ManifestText[] = [],
  ): Promise<string> {
    const project = await this.load(snapshot, ecosystem);
    const texts = new Map([...project.manifests, ...replaced].map(({ path, text }) => [path, text]));
    const sources = new Set(ecosystem.listSources?.(project));
    const hashes = snapshot.files
      .filter(({ path }) => (sources.has(path) || project.text(path) !== undefined) && !texts.has(path))
      .map((file) => [file.path, file.hash]);
    const machine = [process.version, await this.#sandbox.identify(), await this.readAccess(ecosystem)];
    const selection = [ecosystem.name, project.selected, project.runtimes, ...(project.ciVersions ?? [])];
    const parts = [CACHE_FORMAT, this.#options.scope, selection, machine, [...texts].sort(), hashes, submodules.id];
    return createHash('sha256').update(JSON.stringify(parts)).digest('hex');
  }

  async #read(snapshot: SandboxSnapshot, ecosystem: Ecosystem): Promise<Project> {
    const { runtimeKinds = [] } = ecosystem;
    const runtimes = await Promise.all(runtimeKinds.map((kind) => this.#sandbox.listRuntimes(kind)));
    return readProject(snapshot, ecosystem, runtimes.flat(), this.#options.focus);
  }
}

export async function readProject(
  { files, read, version }: Pick<SandboxSnapshot, 'files' | 'read'> & Pick<Project, 'version'>,
  ecosystem: Ecosystem,
  runtimes: Project['runtimes'],
  focus: string | undefined,
): Promise<Project> {
  const { manifest, pinFile } = ecosystem;
  const paths = new Set(files.map(({ path }) => path));
  const texts = await read(
    files.filter(({ path }) => [manifest, TOOL_PIN_FILE, pinFile].some((each) => each?.test(path))),
  );
  const project: Project = {
    version,
    paths: [...paths],
    manifests: [...texts].filter(([path]) => manifest.test(path)).map(([path, text]) => ({ path, text })),
    runtimes,
    ciVersions: await readCiVersions({ files, read }, ecosystem),
    has: (path) => paths.has(path),
    text: (path) => texts.get(path),
  };
  return focus === undefined ? project : { ...project, selected: ecosystem.select?.(project, focus) };
}
