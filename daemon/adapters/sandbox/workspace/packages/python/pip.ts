import { posix } from 'node:path';
import { parseToml } from '#lib/toml.ts';
import type { InstallSession } from '../../registries/session.ts';
import { PACKAGES_DIR, WORK_DIR } from '../../sandbox-args.ts';
import { describeFailure, type InstallOutcome, limitFolders, type Project } from '../ecosystem.ts';
import { buildVersionEnv } from './git-version.ts';
import type { LocalProject, Needs } from './needs.ts';
import { parsePackageName } from './requirements.ts';
import { buildVenvEnv, createVenv, PIP_FLAGS } from './venv.ts';

/** Maximum number of packages that are skipped, one after another, until the rest can be installed. */
const MAX_MISSING = 20;
const UNAVAILABLE = /No matching distribution found for (.+)|Failed (?:to build|building wheel for) '?([\w.-]+)/;
/** pip ignores those that a project does not have. */
const USUAL_EXTRAS = ['test', 'tests', 'testing'];

type Variables = Readonly<Record<string, string>>;

/** Installs requirements into one environment, and links the repository's projects to it. */
export async function installWithPip(
  session: InstallSession,
  project: Project,
  { wanted, elsewhere, projects }: Needs,
  python: string | undefined,
): Promise<InstallOutcome> {
  const venv = `${PACKAGES_DIR}/python`;
  const problem = await createVenv(session, venv, python);
  if (problem !== undefined) return { lacking: [...elsewhere, ...listNames(wanted)], problems: [problem] };
  const env = buildVenvEnv(venv);
  const { lacking, problems } = await installAll(wanted, session, env);
  const isBuilt = (folder: string) =>
    project.has(posix.join(folder, 'setup.py')) ||
    parseToml(project.text(posix.join(folder, 'pyproject.toml')))['build-system'] !== undefined;
  const built = limitFolders(projects.map(({ folder }) => folder).filter(isBuilt)).kept;
  const unlinked = new Set(projects);
  // Projects are listed before those that they require, which pip must find installed.
  for (const local of projects.filter(({ folder }) => built.includes(folder)).reverse()) {
    const failure = await linkProject(session, project, local, env);
    if (failure === undefined) unlinked.delete(local);
    else problems.push(failure);
  }
  // A project that cannot be installed can still be imported, unless a dependency has brought a released copy of it.
  const names = [...unlinked].flatMap(({ name }) => name ?? []);
  if (names.length > 0 && wanted.length > 0) await session.run(['pip', 'uninstall', '--yes', ...names], { env });
  const roots = projects.map(({ folder }) => {
    const src = posix.join(folder, 'src');
    return posix.join(WORK_DIR, project.paths.some((path) => path.startsWith(`${src}/`)) ? src : folder);
  });
  await session.run(['sh', '-c', 'cd "$0"/lib/python*/site-packages && cat > repository.pth', venv], {
    input: `${roots.join('\n')}\n`,
  });
  return { lacking: [...elsewhere, ...lacking], problems, envByFolder: { '': env } };
}

/** Installs a project so that it is imported from the working tree. @returns what went wrong */
async function linkProject(
  session: InstallSession,
  project: Project,
  { folder, extras }: LocalProject,
  env: Variables,
): Promise<string | undefined> {
  const install = (...args: string[]) =>
    session.run(['pip', 'install', ...PIP_FLAGS, ...args], { folder, env: { ...env, ...buildVersionEnv(project) } });
  // Only setup.py and setup.cfg can name requirements that are not installed yet.
  const hasSetup = ['setup.py', 'setup.cfg'].some((name) => project.has(posix.join(folder, name)));
  const all = [...new Set([...USUAL_EXTRAS, ...extras])].filter((name) => /^[\w.-]+$/.test(name));
  const isDeclared = parseToml(project.text(posix.join(folder, 'pyproject.toml'))).project !== undefined;
  if (hasSetup && !isDeclared && (await install('--editable', `.[${all.join(',')}]`)).ok) return undefined;
  let result = await install(...(hasSetup ? [] : ['--no-deps']), '--editable', '.');
  // A note reports that no Python fits, and the tests may still work.
  if (/requires a different Python/.test(result.output))
    result = await install('--no-deps', '--ignore-requires-python', '--editable', '.');
  return result.ok ? undefined : describeFailure('pip install --editable .', folder, result);
}

async function installAll(wanted: readonly string[], session: InstallSession, env: Variables) {
  let remaining = [...wanted];
  let flags = PIP_FLAGS;
  const lacking: string[] = [];
  const problems: string[] = [];
  while (remaining.length > 0) {
    const result = await session.run(['pip', 'install', ...flags, ...remaining], { env });
    const without = lacking.length > 0 ? `The automatic installation left out only ${lacking.join(', ')}. ` : '';
    if (result.ok) return { lacking, problems: problems.map((problem) => without + problem) };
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
