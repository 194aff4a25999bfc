import { posix } from 'node:path';
import { findScriptManager } from '#protocols/repositories/package-managers.ts';
import { PUBLIC_NPM } from '../../registries/access/npm.ts';
import { PACKAGES_DIR } from '../../sandbox-args.ts';
import { describeFailure, type InstallOutcome } from '../ecosystem.ts';
import { describeUnlocked, type FolderInstall, fetchTools, installWithNpm, toPathEnv } from './npm.ts';
import { filterMembers } from './selection.ts';

/** Default pnpm versions by the first digit of `lockfileVersion`, for repositories that do not pin one. */
const PNPM_VERSIONS: Readonly<Record<string, string>> = { 5: '7.33.7', 6: '8.15.9' };
const PNPM_VERSION = '10.34.10';
const YARN_CLASSIC_VERSION = '1.22.22';
const YARN_VERSION = '4.19.0';
const DESCRIBE_MANAGER = { pnpm: describePnpm, yarn: describeYarn, bun: describeBun };
const BINARY_LOCK_PROBLEM =
  'Cannot update bun.lockb, which is binary. Convert it with `bun install --save-text-lockfile`.';

/** Installs the packages of one project or workspace with its package manager, or with npm if that fails. */
export async function installFolder(install: FolderInstall): Promise<InstallOutcome> {
  const { session, project, folder, updatesLocks, bins } = install;
  const { name, version } = findScriptManager(folder, project);
  if (name === 'npm') return installWithNpm(install);
  const manager = DESCRIBE_MANAGER[name](install, version);
  if (updatesLocks && manager.lock === 'bun.lockb') return { problems: [BINARY_LOCK_PROBLEM] };
  const prefix = `${PACKAGES_DIR}/${manager.package?.replace('/', '-')}`;
  const bin = manager.package && `${prefix}/node_modules/.bin`;
  const envByFolder = { [folder]: { ...manager.env, ...toPathEnv([bin]) } };
  const env = { ...manager.env, ...toPathEnv([...bins, bin]) };
  const fetched = manager.package ? await fetchTools(session, prefix, [manager.package]) : { ok: true, output: '' };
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
  /** Name and version in the registry; undefined if the runtime is the package manager. */
  readonly package?: string;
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
  const flags = [
    '--ignore-scripts',
    '--reporter=append-only',
    '--store-dir=/tmp/pnpm',
    `--registry=${PUBLIC_NPM}`,
    ...toFilters(filterMembers(project, folder), '.'),
  ];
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

/** https://bun.com/docs/pm/cli/install */
function describeBun({ project, folder }: FolderInstall): Manager {
  const isBinary = !project.has(posix.join(folder, 'bun.lock')) && project.has(posix.join(folder, 'bun.lockb'));
  const open = ['--ignore-scripts', '--no-progress', ...toFilters(filterMembers(project, folder), './')];
  return {
    lock: isBinary ? 'bun.lockb' : 'bun.lock',
    frozen: ['--frozen-lockfile', ...open],
    open,
    env: {},
    installEnv: { BUN_INSTALL_CACHE_DIR: '/tmp/bun' },
  };
}

function toFilters(members: readonly string[] | undefined, root: string): readonly string[] {
  return members === undefined ? [] : [root, ...members.map((path) => `./${path}`)].map((path) => `--filter=${path}`);
}
