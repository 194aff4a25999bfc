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
  'pyproject.toml',
  'setup.cfg',
  'setup.py',
  'tox.ini',
  'pytest.ini',
  'Pipfile',
]);
const REQUIREMENTS = /^requirements[^/]*\.txt$/;
/** Code style files; only those at the root count. */
const STYLES = new Set([
  '.editorconfig',
  'biome.json',
  '.prettierrc',
  '.prettierrc.json',
  'rustfmt.toml',
  'ruff.toml',
  'tsconfig.json',
  'CONTRIBUTING.md',
]);
const PYTHON_TEST = /(?:^|\/)(?:test_[^/]+|[^/]+_test|tests)\.py$/;
/** Folders with test input, examples or third-party code. */
const FOREIGN =
  /(?:^|\/)(?:\.[^/]+|node_modules|vendor|third[_-]party|testdata|__?fixtures__?|fixtures|examples?|dist|build|target)\//;
/** Each file costs one process to read. */
const MOST_MANIFESTS = 100;
const MOST_SAMPLES = 10;

export function isForeign(path: string): boolean {
  return FOREIGN.test(path);
}

export function isPythonTest(path: string): boolean {
  return PYTHON_TEST.test(path);
}

export function isRequirements(path: string): boolean {
  return REQUIREMENTS.test(nameOf(path));
}

/**
 * Selects the files whose texts the rules need: manifests, those closest to the root first, and a few Python tests,
 * which show the runner they were written for.
 */
export function readFrom(paths: readonly string[]): ReadonlySet<string> {
  const own = paths.filter((path) => !isForeign(path));
  const manifests = own.filter((path) => MANIFESTS.has(nameOf(path)) || isRequirements(path));
  const highest = manifests.sort((a, b) => a.split('/').length - b.split('/').length);
  return new Set([
    ...paths.filter((path) => STYLES.has(path)),
    ...highest.slice(0, MOST_MANIFESTS),
    ...own.filter(isPythonTest).slice(0, MOST_SAMPLES),
  ]);
}

/** Returns the folder of a path; the root is the empty string. */
export function folderOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

export function pathIn(folder: string, name: string): string {
  return folder === '' ? name : `${folder}/${name}`;
}

export function isWithin(path: string, folder: string): boolean {
  return folder === '' || path.startsWith(`${folder}/`);
}

/** Returns the folder and its parents, up to the root. */
export function upwards(folder: string): string[] {
  const parts = folder === '' ? [] : folder.split('/');
  return [...parts.map((_, at) => parts.slice(0, parts.length - at).join('/')), ''];
}

/** Maps each folder to the matching file names in it. */
export function foldersWith(facts: RepositoryFacts, name: RegExp): ReadonlyMap<string, readonly string[]> {
  const folders = new Map<string, string[]>();
  for (const path of facts.paths) {
    const base = nameOf(path);
    if (!name.test(base)) continue;
    const folder = folderOf(path);
    folders.set(folder, [...(folders.get(folder) ?? []), base]);
  }
  return folders;
}
