import { posix } from 'node:path';
import { folderOf, isAtOrBelow } from '#lib/repository-paths.ts';
import { MAX_WHOLE_SUITE_GO_FILES } from '#protocols/work/proof.ts';
import { readGoAccess } from '../registries/access/go.ts';
import type { InstallSession, StepOptions, StepResult } from '../registries/session.ts';
import { PACKAGES_DIR } from '../sandbox-args.ts';
import {
  type Dependency,
  describeFailure,
  type Ecosystem,
  type InstallOutcome,
  type ManifestText,
  type Project,
} from './ecosystem.ts';
import { compilePackages, listIndependent, loadPackages } from './go-packages.ts';
import { findGoWorkspace, provideGo, selectGo } from './go-toolchain.ts';
import { findNearest } from './pins.ts';

const MODULES_DIR = `${PACKAGES_DIR}/go-modules`;
const REQUIRED = /^[ \t]*(?:require[ \t]+)?([\w.~/-]+)[ \t]+(v\d\S*)[ \t]*(?:\/\/.*)?\r?$/gm;
const FAILED_MODULE = /^go: (?:verifying )?([\w./~-]+)@\S+: /gm;
/** Once a module is unpacked, go needs only the checksum of its archive. */
const REMOVE_ARCHIVES = ['find', `${MODULES_DIR}/cache/download`, '-name', '*.zip', '-delete'];

