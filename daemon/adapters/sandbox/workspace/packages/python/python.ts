import { posix } from 'node:path';
import { asObject } from '#lib/json.ts';
import { isAtOrBelow, listAncestors } from '#lib/repository-paths.ts';
import { parseToml } from '#lib/toml.ts';
import { PYTEST_FILES } from '#protocols/repositories/pytest.ts';
import { readToxEnvironment } from '#protocols/repositories/tox.ts';
import { readPythonAccess } from '../../registries/access/python.ts';
import type { InstallSession } from '../../registries/session.ts';
import { PACKAGES_DIR } from '../../sandbox-args.ts';
import {
  type Dependency,
  describeFailure,
  type Ecosystem,
  findFolders,
  type InstallOutcome,
  limitFolders,
  listLinkedFiles,
  type ManifestText,
  type Project,
} from '../ecosystem.ts';
import { chooseInterpreter, readPin } from './interpreter.ts';
import { installLocked, isLocked } from './locked.ts';
import {
  collectAllNeeds,
  collectSelectedNeeds,
  listRequirementFiles,
  PROJECT_FILE,
  REQUIREMENTS_FILE,
  selectFolders,
  TEST_FILE,
  TOX_FILE,
} from './needs.ts';
import { installWithPip } from './pip.ts';
import { classifyRequirements, parsePackageName, parsePyproject, parseRequirementsFile } from './requirements.ts';
import { PIP_FLAGS } from './venv.ts';

const SETTINGS = /(?:^|\/)(?:pyproject\.toml|setup\.(?:py|cfg)|tox\.(?:ini|toml))$/;
const LOCK_FILE = /(?:^|\/)(?:uv|poetry)\.lock$/;
/** Settings, and sources of extension modules. */
const SOURCES = /(?:^|\/)(?:uv|poetry)\.toml$|\.(?:c|cc|cpp|cxx|h|hpp|pyx|pxd|rs|f90)$/;
const LIST_IMPORTS = String.raw`grep -rhoE '^\s*(lazy +)?(import|from) +\w+' --include='*.py' --exclude=noxfile.py --exclude-dir=doc --exclude-dir=docs . | sed 's/.* //' | sort -u`;
const PYTEST_SIGNS = new Set(['conftest.py', ...PYTEST_FILES]);
const FIND_PYTEST = 'import importlib.util, sys; sys.exit(not importlib.util.find_spec("pytest"))';

export const PYTHON: Ecosystem = {
  name: 'Python',
  manifest: new RegExp([SETTINGS, REQUIREMENTS_FILE, LOCK_FILE].map(({ source }) => source).join('|')),
  pinFile: /(?:^|\/)\.python-version$/,
  runtimeKinds: ['python'],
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
  isUsed: (project) =>
    [PROJECT_FILE, TOX_FILE].some((name) => findFolders(project, name).length > 0) ||
    listRequirementFiles(project).length > 0 ||
    (readPin(project, '') !== undefined && project.paths.some((path) => TEST_FILE.test(path))),
  select: selectFolders,
  selectRuntime: (project) => chooseInterpreter(project).runtime,
  listSources: (project) => [
    ...project.paths.filter((path) => SOURCES.test(path)),
    // These packages of the repository are copied instead of linked.
    ...listLinkedFiles(project, /(?:source = \{ directory|type = "directory"\nurl) = "([^"]+)"/g),
  ],
  listDependencies: ({ manifests }) => manifests.flatMap(listDependencies),
  async install(session, project, changed) {
    const { runtime, isSupported, notes } = chooseInterpreter(project);
    const imports = await listImports(session);
    // uv and Poetry reject a Python that does not fit. Lock files must not silently stay outdated.
    const usesLocks = isSupported || changed !== undefined;
    const plan = { python: runtime?.program, imports, usesLocks, updatesLocks: changed !== undefined };
    const outcome = await (project.selected === undefined ? installEverything : installSelected)(
      session,
      project,
      plan,
    );
    const problems = [...(outcome.problems ?? [])];
    const usesPytest = imports.has('pytest') || project.paths.some((path) => PYTEST_SIGNS.has(posix.basename(path)));
    // Tests may have relied on the pytest of the default Python.
    if (problems.length === 0 && (usesPytest || runtime?.isDefault === false))
      problems.push(...(await addPytest(session, outcome)));
    // A build may import the project. Its bytecode would pass for that of a changed file with the same size and time.
    await session.run(['find', '.', '-name', '__pycache__', '-prune', '-exec', 'rm', '-rf', '{}', '+']);
    const ignoresLock = !usesLocks && project.paths.some((path) => LOCK_FILE.test(path));
    const more = ignoresLock ? ['The packages were therefore installed without the lock file.'] : [];
    return { ...outcome, problems, notes: [...notes, ...more] };
  },
};

