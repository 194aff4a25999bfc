import { posix } from 'node:path';
import { asList, asObject } from '../../../lib/json.ts';
import { findScriptManager } from '../../../protocols/repositories/package-managers.ts';
import { PUBLIC_NPM, readNpmAccess } from '../registries/registries.ts';
import type { InstallSession, StepResult } from '../registries/session.ts';
import { PACKAGES_DIR } from '../sandbox-args.ts';
import {
  type Dependency,
  describeFailure,
  type Ecosystem,
  findFolders,
  folderOf,
  type InstallOutcome,
  isAtOrBelow,
  limitFolders,
  listLinkedFiles,
  type Project,
} from './ecosystem.ts';
import { convertToNpm } from './pnpm-manifests.ts';
import { DEPENDENCY_KINDS, parseFields, restrictToRegistry } from './registry-only.ts';

const NPM_LOCKS = ['package-lock.json', 'npm-shrinkwrap.json'];
const LOCK_FILE = /(?:^|\/)(?:package-lock\.json|npm-shrinkwrap\.json|pnpm-lock\.yaml|yarn\.lock)$/;
const SETTINGS = /(?:^|\/)(?:\.npmrc|\.yarnrc(?:\.yml)?|\.pnpmfile\.[cm]js)$|(?:^|\/)(?:\.yarn|patches)\//;
const NOT_FETCHED_NOTE = 'These packages are missing, because packages are installed only from the registry: ';
/** Messages of npm about a package that its registry does not have. */
const NOT_IN_REGISTRY =
  /'((?:@[\w.-]+\/)?[\w.-]+)@[^']*' (?:is not in this registry|could not be found)|No matching version found for ((?:@[\w.-]+\/)?[\w.-]+)@/;
/** No scripts run: `prepare` would build the base, and tests of a change would then pass on that build. */
const NPM_FLAGS = [
  '--ignore-scripts',
  '--include=dev',
  '--no-audit',
  '--no-fund',
  '--loglevel=error',
  '--fetch-retries=1',
  '--fetch-retry-mintimeout=1000',
  '--cache=/tmp/npm',
];
/** Default pnpm versions by the first digit of `lockfileVersion`, for repositories that do not pin one. */
const PNPM_VERSIONS: Readonly<Record<string, string>> = { 5: '7.33.7', 6: '8.15.9' };
const PNPM_VERSION = '10.34.10';
const YARN_CLASSIC_VERSION = '1.22.22';
const YARN_VERSION = '4.19.0';