/** A focus selects a pattern of packages, relative to the repository. */
export const GO: Ecosystem = {
  name: 'Go',
  manifest: /^(?!(?:.*\/)?(?:vendor|testdata|node_modules)\/)(?:.*\/)?go\.(?:mod|sum|work|work\.sum)$/,
  pinFile: /(?:^|\/)\.go-version$/,
  lockFile: /(?:^|\/)go\.(?:mod|sum)$/,
  runtimeKinds: ['go'],
  env: { GOMODCACHE: MODULES_DIR, GOCACHE: `${PACKAGES_DIR}/go-builds`, GOFLAGS: '-modcacherw' },
  // The installation has verified the modules.
  offlineEnv: { GOSUMDB: 'off' },
  keeps: 'cache',
  readAccess: readGoAccess,
  isUsed: (project) => listModules(project).length > 0,
  select: selectPackages,
  selectRuntime: (project) => selectGo(project, selectModules(project)),
  listDependencies: (project) =>
    listModules(project).flatMap(({ path, text }) =>
      parseRequired(text).map(([name, version]): Dependency => [name, `${version} ${path}`]),
    ),
  async install(session, project, changed) {
    const modules = selectModules(project);
    const toolchain = await provideGo(session, project, modules);
    const failures: InstallOutcome[] = [];
    for (const module of modules) {
      const options = toOptions(module, project, toolchain);
      const added = (changed ?? []).filter(([, where]) => where.endsWith(` ${module.path}`));
      if (added.length > 0) failures.push(await updateSums(session, added, options));
      if (project.selected !== undefined)
        failures.push(await downloadImports(session, toPatterns(module, project), options));
      else if (parseRequired(module.text).length > 0) failures.push(await downloadAll(session, options));
    }
    await session.run(REMOVE_ARCHIVES);
    return {
      ...toolchain,
      lacking: [...new Set(failures.flatMap(({ lacking = [] }) => lacking))],
      problems: failures.flatMap(({ problems = [] }) => problems),
      envByFolder: Object.fromEntries(listModules(project).map((each) => [folderOf(each.path), toEnv(each, project)])),
    };
  },
  /** Without a focus, only the standard library: all dependencies of a large module would not fit. */
  async compile(session, project, outcome) {
    for (const module of selectModules(project)) {
      const options = toOptions(module, project, outcome);
      const { packages } = await loadPackages(session, toPatterns(module, project), options);
      const wanted = packages.filter(({ kind }) => project.selected !== undefined || kind === 'standard');
      await compilePackages(session, listIndependent(wanted), options);
    }
    return [];
  },
  extension: {
    isNeeded: (output) => output.includes('module lookup disabled by GOPROXY=off'),
    async install(session, { argv, folder }, env) {
      const command = argv.join(' ');
      const tags = / --?tags[ =]['"]?([\w.,]+)/.exec(command)?.[1] ?? '';
      const patterns = command.match(/(?<= )\.(?:\/[\w@+./-]*)?(?= |$)/g) ?? ['./...'];
      const { problems = [] } = await downloadImports(session, [`-tags=${tags}`, ...patterns], { folder, env });
      await session.run(REMOVE_ARCHIVES);
      return problems;
    },
  },
};

/** A proof runs all tests of a small module, and an extension for them would not be cached. */
function selectPackages(project: Project, focus: string): string[] | undefined {
  const module = focus.endsWith('.go') ? findNearest(project, folderOf(focus), 'go.mod') : undefined;
  if (module === undefined) return undefined;
  const root = folderOf(module.path);
  const files = project.paths.filter((path) => path.endsWith('.go') && isAtOrBelow(path, root));
  return [files.length <= MAX_WHOLE_SUITE_GO_FILES ? posix.join(root, '...') : folderOf(focus)];
}

function listModules({ manifests }: Project): ManifestText[] {
  return manifests.filter(({ path }) => path.endsWith('go.mod'));
}

function selectModules(project: Project): ManifestText[] {
  return project.selected?.flatMap((folder) => findNearest(project, folder, 'go.mod') ?? []) ?? listModules(project);
}

function toPatterns({ path }: ManifestText, { selected }: Project): string[] {
  return selected?.map((folder) => `./${posix.relative(`/${folderOf(path)}`, `/${folder}`)}`) ?? ['./...'];
}

/** A workspace selects versions for all its modules together, and go refuses to work in one that it does not list. */
function toEnv({ path }: ManifestText, project: Project): Record<string, string> {
  const folder = folderOf(path);
  return findNearest(project, folder, 'go.work') && !findGoWorkspace(folder, project) ? { GOWORK: 'off' } : {};
}

function toOptions(module: ManifestText, project: Project, { env }: InstallOutcome): StepOptions {
  return { folder: folderOf(module.path), env: { ...env, ...toEnv(module, project) } };
}

function parseRequired(text: string): Dependency[] {
  return [...text.matchAll(REQUIRED)].map(([, name = '', version = '']) => [name, version]);
}

async function downloadAll(session: InstallSession, options: StepOptions): Promise<InstallOutcome> {
  const result = await session.run(['go', 'mod', 'download'], options);
  return result.ok ? {} : toFailure('go mod download', result, options);
}

/** Other errors in the packages are not the installation's: the tests report them. */
async function downloadImports(
  session: InstallSession,
  args: readonly string[],
  options: StepOptions,
): Promise<InstallOutcome> {
  const result = await loadPackages(session, args, options);
  return result.ok && result.output.match(FAILED_MODULE) === null ? {} : toFailure('go list', result, options);
}

function toFailure(command: string, result: StepResult, { folder = '' }: StepOptions): InstallOutcome {
  const names = [...result.output.matchAll(FAILED_MODULE)].flatMap(([, name]) => name ?? []);
  return {
    lacking: names.length > 0 ? names : ['the modules of go.mod'],
    problems: [describeFailure(command, folder, result)],
  };
}

/** Unlike `go mod tidy`, keeps a module that no file imports yet. */
async function updateSums(
  session: InstallSession,
  added: readonly Dependency[],
  { folder = '', env }: StepOptions,
): Promise<InstallOutcome> {
  const options = { folder, env: { ...env, GOWORK: 'off', GOFLAGS: '-modcacherw -mod=mod' } };
  const modules = added.map(([name, where]) => `${name}@${where.split(' ')[0]}`);
  const result = await session.run(['go', 'get', '--', ...modules], options);
  await loadPackages(session, ['./...'], options);
  return result.ok ? {} : { problems: [describeFailure('go get', folder, result)] };
}