interface InstallPlan {
  /** Path of the interpreter. */
  readonly python: string | undefined;
  readonly imports: ReadonlySet<string>;
  readonly usesLocks: boolean;
  readonly updatesLocks: boolean;
}

/** Each directory with a lock file gets its own environment, and the others share one. */
async function installEverything(
  session: InstallSession,
  project: Project,
  plan: InstallPlan,
): Promise<InstallOutcome> {
  const { kept, problems } = limitFolders(plan.usesLocks ? findFolders(project, LOCK_FILE) : []);
  const envByFolder: Record<string, Record<string, string>> = {};
  for (const [index, folder] of kept.entries()) {
    const needs = collectAllNeeds(project, (each) => each === folder);
    const result = await installLocked(session, project, {
      ...plan,
      folder,
      needs,
      venv: `${PACKAGES_DIR}/python-${index}`,
    });
    if ('env' in result) envByFolder[folder] = result.env;
    else problems.push(...result.problems);
  }
  if (envByFolder[''] !== undefined) return { problems, envByFolder };
  const needs = collectAllNeeds(
    project,
    (each) => !Object.keys(envByFolder).some((folder) => isAtOrBelow(each, folder)),
  );
  const rest = await installWithPip(session, project, needs, plan.python);
  return {
    ...rest,
    problems: [...problems, ...(rest.problems ?? [])],
    envByFolder: { ...envByFolder, ...rest.envByFolder },
  };
}

async function installSelected(session: InstallSession, project: Project, plan: InstallPlan): Promise<InstallOutcome> {
  const { selected = [] } = project;
  const [tested = ''] = selected;
  const needs = collectSelectedNeeds(project, selected, plan.imports);
  const folder = listAncestors(tested).find((each) => plan.usesLocks && isLocked(project, each, tested));
  const locked =
    folder === undefined
      ? { problems: [] }
      : await installLocked(session, project, { ...plan, folder, needs, venv: `${PACKAGES_DIR}/python-0` });
  if ('env' in locked) return { envByFolder: { '': locked.env } };
  const outcome = await installWithPip(session, project, needs, plan.python);
  return { ...outcome, problems: [...locked.problems, ...(outcome.problems ?? [])] };
}

/** Returns the top-level modules that the repository imports, spelled like names of packages. */
async function listImports(session: InstallSession): Promise<ReadonlySet<string>> {
  const { output } = await session.run(['sh', '-c', LIST_IMPORTS]);
  return new Set(output.split('\n').flatMap((line) => parsePackageName(line) ?? []));
}

/** Many projects do not list their test runner. @returns what went wrong */
async function addPytest(session: InstallSession, { envByFolder = {} }: InstallOutcome): Promise<string[]> {
  for (const env of Object.values(envByFolder)) {
    if ((await session.run(['python3', '-I', '-c', FIND_PYTEST], { env })).ok) continue;
    const result = await session.run(['pip', 'install', ...PIP_FLAGS, 'pytest'], { env });
    if (!result.ok) return [describeFailure('pip install pytest', '', result)];
  }
  return [];
}

function listDependencies({ path, text }: ManifestText): Dependency[] {
  const name = posix.basename(path);
  const tox = SETTINGS.test(path) ? readToxEnvironment((each) => (each === name ? text : undefined)) : undefined;
  const pyproject = name === 'pyproject.toml' ? text : '';
  const { dependencies, extras, groups } = parsePyproject(pyproject);
  const { wanted, elsewhere } = classifyRequirements([
    ...[dependencies, ...extras.values(), ...groups.values()].flat(),
    ...parseRequirementsFile(REQUIREMENTS_FILE.test(path) ? text : (tox?.read('deps').join('\n') ?? '')),
  ]);
  const required = [...wanted, ...elsewhere].map(
    (each): Dependency => [parsePackageName(each) ?? '', `${path} ${each}`],
  );
  // Poetry's versions are not among the requirements.
  const poetry = asObject(asObject(parseToml(pyproject).tool).poetry);
  return pyproject === '' ? required : [...required, ['', JSON.stringify([poetry.dependencies, poetry.group])]];
}
