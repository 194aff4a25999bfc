import { posix } from 'node:path';
import { asObject } from '../../../lib/json.ts';
import { readPythonAccess } from '../registries/registries.ts';
import type { InstallSession } from '../registries/session.ts';
import { PACKAGES_DIR, WORK_DIR } from '../sandbox-args.ts';
import {
  type Dependency,
  describeFailure,
  type Ecosystem,
  findFolders,
  type InstallOutcome,
  isAtOrBelow,
  limitFolders,
  listLinkedFiles,
  type Project,
  parseToml,
} from './ecosystem.ts';
import { collectRequirements, parsePackageName, TEST_GROUP } from './requirements.ts';

const REQUIREMENTS = /(?:^|\/)(?:pyproject\.toml|tox\.ini|requirements[^/]*\.txt|requirements\/[^/]+\.txt)$/;
const LOCK_FILE = /(?:^|\/)(?:uv|poetry)\.lock$/;
const PROJECT = /^(?:pyproject\.toml|setup\.py|setup\.cfg)$/;
const IGNORED_DIRS = /(?:^|\/)(?:\.[^/]+|node_modules|vendor|docs?|examples?)\//;
/** Settings, and sources of extension modules. */
const SOURCES = /(?:^|\/)(?:setup\.(?:py|cfg)|uv\.toml|poetry\.toml)$|\.(?:c|cc|cpp|cxx|h|hpp|pyx|pxd|rs|f90)$/;
const PIP_FLAGS = [
  '--prefer-binary',
  '--no-input',
  '--no-cache-dir',
  '--disable-pip-version-check',
  '--quiet',
  '--retries=1',
];
/** Maximum number of packages that are skipped, one after another, until the rest can be installed. */
const MAX_MISSING = 20;
const UNAVAILABLE = /No matching distribution found for (.+)|Failed (?:to build|building wheel for) '?([\w.-]+)/;
const MANAGERS = { uv: 'uv==0.13.15', poetry: 'poetry==2.5.3' };
/** Build back ends that take the version from git fail without it, and the sandbox has no history. */
const VERSION_ENV = { SETUPTOOLS_SCM_PRETEND_VERSION: '0.0.0', PDM_BUILD_SCM_VERSION: '0.0.0' };

export const PYTHON: Ecosystem = {
  name: 'Python',
  manifest: new RegExp(`${REQUIREMENTS.source}|${LOCK_FILE.source}`),
  lockFile: LOCK_FILE,
  env: {
    UV_PYTHON_DOWNLOADS: 'never',
    UV_CACHE_DIR: '/tmp/uv',
    POETRY_CACHE_DIR: '/tmp/poetry',
    POETRY_KEYRING_ENABLED: 'false',
  },
  offlineEnv: { UV_NO_SYNC: '1', UV_OFFLINE: '1' },
  keeps: 'tree',
  readAccess: readPythonAccess,
  isUsed: (project) => findFolders(project, PROJECT).length + listRequirements(project, []).length > 0,
  listSources: (project) => [
    ...project.paths.filter((path) => SOURCES.test(path)),
    // These packages of the repository are copied instead of linked.
    ...listLinkedFiles(project, /(?:source = \{ directory|type = "directory"\nurl) = "([^"]+)"/g),
  ],
  listDependencies: (project) =>
    project.manifests.flatMap((file): Dependency[] => {
      if (!REQUIREMENTS.test(file.path)) return [];
      const { wanted, elsewhere } = collectRequirements([file], /./);
      const { dependencies, group } = asObject(asObject(parseToml(file.text).tool).poetry);
      const required = [...wanted, ...elsewhere].map(
        (each): Dependency => [parsePackageName(each) ?? '', `${file.path} ${each}`],
      );
      return [...required, ['', JSON.stringify([dependencies, group])]];
    }),
  async install(session, project, changed) {
    const { kept, problems } = limitFolders(findFolders(project, /^(?:uv|poetry)\.lock$/));
    const envByFolder: Record<string, Record<string, string>> = {};
    for (const [index, folder] of kept.entries()) {
      const venv = `${PACKAGES_DIR}/python-${index}`;
      const manager = project.has(posix.join(folder, 'uv.lock')) ? 'uv' : 'poetry';
      const env = { ...buildVenvEnv(venv), PATH: `${venv}/bin:${PACKAGES_DIR}/${manager}/bin` };
      const problem =
        (await createVenv(session, venv)) ??
        (await installLocked(session, project, { folder, manager, env, updatesLocks: changed !== undefined }));
      if (problem === undefined) envByFolder[folder] = env;
      else problems.push(problem, `pip was tried instead, without ${manager}.lock.`);
    }
    if (envByFolder[''] !== undefined) return { problems, envByFolder };
    const rest = await installWithPip(session, project, Object.keys(envByFolder));
    return {
      ...rest,
      problems: [...problems, ...(rest.problems ?? [])],
      envByFolder: { ...envByFolder, ...rest.envByFolder },
    };
  },
};

