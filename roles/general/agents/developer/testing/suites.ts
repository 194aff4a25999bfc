import type { RepositorySettings } from '../../../../../protocols/repository-settings.ts';
import { folderOf, foldersWith, isForeign, isWithin, pathIn, type RepositoryFacts, upwards } from './facts.ts';
import { fieldsOfJson } from './fields-of-json.ts';
import { pythonSuites } from './python-suites.ts';
import { countable, type TestSuite } from './suite.ts';

type Rule = (facts: RepositoryFacts) => readonly TestSuite[];

/** Suites beyond this number are listed, but not run. */
export const MOST_SUITES = 10;

/**
 * Finds the test commands of a repository: those set in its `.mindmesh.yaml`, otherwise those that its files imply. A
 * monorepo has several. All of them work without a network.
 */
export function testSuitesOf(facts: RepositoryFacts, set: RepositorySettings['tests'] = []): readonly TestSuite[] {
  if (set.length > 0) return set.map(suiteOfSetting);
  const own: RepositoryFacts = { ...facts, paths: facts.paths.filter((path) => !isForeign(path)) };
  const found = RULES.flatMap((rule) => rule(own));
  // A Makefile mostly calls what was already found.
  const more = makeSuites(own).filter(({ folder }) => !found.some((each) => isAtOrBelow(each.folder, folder)));
  return [...found, ...more].sort((a, b) => (a.folder < b.folder ? -1 : a.folder > b.folder ? 1 : 0));
}

/** Selects the suites whose folder contains a changed file; all suites if there is none. */
export function suitesFor(suites: readonly TestSuite[], changed: Iterable<string>): readonly TestSuite[] {
  const paths = [...changed];
  const touched = suites.filter(({ folder }) => paths.some((path) => isWithin(path, folder)));
  return touched.length > 0 ? touched : suites;
}

/** Files that define what a test command does: all of the file, or one field of it. */
const DEFINITIONS: Readonly<Record<string, 'all' | 'scripts' | 'tasks'>> = {
  Makefile: 'all',
  Rakefile: 'all',
  'tox.ini': 'all',
  gradlew: 'all',
  'package.json': 'scripts',
  'deno.json': 'tasks',
};

/** Returns the file by which a change redefines the command of a suite; undefined if it does not. */
export async function definitionEdited(
  { folder, because }: TestSuite,
  changed: ReadonlyMap<string, string | null>,
  read: (path: string) => Promise<string | undefined>,
): Promise<string | undefined> {
  for (const [name, part] of Object.entries(DEFINITIONS)) {
    const path = pathIn(folder, name);
    const text = changed.get(path);
    // A command set in the repository's settings may call any of these.
    if (text === undefined || (name !== because && because !== SETTINGS)) continue;
    const before = await read(path);
    const partOf = (of: string | undefined) => (part === 'all' ? of : JSON.stringify(fieldsOfJson(of)[part]));
    if (partOf(text ?? undefined) !== partOf(before)) return path;
  }
  return undefined;
}

const SETTINGS = '.mindmesh.yaml';

function suiteOfSetting({ folder, command }: RepositorySettings['tests'][number]): TestSuite {
  const clean = folder.replace(/^(?:\.?\/)+/, '').replace(/\/+$/, '');
  return {
    folder: clean === '.' ? '' : clean,
    argv: ['sh', '-c', countable(command)],
    shown: command.replaceAll(/\s+/g, ' ').trim(),
    because: SETTINGS,
  };
}

function isAtOrBelow(folder: string, other: string): boolean {
  return folder === other || isWithin(folder, other);
}

/**
 * A test script takes precedence over Node's own test runner. npm runs it whichever package manager wrote the lock
 * file, because the packages are already installed.
 */
