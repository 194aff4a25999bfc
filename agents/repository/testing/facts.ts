import { folderOf } from '#lib/repository-paths.ts';
import { PYTEST_FILES } from '#protocols/repositories/pytest.ts';
import { isRunnerConfig } from './runner-config.ts';

/** What the test rules read: the paths of a repository and the texts of a few files. */
export interface RepositoryFacts {
  readonly paths: readonly string[];
  /** Undefined if the file does not exist or was not read. */
  text(path: string): string | undefined;
}

const MANIFESTS = new Set([
  'package.json',
  'pnpm-workspace.yaml',
  'deno.json',
  'composer.json',
  'Makefile',
  'Cargo.toml',
  'go.mod',
  'pom.xml',
  'pyproject.toml',
  'setup.cfg',
  'setup.py',
  'tox.ini',
  'tox.toml',
  ...PYTEST_FILES,
  'Pipfile',
]);
const REQUIREMENTS = /^requirements[^/]*\.txt$/;
/** Code style files; only those at the root count. */
const STYLE_FILES = new Set([
  '.editorconfig',
  'biome.json',
  '.prettierrc',
  '.prettierrc.json',
  'rustfmt.toml',
  'ruff.toml',
  'tsconfig.json',
]);
const PYTHON_TEST = /(?:^|\/)(?:test_[^/]+|[^/]+_test|tests)\.py$/;
const SCRIPT_TEST = /(?:[._](?:test|spec)|(?:^|\/)(?:tests?|__tests__)\/[^/]+)\.[cm]?[jt]sx?$/;
/** Directories with test input, examples or third-party code. */
const IGNORED_FOLDER =
  /(?:^|\/)(?:\.[^/]+|node_modules|vendor|third[_-]party|testdata|__?fixtures__?|fixtures|examples?|dist|build|target)\//;
/** Each file costs one process to read. */
const MAX_MANIFESTS = 100;
const MAX_SAMPLES = 10;

export function isInIgnoredFolder(path: string): boolean {
  return IGNORED_FOLDER.test(path);
}

export function isPythonTest(path: string): boolean {
  return PYTHON_TEST.test(path);
}

export function isScriptTest(path: string): boolean {
  return SCRIPT_TEST.test(path);
}

export function isRequirements(path: string): boolean {
  return REQUIREMENTS.test(fileNameOf(path));
}

/**
 * Selects the files whose texts the rules need: manifests, those closest to the root first, and a few tests, which
 * show the runner they were written for and whether they need a build.
 */
export function selectFactFiles(paths: readonly string[]): ReadonlySet<string> {
  const own = paths.filter((path) => !isInIgnoredFolder(path));
  const manifests = own.filter((path) => MANIFESTS.has(fileNameOf(path)) || isRequirements(path));
  const byDepth = manifests.sort((a, b) => a.split('/').length - b.split('/').length);
  return new Set([
    ...paths.filter((path) => STYLE_FILES.has(path)),
    ...byDepth.slice(0, MAX_MANIFESTS),
    ...own.filter(isPythonTest).slice(0, MAX_SAMPLES),
    ...own.filter(isScriptTest).slice(0, MAX_SAMPLES),
    ...own
      .filter(isRunnerConfig)
      .sort((a, b) => a.split('/').length - b.split('/').length)
      .slice(0, MAX_SAMPLES),
  ]);
}

export function fileNameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

export function joinPath(folder: string, name: string): string {
  return folder === '' ? name : `${folder}/${name}`;
}

export function isWithin(path: string, folder: string): boolean {
  return folder === '' || path.startsWith(`${folder}/`);
}

/** Maps each directory to the matching file names in it. */
export function findFoldersWith(facts: RepositoryFacts, name: RegExp): ReadonlyMap<string, readonly string[]> {
  const paths = facts.paths.filter((path) => name.test(fileNameOf(path)));
  return new Map([...Map.groupBy(paths, folderOf)].map(([folder, own]) => [folder, own.map(fileNameOf)]));
}
