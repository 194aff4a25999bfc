import { posix } from 'node:path';
import { asList, asObject } from '#lib/json.ts';
import { isAtOrBelow } from '#lib/repository-paths.ts';
import { parseToml } from '#lib/toml.ts';
import { compareVersions } from '#lib/versions.ts';
import type { InstallSession } from '../../registries/session.ts';
import { PACKAGES_DIR } from '../../sandbox-args.ts';
import { describeFailure, type Project } from '../ecosystem.ts';
import { buildVersionEnv } from './git-version.ts';
import { type LocalProject, type Needs, OTHER_WORK } from './needs.ts';
import { parsePackageName } from './requirements.ts';
import { buildVenvEnv, createVenv, PIP_FLAGS } from './venv.ts';

const MANAGERS = { uv: 'uv==0.13.15', poetry: 'poetry==2.5.3' };
/** Poetry installs a project without its build back end, so this one only works as a plugin. */
const VERSION_PLUGIN = 'poetry-dynamic-versioning';

interface LockedInstall {
  /** Directory of the lock file. */
  readonly folder: string;
  readonly venv: string;
  readonly python: string | undefined;
  readonly needs: Needs;
  readonly updatesLocks: boolean;
}

/** Installs with uv or Poetry. @returns the variables for commands, or what went wrong */
export async function installLocked(
  session: InstallSession,
  project: Project,
  { folder, venv, python, needs, updatesLocks }: LockedInstall,
): Promise<{ readonly env: Record<string, string> } | { readonly problems: readonly string[] }> {
  const uvLock = project.text(posix.join(folder, 'uv.lock'));
  const manager = uvLock === undefined ? 'poetry' : 'uv';
  const fail = (problem: string) => ({ problems: [problem, `pip was tried instead, without ${manager}.lock.`] });
  const home = `${PACKAGES_DIR}/${manager}`;
  const problem =
    (await createVenv(session, venv, python)) ?? (await createVenv(session, home, selectHost(project, python)));
  if (problem !== undefined) return fail(problem);
  const hasPlugin =
    manager === 'poetry' && project.text(posix.join(folder, 'pyproject.toml'))?.includes(`[tool.${VERSION_PLUGIN}]`);
  const fetched = await session.run([
    `${home}/bin/pip`,
    'install',
    ...PIP_FLAGS,
    '--ignore-installed',
    MANAGERS[manager],
    ...(hasPlugin ? [VERSION_PLUGIN] : []),
  ]);
  if (!fetched.ok) return fail(describeFailure(`pip install ${MANAGERS[manager]}`, '', fetched));
  const env = { ...buildVenvEnv(venv), PATH: `${venv}/bin:${home}/bin` };
  const isNarrow = project.selected !== undefined;
  const install =
    uvLock === undefined ? buildPoetryArgs(folder, needs, isNarrow) : buildUvArgs(folder, uvLock, needs, isNarrow);
  const versionEnv = buildVersionEnv(project);
  // Dependencies that are built from source must not get the project's version.
  const dependencies =
    Object.keys(versionEnv).length === 0 ? [] : [[...install, manager === 'uv' ? '--no-install-local' : '--no-root']];
  const compile = manager === 'uv' ? '--compile-bytecode' : '--compile';
  const steps = [
    ...(updatesLocks ? [{ args: ['lock'], more: versionEnv }] : []),
    ...dependencies.map((args) => ({ args: manager === 'uv' ? args : [...args, compile], more: {} })),
    { args: [...install, compile], more: versionEnv },
  ];
  for (const { args, more } of steps) {
    const result = await session.run([manager, ...args], { folder, env: { ...env, ...more, UV_LINK_MODE: 'copy' } });
    if (!result.ok) return fail(describeFailure(`${manager} ${args[0]}`, folder, result));
  }
  return { env };
}

/** Whether the lock file in `folder` covers the project in `member`. */
export function isLocked(project: Project, folder: string, member: string): boolean {
  const uvLock = project.text(posix.join(folder, 'uv.lock'));
  if (folder === member) return uvLock !== undefined || project.has(posix.join(folder, 'poetry.lock'));
  const source = `"${posix.relative(`/${folder}`, `/${member}`)}"`;
  const isProject = project.has(posix.join(member, 'pyproject.toml'));
  const lock = uvLock ?? project.text(posix.join(folder, 'poetry.lock'));
  return isAtOrBelow(member, folder) && lock !== undefined && (!isProject || lock.includes(source));
}

/** The managers may require a newer Python than the project. A sandbox has only the default and the selected one. */
function selectHost({ runtimes = [] }: Project, python: string | undefined): string | undefined {
  const available = runtimes.filter(({ isDefault, program }) => isDefault || program === python);
  return available.sort((a, b) => compareVersions(b.version, a.version))[0]?.program;
}

function buildUvArgs(folder: string, lock: string, needs: Needs, isNarrow: boolean): string[] {
  const { package: list, manifest } = parseToml(isNarrow ? lock : '');
  const packages = asList(list).map(asObject);
  const members = needs.projects.filter(
    (each) => each.folder === folder || asList(asObject(manifest).members).includes(each.name),
  );
  const args = [
    'sync',
    '--frozen',
    '--inexact',
    '--all-packages',
    ...toFlags('--group', members, 'groups'),
    ...toFlags('--extra', members, 'extras'),
  ];
  if (!isNarrow) return args;
  // uv cannot install a part of a group, so the packages that nothing needs are excluded by name.
  const local = needs.projects.map(({ name }) => name);
  const needed = new Set<unknown>([...needs.wanted.map(parsePackageName), ...needs.elsewhere, ...local]);
  const byName = Map.groupBy(packages, ({ name }) => name);
  for (const name of needed) {
    for (const each of byName.get(name) ?? []) {
      const optional = local.some((own) => own === name) ? [] : Object.values(asObject(each['optional-dependencies']));
      for (const dependency of [each.dependencies, ...optional].flatMap(asList)) needed.add(asObject(dependency).name);
    }
  }
  const excluded = [...byName.keys()].filter((name) => !needed.has(name));
  return [...args, '--no-default-groups', ...excluded.map((name) => `--no-install-package=${String(name)}`)];
}

function buildPoetryArgs(folder: string, { projects }: Needs, isNarrow: boolean): string[] {
  const own = projects.filter((each) => each.folder === folder);
  const others = own.flatMap(({ pyproject, groups }) =>
    [...pyproject.groups.keys()].filter((name) => isNarrow && OTHER_WORK.test(name) && !groups.has(name)),
  );
  return [
    'install',
    '--no-interaction',
    ...toFlags('--with', own, 'groups'),
    ...toFlags('--extras', own, 'extras'),
    ...others.map((name) => `--without=${name}`),
  ];
}

/** The managers reject names that no project defines. */
function toFlags(flag: string, projects: readonly LocalProject[], kind: 'extras' | 'groups'): string[] {
  const names = projects.flatMap((each) => [...each[kind]].filter((name) => each.pyproject[kind].has(name)));
  return [...new Set(names)].map((name) => `${flag}=${name}`);
}