function scriptSuites(facts: RepositoryFacts): readonly TestSuite[] {
  const folders = foldersWith(facts, /^(?:package\.json|deno\.jsonc?|pnpm-workspace\.yaml|lerna\.json)$/);
  const manifestOf = (folder: string) => fieldsOfJson(facts.text(pathIn(folder, 'package.json')));
  const hasScript = (folder: string) => isScript(manifestOf(folder).scripts);
  const isWorkspaceRoot = (folder: string) => {
    const names = folders.get(folder) ?? [];
    const hasMembers = names.some((name) => /^(?:pnpm-workspace|lerna)\./.test(name));
    return (hasMembers || manifestOf(folder).workspaces !== undefined) && hasScript(folder);
  };
  const scriptless = new Set(
    facts.paths
      .filter((path) => /[._]test\.[cm]?js$/.test(path))
      .map((path) => upwards(folderOf(path)).find((folder) => folders.has(folder))),
  );
  return [...folders].flatMap(([folder, names]) => {
    // The workspace root runs the tests of its members.
    if (upwards(folder).slice(1).some(isWorkspaceRoot)) return [];
    const suite = (shown: string, because: string) => [suiteOf(folder, shown.split(' '), because)];
    if (hasScript(folder)) return suite('npm test', 'package.json');
    const deno = names.find((name) => name.startsWith('deno.'));
    if (deno !== undefined) return suite('deno test --cached-only', deno);
    return scriptless.has(folder) && names.includes('package.json') ? suite('node --test', 'package.json') : [];
  });
}

/** The script that `npm init` writes always fails. */
function isScript(scripts: unknown): boolean {
  const test: unknown = typeof scripts === 'object' && scripts !== null && 'test' in scripts ? scripts.test : undefined;
  return typeof test === 'string' && test.trim() !== '' && !/no test specified/.test(test);
}

function goSuites(facts: RepositoryFacts): readonly TestSuite[] {
  const argv = ['go', 'test', '-json', './...'];
  return [...foldersWith(facts, /^go\.mod$/).keys()].map((folder) => ({
    folder,
    argv,
    shown: 'go test ./...',
    because: 'go.mod',
  }));
}

function cargoSuites(facts: RepositoryFacts): readonly TestSuite[] {
  const folders = [...foldersWith(facts, /^Cargo\.toml$/).keys()];
  const isWorkspace = (folder: string) => /^\[workspace\]/m.test(facts.text(pathIn(folder, 'Cargo.toml')) ?? '');
  return folders
    .filter((folder) => !upwards(folder).slice(1).some(isWorkspace))
    .map((folder) => {
      const argv = ['cargo', 'test', '--offline', ...(isWorkspace(folder) ? ['--workspace'] : [])];
      return suiteOf(folder, argv, 'Cargo.toml');
    });
}

/** Tools whose topmost manifest covers everything below it; the first matching name wins. */
const TOPMOST: readonly (readonly [name: RegExp, command: string])[] = [
  [/^gradlew$/, 'sh ./gradlew --offline test'],
  [/^(?:build|settings)\.gradle(?:\.kts)?$/, 'gradle --offline test'],
  [/^pom\.xml$/, 'mvn --offline --batch-mode test'],
  [/^mix\.exs$/, 'mix test'],
  [/^phpunit\.xml(?:\.dist)?$/, 'php vendor/bin/phpunit'],
  [/^\.rspec$/, 'bundle exec rspec'],
  [/^Rakefile$/, 'bundle exec rake test'],
  [/\.sln$/, 'dotnet test --no-restore'],
  [/\.csproj$/, 'dotnet test --no-restore'],
];

function topmostSuites(facts: RepositoryFacts): readonly TestSuite[] {
  const suites: TestSuite[] = [];
  for (const [name, command] of TOPMOST) {
    for (const [folder, [because = '']] of foldersWith(facts, name)) {
      const isCovered = suites.some((each) => isAtOrBelow(folder, each.folder));
      if (!isCovered) suites.push(suiteOf(folder, command.split(' '), because));
    }
  }
  return suites.filter(
    ({ folder }) => !suites.some((each) => each.folder !== folder && isAtOrBelow(folder, each.folder)),
  );
}

function makeSuites(facts: RepositoryFacts): readonly TestSuite[] {
  return [...foldersWith(facts, /^Makefile$/).keys()].flatMap((folder) => {
    const text = facts.text(pathIn(folder, 'Makefile')) ?? '';
    const target = ['test', 'check'].find((name) => new RegExp(`^${name}\\s*:(?!=)`, 'm').test(text));
    return target === undefined ? [] : [suiteOf(folder, ['make', target], 'Makefile')];
  });
}

function suiteOf(folder: string, argv: readonly string[], because: string): TestSuite {
  return { folder, argv, shown: argv.join(' '), because };
}

const RULES: readonly Rule[] = [scriptSuites, pythonSuites, goSuites, cargoSuites, topmostSuites];
