import { posix } from 'node:path';
import { folderOf, isAtOrBelow } from '#lib/repository-paths.ts';
import { readNpmAccess } from '../../registries/access/npm.ts';
import type { InstallSession, StepResult } from '../../registries/session.ts';
import { describeFailure, type InstallOutcome, type ManifestText, type Project } from '../ecosystem.ts';
import { convertToNpm } from './pnpm-manifests.ts';
import { restrictToRegistry } from './registry-only.ts';
import { filterMembers, NPM_LOCKS, readSelection } from './selection.ts';

export interface FolderInstall {
  readonly session: InstallSession;
  readonly project: Project;
  readonly folder: string;
  readonly updatesLocks: boolean;
  /** Directories of the fetched runtimes. */
  readonly bins: readonly string[];
}

/** There, the repository's .npmrc does not apply. */
export const OUTSIDE_REPOSITORY = '../tmp';
const NOT_FETCHED_NOTE = 'These packages are missing, because packages are installed only from the registry: ';
/** Messages of npm about a package that its registry does not have. */
const NOT_IN_REGISTRY =
  /'((?:@[\w.-]+\/)?[\w.-]+)@[^']*' (?:is not in this registry|could not be found)|No matching version found for ((?:@[\w.-]+\/)?[\w.-]+)@/;
const NPM_FLAGS = [
  '--include=dev',
  '--no-audit',
  '--no-fund',
  '--loglevel=error',
  '--fetch-retries=1',
  '--fetch-retry-mintimeout=1000',
  '--cache=/tmp/npm',
];

/** Installs a runtime or a package manager outside the repository. */
export function fetchTools(session: InstallSession, prefix: string, args: readonly string[]): Promise<StepResult> {
  return session.run(['npm', 'install', '--prefix', prefix, ...NPM_FLAGS, ...args], { folder: OUTSIDE_REPOSITORY });
}

export function toPathEnv(bins: readonly (string | undefined)[]): Record<string, string> {
  const path = bins.filter((bin) => bin !== undefined).join(':');
  return path === '' ? {} : { PATH: path };
}

/** Installs exactly what the lock file says. Without one, or if the manifest differs from it, installs current versions. */
export async function installWithNpm({
  session,
  project,
  folder,
  updatesLocks,
  bins,
}: FolderInstall): Promise<InstallOutcome> {
  const own = project.manifests.filter(({ path }) => isAtOrBelow(path, folder) && path.endsWith('package.json'));
  const locks = project.manifests.filter(
    ({ path }) => folderOf(path) === folder && NPM_LOCKS.includes(posix.basename(path)),
  );
  const converted = convertToNpm(own, project.text('pnpm-workspace.yaml'));
  const { files, leftOut: removed, hosts } = restrict([...converted, ...locks]);
  const leftOut = omitUnselected(removed, converted, project);
  const problems = leftOut.length === 0 ? [] : [`${NOT_FETCHED_NOTE}${leftOut.join(', ').slice(0, 500)}`];
  if (leftOut.length > 0 && hosts.length > 0)
    problems.push(
      `${hosts[0]} is not an allowed registry on this node. To allow it, set ${readNpmAccess(process.env).hints.allow}.`,
    );
  const isRewritten = removed.length > 0 || converted.some(({ text }, index) => text !== own[index]?.text);
  if (isRewritten) for (const { path, text } of files) await session.write(path, text);
  // No scripts run: `prepare` would build the base, and tests of a change would then pass on that build.
  const flags = ['--ignore-scripts', ...NPM_FLAGS, ...toWorkspaceFlags(filterMembers(project, folder))];
  const run = (...args: string[]) => session.run(['npm', ...args, ...flags], { folder, env: toPathEnv(bins) });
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

function restrict(files: readonly ManifestText[]) {
  return restrictToRegistry(files, ...readNpmAccess(process.env).registries.map(({ prefix }) => prefix));
}

/** Omits the names that only packages outside the selection require. */
function omitUnselected(names: readonly string[], manifests: readonly ManifestText[], project: Project) {
  const isSelected = ({ path }: ManifestText) => readSelection(project)?.packages.includes(folderOf(path)) ?? true;
  const needed = restrict(manifests.filter(isSelected)).leftOut;
  const others = restrict(manifests.filter((each) => !isSelected(each))).leftOut;
  return names.filter((name) => needed.includes(name) || !others.includes(name));
}

function toWorkspaceFlags(members: readonly string[] | undefined): readonly string[] {
  if (members === undefined) return [];
  if (members.length === 0) return ['--workspaces=false'];
  return ['--include-workspace-root', ...members.map((path) => `--workspace=./${path}`)];
}

export function describeUnlocked(command: string, folder: string, failure: StepResult): string {
  return `Versions may differ from the lock file, because ${describeFailure(command, folder, failure)}`;
}
