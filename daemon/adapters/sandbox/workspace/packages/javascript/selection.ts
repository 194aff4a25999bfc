import { posix } from 'node:path';
import { asList, asObject, type JsonObject } from '#lib/json.ts';
import { folderOf, isAtOrBelow, listAncestors } from '#lib/repository-paths.ts';
import { parseYaml } from '#lib/yaml.ts';
import { findScriptManager } from '#protocols/repositories/package-managers.ts';
import { findFolders, type Project } from '../ecosystem.ts';
import { DEPENDENCY_KINDS, parseFields } from './registry-only.ts';
import { findRuntimePin } from './runtime-pins.ts';

export const NPM_LOCKS = ['package-lock.json', 'npm-shrinkwrap.json'];
const LOCKS = [...NPM_LOCKS, 'pnpm-lock.yaml', 'yarn.lock', 'bun.lock', 'bun.lockb'];
/** Packages that the tests of other packages do not need. */
const AUXILIARY =
  /(?:^|[/-])(?:bench(?:marks?)?|perf|examples?|samples?|demos?|docs?|website|www|playgrounds?|templates?|fixtures)(?:\/|$)/;
const MAX_WORKSPACE_GLOBS = 200;

export function readManifest(project: Project, folder: string): JsonObject {
  return parseFields(project.text(posix.join(folder, 'package.json')) ?? '');
}

/**
 * Returns the directories of the packages that the tests of a file need. The first entry is the directory whose pins
 * apply, so that packages without pins of their own can share an installation.
 */
export function selectPackages(project: Project, focus: string): readonly string[] | undefined {
  const around = listAncestors(folderOf(focus)).filter((folder) => isPackage(project, folder));
  const [own] = around;
  if (own === undefined) return undefined;
  const members = around.flatMap((root) => listMembers(project, root));
  // Tests that run from the root of a workspace can import any member without declaring it.
  const isSelfContained = members.includes(own) && asObject(readManifest(project, own).scripts).test !== undefined;
  const tests = ['test', 'tests'].map((name) => posix.join(own, name)).filter((folder) => isPackage(project, folder));
  const needed = new Set([
    ...around,
    ...tests,
    ...(isSelfContained ? [] : members.filter((each) => !AUXILIARY.test(each))),
  ]);
  const byName = new Map(members.map((folder) => [readManifest(project, folder).name, folder]));
  for (const folder of needed) {
    const fields = readManifest(project, folder);
    for (const [name, spec] of DEPENDENCY_KINDS.flatMap((kind) => Object.entries(asObject(fields[kind])))) {
      const path = /^(?:file:|link:|portal:|workspace:(?=\.))(.+)/.exec(String(spec))?.[1];
      const target = path === undefined ? byName.get(name) : posix.join(folder, path).replace(/^\.$|\/$/, '');
      if (target !== undefined && isPackage(project, target)) needed.add(target);
    }
  }
  const pins = [findRuntimePin(project, 'node', own), findRuntimePin(project, 'bun', own)];
  const pinned = listAncestors(own).find((folder) => pins.some((pin) => pin && folderOf(pin.path) === folder));
  return [pinned ?? '', ...[...needed].sort()];
}

/** Decodes the result of `selectPackages`; undefined if everything is installed. */
export function readSelection({ selected }: Project) {
  const [pinFolder, ...packages] = selected ?? [];
  return pinFolder === undefined ? undefined : { pinFolder, packages };
}

/** Returns the directories of the packages that are installed or tested. */
export function listPackages(project: Project): readonly string[] {
  return readSelection(project)?.packages ?? findFolders(project, /^(?:package\.json|pnpm-workspace\.yaml)$/);
}

/** Returns where a package manager must run: at the root of a workspace, and in each other project that needs one. */
export function findInstallFolders(project: Project): readonly string[] {
  const folders = listPackages(project);
  const members = new Set(folders.flatMap((root) => listMembers(project, root)));
  const roots = folders.filter((folder) => listWorkspaceGlobs(project, folder) !== undefined);
  const isCovered = (folder: string) =>
    project.selected === undefined
      ? roots.some((root) => root !== folder && isAtOrBelow(folder, root))
      : members.has(folder);
  return folders.filter((folder) => {
    if (isCovered(folder) && !LOCKS.some((name) => project.has(posix.join(folder, name)))) return false;
    const { dependencies, devDependencies, workspaces } = readManifest(project, folder);
    const needsPackages = [dependencies, devDependencies, workspaces].some(
      (each) => Object.keys(asObject(each)).length + asList(each).length > 0,
    );
    return needsPackages || findScriptManager(folder, project).name !== 'npm';
  });
}

/** Returns the members of a workspace to install, relative to its root; undefined for all. */
export function filterMembers(project: Project, root: string): readonly string[] | undefined {
  const members = listMembers(project, root);
  const selected = members.filter((folder) => readSelection(project)?.packages.includes(folder) ?? true);
  return selected.length === members.length
    ? undefined
    : selected.map((folder) => posix.relative(`/${root}`, `/${folder}`));
}

/** A manifest with only `type` or an entry point configures a directory of the package around it. */
function isPackage(project: Project, folder: string): boolean {
  const fields = readManifest(project, folder);
  return (
    ['name', 'scripts', 'workspaces', ...DEPENDENCY_KINDS].some((field) => fields[field] !== undefined) ||
    project.has(posix.join(folder, 'pnpm-workspace.yaml'))
  );
}

function listMembers(project: Project, root: string): string[] {
  const globs = listWorkspaceGlobs(project, root) ?? [];
  const matches = (folder: string, glob: string) =>
    posix.matchesGlob(folder, posix.join(root, glob).replace(/\/$/, ''));
  const isMember = (folder: string) =>
    globs.some((glob) => !glob.startsWith('!') && matches(folder, glob)) &&
    !globs.some((glob) => glob.startsWith('!') && matches(folder, glob.slice(1)));
  const folders = project.manifests
    .filter(({ path }) => path.endsWith('/package.json'))
    .map(({ path }) => folderOf(path));
  return folders.filter((folder) => folder !== root && isMember(folder));
}

/** Returns undefined if the directory is not the root of a workspace. */
function listWorkspaceGlobs(project: Project, folder: string): readonly string[] | undefined {
  const yaml = project.text(posix.join(folder, 'pnpm-workspace.yaml'));
  const listed = yaml === undefined ? readManifest(project, folder).workspaces : parseYaml(yaml);
  if (listed === undefined) return undefined;
  const globs = asList(Array.isArray(listed) ? listed : asObject(listed).packages).map(String);
  // Many wildcards or alternatives would take exponential time to match.
  return globs
    .filter((glob) => glob.length <= 200 && glob.split(/\*+|[{(]/).length <= 4 && !/\.\.\w/.test(glob))
    .slice(0, MAX_WORKSPACE_GLOBS);
}