function listRequirements({ manifests }: Project, locked: readonly string[]) {
  return manifests.filter(
    ({ path }) =>
      REQUIREMENTS.test(path) && !IGNORED_DIRS.test(path) && !locked.some((folder) => isAtOrBelow(path, folder)),
  );
}

function buildVenvEnv(venv: string): Record<string, string> {
  return { PATH: `${venv}/bin`, VIRTUAL_ENV: venv, UV_PROJECT_ENVIRONMENT: venv, UV_PYTHON: `${venv}/bin/python3` };
}

/** Creates a virtual environment that includes the system packages, such as pip. @returns what went wrong */
async function createVenv(session: InstallSession, venv: string): Promise<string | undefined> {
  const created = await session.run(['python3', '-m', 'venv', '--system-site-packages', '--without-pip', venv], {
    folder: '../tmp',
  });
  if (!created.ok) return describeFailure('python3 -m venv', '', created);
  const script = '"$0" -m pip --version || "$0" -m ensurepip';
  await session.run(['sh', '-c', script, `${venv}/bin/python3`], { folder: '../tmp' });
  for (const name of ['pip', 'pip3'])
    await session.write(`${venv}/bin/${name}`, `#!/bin/sh\nexec ${venv}/bin/python3 -I -m pip "$@"\n`, '755');
  return undefined;
}

interface LockedInstall {
  readonly folder: string;
  readonly manager: keyof typeof MANAGERS;
  readonly env: Readonly<Record<string, string>>;
  readonly updatesLocks: boolean;
}

/** @returns what went wrong */
async function installLocked(
  session: InstallSession,
  project: Project,
  { folder, manager, env, updatesLocks }: LockedInstall,
): Promise<string | undefined> {
  const home = `${PACKAGES_DIR}/${manager}`;
  const problem = await createVenv(session, home);
  if (problem !== undefined) return problem;
  const fetched = await session.run([
    `${home}/bin/pip`,
    'install',
    ...PIP_FLAGS,
    '--ignore-installed',
    MANAGERS[manager],
  ]);
  if (!fetched.ok) return describeFailure(`pip install ${MANAGERS[manager]}`, '', fetched);
  const file = parseToml(project.text(posix.join(folder, 'pyproject.toml')));
  const poetry = asObject(asObject(file.tool).poetry);
  const select = (flag: string, ...tables: unknown[]) =>
    tables
      .flatMap((table) => Object.keys(asObject(table)).filter((name) => TEST_GROUP.test(name)))
      .map((name) => `${flag}=${name}`);
  const extras = asObject(file.project)['optional-dependencies'];
  const steps =
    manager === 'uv'
      ? [
          [
            'sync',
            '--frozen',
            '--inexact',
            '--all-packages',
            ...select('--group', file['dependency-groups']),
            ...select('--extra', extras),
          ],
        ]
      : [
          [
            'install',
            '--no-interaction',
            ...select('--with', poetry.group),
            ...select('--extras', extras, poetry.extras),
          ],
        ];
  for (const args of updatesLocks ? [['lock'], ...steps] : steps) {
    const result = await session.run([manager, ...args], {
      folder,
      env: { ...env, ...VERSION_ENV, UV_LINK_MODE: 'copy' },
    });
    if (!result.ok) return describeFailure(`${manager} ${args[0]}`, folder, result);
  }
  return undefined;
}

