import { posix } from 'node:path';
import { folderOf, isAtOrBelow, listAncestors } from '#lib/repository-paths.ts';
import { resolvePath } from '#lib/resolve-path.ts';
import { readToxEnvironment, TOX_ROOT } from '#protocols/repositories/tox.ts';
import { findFolders, type Project } from '../ecosystem.ts';
import {
  classifyRequirements,
  type Pyproject,
  parsePackageName,
  parsePyproject,
  parseRequirementsFile,
  type Requirements,
} from './requirements.ts';

/** A project of the repository, and the parts of it that are installed. */
export interface LocalProject {
  readonly folder: string;
  readonly name: string | undefined;
  readonly pyproject: Pyproject;
  readonly extras: Set<string>;
  readonly groups: Set<string>;
}

/** What tests need. The repository's own projects are never requested from an index. */
export interface Needs extends Requirements {
  readonly projects: readonly LocalProject[];
}

export const REQUIREMENTS_FILE = /(?:^|\/)(?:(?:[\w.-]+[-_])?requirements[^/]*|requirements\/[^/]+)\.txt$/;
export const PROJECT_FILE = /^(?:pyproject\.toml|setup\.py|setup\.cfg)$/;
export const TOX_FILE = /^tox\.(?:ini|toml)$/;
const IGNORED_DIRS = /(?:^|\/)(?:\.[^/]+|node_modules|vendor|docs?|examples?)\//;
export const TEST_FILE = /(?:^|\/)(?:test_[^/]+|[^/]+_test|tests)\.py$/;
const TEST_DIR = /(?:^|\/)(?:tests?|testing)(?:\/|$)/;
/** Requirements in these directories belong to the directory above. */
const SUPPORT_DIR = /(?:^|\/)(?:tests?|testing|requirements|ci)$/;
const TEST_GROUP = /^(?:tests?|testing)$/i;
/** These groups mix what tests need with tools. */
const MIXED_GROUP = /^(?:dev|develop|development|all)$/i;
/** Groups, extras and files for other work than testing. */
export const OTHER_WORK =
  /(?:^|[-_.])(?:docs?|documentation|lint(?:ers?|ing)?|style|format(?:ting)?|typing|types|type-?check(?:ing)?|mypy|pre-commit|bench(?:marks?|marking)?|examples?|release|publish)(?:[-_.]|$)/i;
const TOOL =
  /^(?:ruff|black|isort|pylint|mypy|(?:based)?pyright|ty|bandit|codespell|twine|build|nox|pdoc3?|mkautodoc|furo|myst-parser|towncrier|ipython|ipdb|asv|commitizen|python-semantic-release|(?:flake8|tox|pre-commit|sphinx|sphinxcontrib|mkdocs|mkdocstrings|types)(?:-.+)?|.+-stubs)$/;

/**
 * Returns the directory whose tests cover a file, and then the file's own project if that is another one.
 */
export function selectFolders(project: Project, focus: string): string[] {
  const owners = new Set([...findFolders(project, PROJECT_FILE), ...listRequirementFiles(project).map(ownerOf)]);
  const around = listAncestors(folderOf(focus)).filter((folder) => owners.has(folder));
  const tests = project.paths.filter((path) => TEST_FILE.test(path));
  const tested = around.find((folder) => tests.some((path) => isAtOrBelow(path, folder)));
  return [...new Set([tested ?? around[0] ?? '', around[0] ?? ''])];
}

export function listRequirementFiles({ paths }: Project): string[] {
  return paths.filter((path) => REQUIREMENTS_FILE.test(path) && !IGNORED_DIRS.test(path));
}

/** Collects the requirements of all projects in the directories that `includes` accepts, and of their tests. */
export function collectAllNeeds(project: Project, includes: (folder: string) => boolean): Needs {
  const folders = findFolders(project, PROJECT_FILE).filter(includes);
  const collector = new Collector(project, folders);
  for (const folder of folders) collector.addProject(folder);
  for (const folder of new Set([...folders, ...findFolders(project, TOX_FILE).filter(includes)]))
    collector.addTests(folder);
  for (const path of listRequirementFiles(project)) if (includes(folderOf(path))) collector.addFile(path);
  return collector.finish();
}

/**
 * Collects the requirements of some directories and of their tests, without those for documentation, linters and the like.
 * @param imports top-level modules that the repository imports: such a tool is needed after all
 */
export function collectSelectedNeeds(
  project: Project,
  folders: readonly string[],
  imports: ReadonlySet<string>,
): Needs {
  const collector = new Collector(project, findFolders(project, PROJECT_FILE), imports);
  // The root of a monorepo often names the test runner for all projects.
  const around = new Set(folders.flatMap(listAncestors));
  for (const folder of folders) collector.addProject(folder);
  for (const folder of around) collector.addTests(folder);
  for (const path of listRequirementFiles(project)) if (around.has(ownerOf(path))) collector.addFile(path);
  return collector.finish();
}

function ownerOf(path: string): string {
  let folder = folderOf(path);
  while (SUPPORT_DIR.test(folder)) folder = folderOf(folder);
  return folder;
}