export const JAVASCRIPT: Ecosystem = {
  name: 'JavaScript',
  manifest: new RegExp(
    `^(?!.*node_modules/).*(?:(?:^|/)(?:package\\.json|pnpm-workspace\\.yaml)$|${LOCK_FILE.source})`,
  ),
  lockFile: LOCK_FILE,
  env: { npm_config_update_notifier: 'false' },
  offlineEnv: { YARN_ENABLE_NETWORK: 'false' },
  keeps: 'tree',
  readAccess: readNpmAccess,
  isUsed: (project) => findInstallFolders(project).length > 0,
  listSources(project) {
    // pnpm and yarn copy such packages of the repository instead of linking them.
    if (project.manifests.some(({ text }) => /"injected": *true|injectWorkspacePackages: *true/.test(text)))
      return project.paths;
    return [...project.paths.filter((path) => SETTINGS.test(path)), ...listLinkedFiles(project, /": *"file:([^"]+)"/g)];
  },
  listDependencies: ({ manifests }) =>
    manifests.flatMap(({ path, text }): Dependency[] => {
      if (path.endsWith('pnpm-workspace.yaml')) return [['', text]];
      if (!path.endsWith('package.json')) return [];
      const fields = parseFields(text);
      const required = DEPENDENCY_KINDS.flatMap((kind) =>
        Object.entries(asObject(fields[kind])).map(([name, spec]): Dependency => [name, `${path} ${kind} ${spec}`]),
      );
      return [
        ...required,
        ['', JSON.stringify([fields.overrides, fields.resolutions, fields.pnpm, fields.workspaces])],
      ];
    }),
  async install(session, project, changed) {
    const { kept, problems } = limitFolders(findInstallFolders(project));
    const outcomes: InstallOutcome[] = [];
    for (const folder of kept)
      outcomes.push(await installFolder({ session, project, folder, updatesLocks: changed !== undefined }));
    return {
      lacking: outcomes.flatMap(({ lacking = [] }) => lacking),
      problems: [...outcomes.flatMap((each) => each.problems ?? []), ...problems],
      envByFolder: Object.assign({}, ...outcomes.map(({ envByFolder }) => envByFolder)),
    };
  },
  cleanLock(renewed, previous) {
    const own = readNpmAccess(process.env)
      .registries.slice(2, 3)
      .map(({ prefix }) => prefix);
    return own.reduce(
      (text, prefix) => (previous.includes(prefix) ? text : text.replaceAll(prefix, PUBLIC_NPM)),
      renewed,
    );
  },
};

interface FolderInstall {
  readonly session: InstallSession;
  readonly project: Project;
  readonly folder: string;
  readonly updatesLocks: boolean;
}

/** Returns where a package manager must run: at the root of a workspace, and in each other project that needs one. */
function findInstallFolders(project: Project): readonly string[] {
  const has = (folder: string, name: string) => project.has(posix.join(folder, name));
  const fieldsOf = (folder: string) => parseFields(project.text(posix.join(folder, 'package.json')) ?? '');
  const folders = findFolders(project, /^(?:package\.json|pnpm-workspace\.yaml)$/);
  const roots = folders.filter(
    (folder) => has(folder, 'pnpm-workspace.yaml') || fieldsOf(folder).workspaces !== undefined,
  );
  return folders.filter((folder) => {
    const isLocked = [...NPM_LOCKS, 'pnpm-lock.yaml', 'yarn.lock'].some((name) => has(folder, name));
    if (!isLocked && roots.some((root) => root !== folder && isAtOrBelow(folder, root))) return false;
    const { dependencies, devDependencies, workspaces } = fieldsOf(folder);
    const needsPackages = [dependencies, devDependencies, workspaces].some(
      (each) => Object.keys(asObject(each)).length + asList(each).length > 0,
    );
    return needsPackages || findScriptManager(folder, project).name !== 'npm';
  });
}

async function installFolder(install: FolderInstall): Promise<InstallOutcome> {
  const { session, project, folder, updatesLocks } = install;
  const { name, version } = findScriptManager(folder, project);
  if (name === 'npm') return installWithNpm(install);
  const manager = name === 'pnpm' ? describePnpm(install, version) : describeYarn(install, version);
  const prefix = `${PACKAGES_DIR}/${manager.package.replace('/', '-')}`;
  const env = { ...manager.env, PATH: `${prefix}/node_modules/.bin` };
  const envByFolder = { [folder]: env };
  const options = NPM_FLAGS.filter((flag) => flag !== '--ignore-scripts');
  const fetched = await session.run(['npm', 'install', '--prefix', prefix, ...options, manager.package], {
    folder: '../tmp',
  });
  const run = (args: readonly string[]) =>
    session.run([name, 'install', ...args], { folder, env: { ...env, ...manager.installEnv } });
  const frozen =
    fetched.ok && !updatesLocks && project.has(posix.join(folder, manager.lock))
      ? await run(manager.frozen)
      : undefined;
  if (frozen?.ok === true) return { envByFolder };
  const open = fetched.ok ? await run(manager.open) : fetched;
  if (open.ok)
    return { envByFolder, problems: frozen === undefined ? [] : [describeUnlocked(`${name} install`, folder, frozen)] };
  const problem = describeFailure(fetched.ok ? `${name} install` : `npm install ${manager.package}`, folder, open);
  const lacking = [`the packages of ${name}`];
  if (updatesLocks) return { envByFolder, lacking, problems: [problem] };
  // Unlike the other package managers, npm can skip packages that do not come from the registry.
  await session.run(['find', '.', '-name', 'node_modules', '-prune', '-exec', 'rm', '-rf', '{}', '+'], { folder });
  const rest = await installWithNpm(install);
  return {
    envByFolder,
    lacking: rest.lacking ?? lacking,
    problems: [problem, `npm was tried instead, without ${manager.lock}.`],
  };
}

interface Manager {
  /** Name and version in the registry. */
  readonly package: string;
  readonly lock: string;
  /** Arguments of `install` that keep the lock file, and those that update it. */
  readonly frozen: readonly string[];
  readonly open: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly installEnv?: Readonly<Record<string, string>>;
}

function describePnpm({ project, folder }: FolderInstall, version: string | undefined): Manager {
  const lock = 'pnpm-lock.yaml';
  const format = /^lockfileVersion: '?(\d)/m.exec(project.text(posix.join(folder, lock)) ?? '')?.[1] ?? '';
  const flags = ['--ignore-scripts', '--reporter=append-only', '--store-dir=/tmp/pnpm', `--registry=${PUBLIC_NPM}`];
  return {
    package: `pnpm@${version ?? PNPM_VERSIONS[format] ?? PNPM_VERSION}`,
    lock,
    frozen: ['--frozen-lockfile', ...flags],
    open: ['--no-frozen-lockfile', ...flags],
    // Otherwise pnpm mistakes the copied repository for a changed one, and installs again.
    env: { pnpm_config_verify_deps_before_run: 'false' },
    installEnv: { XDG_CACHE_HOME: '/tmp/cache' },
  };
}

function describeYarn({ project, folder }: FolderInstall, named: string | undefined): Manager {
  const lock = 'yarn.lock';
  const version =
    named ?? (/^__metadata:/m.test(project.text(posix.join(folder, lock)) ?? '') ? YARN_VERSION : YARN_CLASSIC_VERSION);
  if (version.startsWith('1.')) {
    const open = ['--ignore-scripts', '--ignore-engines', '--non-interactive', '--cache-folder=/tmp/yarn'];
    return { package: `yarn@${version}`, lock, frozen: ['--frozen-lockfile', ...open], open, env: {} };
  }
  const open = [version.startsWith('2.') ? '--skip-builds' : '--mode=skip-build'];
  return {
    package: `@yarnpkg/cli-dist@${version}`,
    lock,
    frozen: ['--immutable', ...open],
    open,
    env: { YARN_GLOBAL_FOLDER: `${PACKAGES_DIR}/yarn`, YARN_ENABLE_TELEMETRY: 'false' },
    installEnv: { YARN_ENABLE_IMMUTABLE_INSTALLS: 'false', YARN_NPM_REGISTRY_SERVER: PUBLIC_NPM },
  };
}

/** Installs exactly what the lock file says. Without one, or if the manifest differs from it, installs current versions. */
async function installWithNpm({ session, project, folder, updatesLocks }: FolderInstall): Promise<InstallOutcome> {
  const own = project.manifests.filter(({ path }) => isAtOrBelow(path, folder) && path.endsWith('package.json'));
  const locks = project.manifests.filter(
    ({ path }) => folderOf(path) === folder && NPM_LOCKS.includes(posix.basename(path)),
  );
  const converted = convertToNpm(own, project.text('pnpm-workspace.yaml'));
  const { files, leftOut } = restrictToRegistry([...converted, ...locks], process.env.npm_config_registry);
  const problems = leftOut.length === 0 ? [] : [`${NOT_FETCHED_NOTE}${leftOut.join(', ').slice(0, 500)}`];
  const isRewritten = leftOut.length > 0 || converted.some(({ text }, index) => text !== own[index]?.text);
  if (isRewritten) for (const { path, text } of files) await session.write(path, text);
  const run = (...args: string[]) => session.run(['npm', ...args, ...NPM_FLAGS], { folder });
  const frozen = locks.length > 0 && !updatesLocks ? await run('ci') : undefined;
  if (frozen?.ok === true) return { lacking: leftOut, problems };
  const open = ['install', ...(locks.length > 0 ? [] : ['--no-package-lock'])];
  let result = await run(...open);
  if (!result.ok && result.output.includes('ERESOLVE') && !(updatesLocks && locks.length > 0)) {
    const conflict = describeFailure('npm install', folder, result);
    result = await run(...open, '--legacy-peer-deps');
    if (result.ok && !updatesLocks) problems.push(`Installed with --legacy-peer-deps, because ${conflict}`);
  } else if (result.ok && frozen !== undefined) problems.push(describeUnlocked('npm ci', folder, frozen));
  if (result.ok) return { lacking: leftOut, problems };
  const [, unknown, unversioned] = NOT_IN_REGISTRY.exec(result.output) ?? [];
  return {
    lacking: [...leftOut, unknown ?? unversioned ?? 'the packages of npm'],
    problems: [describeFailure('npm install', folder, result), ...problems],
  };
}

function describeUnlocked(command: string, folder: string, failure: StepResult): string {
  return `Versions may differ from the lock file, because ${describeFailure(command, folder, failure)}`;
}