/** Installs the requirements of all directories without a lock file into one environment. */
async function installWithPip(
  session: InstallSession,
  project: Project,
  locked: readonly string[],
): Promise<InstallOutcome> {
  const { wanted, elsewhere } = collectRequirements(listRequirements(project, locked));
  const venv = `${PACKAGES_DIR}/python`;
  const problem = await createVenv(session, venv);
  if (problem !== undefined) return { lacking: [...elsewhere, ...listNames(wanted)], problems: [problem] };
  const env = buildVenvEnv(venv);
  const { lacking, problems } = await installAll(wanted, session, env);
  const folders = findFolders(project, PROJECT).filter((folder) => !locked.some((each) => isAtOrBelow(folder, each)));
  const has = (folder: string, name: string) => project.has(posix.join(folder, name));
  const isBuilt = (folder: string) =>
    has(folder, 'setup.py') ||
    parseToml(project.text(posix.join(folder, 'pyproject.toml')))['build-system'] !== undefined;
  for (const folder of limitFolders(folders.filter(isBuilt)).kept) {
    // Only setup.py and setup.cfg can name requirements that are not installed yet.
    const flags = has(folder, 'setup.py') || has(folder, 'setup.cfg') ? [] : ['--no-deps'];
    const result = await session.run(['pip', 'install', ...PIP_FLAGS, ...flags, '--editable', '.'], {
      folder,
      env: { ...env, ...VERSION_ENV },
    });
    if (!result.ok) problems.push(describeFailure('pip install --editable .', folder, result));
  }
  // A project that cannot be installed can still be imported.
  const roots = folders.map((folder) => {
    const src = posix.join(folder, 'src');
    return posix.join(WORK_DIR, project.paths.some((path) => path.startsWith(`${src}/`)) ? src : folder);
  });
  await session.run(['sh', '-c', 'cd "$0"/lib/python*/site-packages && cat > repository.pth', venv], {
    input: `${roots.join('\n')}\n`,
  });
  return { lacking: [...elsewhere, ...lacking], problems, envByFolder: { '': env } };
}

async function installAll(wanted: readonly string[], session: InstallSession, env: Readonly<Record<string, string>>) {
  let remaining = [...wanted];
  let flags = PIP_FLAGS;
  const lacking: string[] = [];
  const problems: string[] = [];
  while (remaining.length > 0) {
    const result = await session.run(['pip', 'install', ...flags, ...remaining], { env });
    if (result.ok) return { lacking, problems };
    if (problems.length === 0) problems.push(describeFailure('pip install', '', result));
    // An unreachable index is not contacted again.
    if (result.isRegistryUnreachable) flags = [...PIP_FLAGS, '--no-index'];
    const [, unknown, unbuilt] = UNAVAILABLE.exec(result.output) ?? [];
    const name = parsePackageName(unknown ?? unbuilt ?? '');
    if (name === undefined && !flags.includes('--only-binary=:all:')) {
      // pip does not always name the source package that it cannot build; it does name a missing wheel.
      flags = [...flags, '--only-binary=:all:'];
      continue;
    }
    const others = remaining.filter((each) => parsePackageName(each) !== name);
    if (name !== undefined) lacking.push(name);
    // Skipping a package does not help: an indirect dependency is missing, versions conflict, or there is no pip.
    if (others.length === remaining.length || lacking.length >= MAX_MISSING) break;
    remaining = others;
  }
  return { lacking: [...new Set([...lacking, ...listNames(remaining)])], problems };
}

function listNames(requirements: readonly string[]): string[] {
  return requirements.flatMap((each) => parsePackageName(each) ?? []);
}