/** Follows the references between projects, extras, groups and files. */
class Collector {
  readonly #project: Project;
  readonly #locals: readonly LocalProject[];
  /** Undefined if nothing is omitted. */
  readonly #imports: ReadonlySet<string> | undefined;
  readonly #added = new Set<LocalProject>();
  readonly #files = new Set<string>();
  readonly #lines: string[] = [];

  constructor(project: Project, folders: readonly string[], imports?: ReadonlySet<string>) {
    this.#project = project;
    this.#locals = folders.map((folder) => readLocalProject(project, folder));
    this.#imports = imports;
  }

  addProject(folder: string | undefined, extras: readonly string[] = []): void {
    const local = this.#locals.find((each) => each.folder === folder);
    if (local === undefined) return;
    if (!this.#added.has(local)) {
      this.#added.add(local);
      this.#addLines(local.pyproject.dependencies, local.folder, false);
    }
    for (const name of extras) this.#addList(local, 'extras', name);
  }

  addTests(folder: string): void {
    const tox = readToxEnvironment((name) => this.#project.text(posix.join(folder, name)));
    const [deps = [], extras = [], groups = []] = (['deps', 'extras', 'dependency_groups'] as const).map((setting) =>
      (tox?.read(setting) ?? []).filter((line) => line !== undefined),
    );
    this.#addLines(parseRequirementsFile(deps.join('\n').replaceAll(TOX_ROOT, '.')), folder, false);
    const local = this.#locals.find((each) => each.folder === folder);
    if (local === undefined) return;
    const isStated = this.#imports !== undefined && extras.length + groups.length > 0;
    for (const [kind, stated] of [
      ['extras', extras],
      ['groups', groups],
    ] as const) {
      const usual = [...local.pyproject[kind].keys()].filter(
        (name) => TEST_GROUP.test(name) || (!isStated && MIXED_GROUP.test(name)),
      );
      for (const name of [...stated.flatMap((line) => line.split(/[\s,]+/)), ...usual])
        this.#addList(local, kind, name);
    }
  }

  addFile(path: string | undefined): void {
    if (path === undefined || this.#files.has(path) || this.#omits(posix.basename(path))) return;
    this.#files.add(path);
    const lines = parseRequirementsFile(this.#project.text(path) ?? '');
    this.#addLines(lines, folderOf(path), !/test/.test(path), ownerOf(path));
  }

  finish(): Needs {
    const withGroups = this.#locals.filter(({ extras, groups }) => extras.size + groups.size > 0);
    return { ...classifyRequirements(this.#lines), projects: [...new Set([...this.#added, ...withGroups])] };
  }

  #addList(local: LocalProject, kind: 'extras' | 'groups', name: string): void {
    if (local[kind].has(name) || this.#omits(name)) return;
    local[kind].add(name);
    this.#addLines(local.pyproject[kind].get(name) ?? [], local.folder, MIXED_GROUP.test(name));
  }

  /** @param workDir where pip would run: it resolves the paths of projects there, and those of files in `folder` */
  #addLines(lines: readonly string[], folder: string, isMixed: boolean, workDir = folder): void {
    for (const line of lines) {
      const [, option, value = ''] = /^(-r|--requirement|--group)[\s=]*(\S+)$/.exec(line) ?? [];
      const extras = /^[^;[]*\[([^\]]*)\]/.exec(line)?.[1]?.match(/[\w.-]+/g) ?? [];
      const name = parsePackageName(line);
      // Projects among the tests are test data, whatever their names.
      const named = this.#locals.find(
        (each) => name !== undefined && each.name === name && !TEST_DIR.test(each.folder),
      );
      const own = this.#locals.find((each) => each.folder === folder);
      if (option === '--group' && own !== undefined) this.#addList(own, 'groups', value);
      else if (option !== undefined) this.addFile(resolvePath(folder, value));
      else if (line.startsWith('.')) this.addProject(resolvePath(workDir, line.replace(/[[\s].*/, '')), extras);
      else if (named !== undefined) this.addProject(named.folder, extras);
      else if (!isMixed || !this.#isUnusedTool(name ?? '')) this.#lines.push(line);
    }
  }

  #omits(name: string): boolean {
    return this.#imports !== undefined && OTHER_WORK.test(name) && !/test/i.test(name);
  }

  #isUnusedTool(name: string): boolean {
    return this.#imports !== undefined && TOOL.test(name) && !this.#imports.has(name);
  }
}

function readLocalProject(project: Project, folder: string): LocalProject {
  const text = (name: string) => project.text(posix.join(folder, name));
  const pyproject = parsePyproject(text('pyproject.toml'));
  const legacy =
    /^name *= *([\w.-]+)/m.exec(text('setup.cfg') ?? '') ??
    /\bsetup\(\s*name *= *["']([\w.-]+)/.exec(text('setup.py') ?? '');
  const name = pyproject.name ?? parsePackageName(legacy?.[1] ?? '');
  return { folder, name, pyproject, extras: new Set(), groups: new Set() };
}
