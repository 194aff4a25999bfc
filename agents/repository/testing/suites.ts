import { asObject } from '#lib/json.ts';
import { folderOf, isAtOrBelow, listAncestors } from '#lib/repository-paths.ts';
import { readCargoWorkspace } from '#protocols/repositories/cargo-workspace.ts';
import { findScriptManager } from '#protocols/repositories/package-managers.ts';
import type { RepositorySettings } from '#protocols/repositories/repository-settings.ts';
import { addDependencies } from './dependants.ts';
import { findFoldersWith, isInIgnoredFolder, isWithin, joinPath, type RepositoryFacts } from './facts.ts';
import { parseManifestFields } from './manifest-fields.ts';
import { isCargoMember, isRecursiveScript, listMavenRoots } from './members.ts';
import { detectPythonSuites } from './python-suites.ts';
import { buildScriptCommand } from './script-command.ts';
import { type TestSuite, withCountOptions } from './suite.ts';

type SuiteDetector = (facts: RepositoryFacts) => readonly TestSuite[];

/** Suites beyond this number are listed, but not run. */
export const MAX_SUITES = 10;

/**
 * Finds the test commands of a repository: those set in its `.mindmesh.yaml`, otherwise those that its files imply. A
 * monorepo has several. All of them work without a network.
 */
export function detectTestSuites(
  facts: RepositoryFacts,
  configured: RepositorySettings['tests'] = [],
): readonly TestSuite[] {
  const own: RepositoryFacts = { ...facts, paths: facts.paths.filter((path) => !isInIgnoredFolder(path)) };
  if (configured.length > 0) return addDependencies(configured.map(toConfiguredSuite), own);
  const found = DETECTORS.flatMap((detect) => detect(own));
  // A Makefile usually calls a command that was already detected.
  const fromMake = detectMakeSuites(own).filter(
    ({ folder }) => !found.some((each) => isAtOrBelow(each.folder, folder)),
  );
  const sorted = [...found, ...fromMake].sort((a, b) => (a.folder < b.folder ? -1 : a.folder > b.folder ? 1 : 0));
  return addDependencies(sorted, own);
}

/**
 * Selects the suites whose directory contains a changed file, then those that depend on such a directory; all suites if there
 * is none.
 */
export function selectAffectedSuites(suites: readonly TestSuite[], changed: Iterable<string>): readonly TestSuite[] {
  const paths = [...changed];
  const touched = suites.filter(({ folder }) => paths.some((path) => isWithin(path, folder)));
  const folders = new Set(suites.flatMap(({ folder, needs = [], mayNeed = [] }) => [folder, ...needs, ...mayNeed]));
  // A file belongs to the nearest module above it.
  const modules = paths.map((path) => listAncestors(folderOf(path)).find((folder) => folders.has(folder)));
  const select = (kind: 'needs' | 'mayNeed') =>
    suites.filter((suite) => suite[kind]?.some((each) => modules.includes(each)));
  const affected = new Set([...touched, ...select('needs'), ...select('mayNeed')]);
  return affected.size > 0 ? [...affected] : suites;
}

/** Files that define what a test command does: all of the file, or one field of it. */
const DEFINITIONS: Readonly<Record<string, 'all' | 'scripts' | 'tasks'>> = {
  Makefile: 'all',
  Rakefile: 'all',
  'tox.ini': 'all',
  'tox.toml': 'all',
  gradlew: 'all',
  'package.json': 'scripts',
  'deno.json': 'tasks',
};

/** Returns the file by which a change redefines the command of a suite; undefined if it does not. */
export async function findEditedDefinition(
  { folder, because }: TestSuite,
  changed: ReadonlyMap<string, string | null>,
  read: (path: string) => Promise<string | undefined>,
): Promise<string | undefined> {
  for (const [name, part] of Object.entries(DEFINITIONS)) {
    const path = joinPath(folder, name);
    const text = changed.get(path);
    // A command set in the repository's settings may call any of these.
    if (text === undefined || (name !== because && because !== SETTINGS_FILE)) continue;
    const before = await read(path);
    const extractDefinition = (content: string | undefined) =>
      part === 'all' ? content : JSON.stringify(parseManifestFields(content)[part]);
    if (extractDefinition(text ?? undefined) !== extractDefinition(before)) return path;
  }
  return undefined;
}

const SETTINGS_FILE = '.mindmesh.yaml';

function toConfiguredSuite({ folder, command }: RepositorySettings['tests'][number]): TestSuite {
  const clean = folder.replace(/^(?:\.?\/)+/, '').replace(/\/+$/, '');
  return {
    folder: clean === '.' ? '' : clean,
    argv: ['sh', '-c', withCountOptions(command)],
    shown: command.replaceAll(/\s+/g, ' ').trim(),
    because: SETTINGS_FILE,
  };
}

/** A test script takes precedence over the test runners of Node and Bun. */
function detectScriptSuites(facts: RepositoryFacts): readonly TestSuite[] {
  const folders = findFoldersWith(facts, /^(?:package\.json|deno\.jsonc?|pnpm-workspace\.yaml|lerna\.json)$/);
  const readManifest = (folder: string) => parseManifestFields(facts.text(joinPath(folder, 'package.json')));
  const hasScript = (folder: string) => hasTestScript(readManifest(folder).scripts);
  const coversMembers = (folder: string) => {
    const names = folders.get(folder) ?? [];
    const hasMembers = names.some((name) => /^(?:pnpm-workspace|lerna)\./.test(name));
    const { workspaces, scripts } = readManifest(folder);
    return (hasMembers || workspaces !== undefined) && isRecursiveScript(scripts);
  };
  const findOwners = (test: RegExp) =>
    new Set(
      facts.paths
        .filter((path) => test.test(path))
        .map((path) => listAncestors(folderOf(path)).find((folder) => folders.has(folder))),
    );
  const withNodeTests = findOwners(/[._]test\.[cm]?js$/);
  const withBunTests = findOwners(/[._](?:test|spec)\.[cm]?[jt]sx?$/);
  const usesBun = (folder: string) =>
    findScriptManager(folder, { has: (path) => facts.paths.includes(path), text: facts.text }).name === 'bun';
  return [...folders].flatMap(([folder, names]) => {
    if (listAncestors(folder).slice(1).some(coversMembers)) return [];
    const suite = (shown: string, because: string) => [createSuite(folder, shown.split(' '), because)];
    if (hasScript(folder)) {
      const shown = buildScriptCommand(folder, facts);
      return [
        { folder, argv: shown.includes('&&') ? ['sh', '-c', shown] : shown.split(' '), shown, because: 'package.json' },
      ];
    }
    const deno = names.find((name) => name.startsWith('deno.'));
    if (deno !== undefined) return suite('deno test --cached-only', deno);
    if (withBunTests.has(folder) && usesBun(folder)) return suite('bun test', 'package.json');
    return withNodeTests.has(folder) && names.includes('package.json') ? suite('node --test', 'package.json') : [];
  });
}

/** The script that `npm init` writes always fails. */
function hasTestScript(scripts: unknown): boolean {
  const { test } = asObject(scripts);
  return typeof test === 'string' && test.trim() !== '' && !/no test specified/.test(test);
}

function detectGoSuites(facts: RepositoryFacts): readonly TestSuite[] {
  const argv = ['go', 'test', '-json', './...'];
  return [...findFoldersWith(facts, /^go\.mod$/).keys()].map((folder) => ({
    folder,
    argv,
    shown: 'go test ./...',
    because: 'go.mod',
  }));
}

function detectCargoSuites(facts: RepositoryFacts): readonly TestSuite[] {
  // Fuzz targets depend on their crate, but have no tests.
  const isFuzzer = (folder: string) => /^cargo-fuzz *= *true/m.test(facts.text(joinPath(folder, 'Cargo.toml')) ?? '');
  const folders = [...findFoldersWith(facts, /^Cargo\.toml$/).keys()].filter((folder) => !isFuzzer(folder));
  const isWorkspace = (folder: string) => readCargoWorkspace(folder, facts) !== undefined;
  return folders
    .filter((folder) => !isCargoMember(folder, facts))
    .map((folder) => {
      const argv = ['cargo', 'test', '--offline', ...(isWorkspace(folder) ? ['--workspace'] : [])];
      // Otherwise the first target with a failure hides all later ones.
      return { ...createSuite(folder, argv, 'Cargo.toml'), argv: [...argv, '--no-fail-fast'] };
    });
}

const MAVEN_COMMAND = 'mvn --offline --batch-mode test';
/** Tools whose topmost manifest covers everything below it; the first matching name wins. */
const TOPMOST: readonly (readonly [name: RegExp, command: string])[] = [
  [/^gradlew$/, 'sh ./gradlew --offline test'],
  [/^(?:build|settings)\.gradle(?:\.kts)?$/, 'gradle --offline test'],
  [/^mix\.exs$/, 'mix test'],
  [/^phpunit\.xml(?:\.dist)?$/, 'php vendor/bin/phpunit'],
  [/^\.rspec$/, 'bundle exec rspec'],
  [/^Rakefile$/, 'bundle exec rake test'],
  [/\.sln$/, 'dotnet test --no-restore'],
  [/\.csproj$/, 'dotnet test --no-restore'],
];

function detectTopmostSuites(facts: RepositoryFacts): readonly TestSuite[] {
  // Maven takes precedence over Gradle, because an old Gradle wrapper does not run on a new JDK.
  const maven = listMavenRoots(facts).map((folder) => createSuite(folder, MAVEN_COMMAND.split(' '), 'pom.xml'));
  const suites = [...maven];
  for (const [name, command] of TOPMOST) {
    for (const [folder, [because = '']] of findFoldersWith(facts, name)) {
      const isCovered = suites.some((each) => isAtOrBelow(folder, each.folder));
      if (!isCovered) suites.push(createSuite(folder, command.split(' '), because));
    }
  }
  const isNested = ({ folder }: TestSuite) =>
    suites.some((each) => each.folder !== folder && isAtOrBelow(folder, each.folder));
  return suites.filter((suite) => maven.includes(suite) || !isNested(suite));
}

function detectMakeSuites(facts: RepositoryFacts): readonly TestSuite[] {
  return [...findFoldersWith(facts, /^Makefile$/).keys()].flatMap((folder) => {
    const text = facts.text(joinPath(folder, 'Makefile')) ?? '';
    const target = ['test', 'check'].find((name) => new RegExp(`^${name}\\s*:(?!=)`, 'm').test(text));
    return target === undefined ? [] : [createSuite(folder, ['make', target], 'Makefile')];
  });
}

function createSuite(folder: string, argv: readonly string[], because: string): TestSuite {
  return { folder, argv, shown: argv.join(' '), because };
}

const DETECTORS: readonly SuiteDetector[] = [
  detectScriptSuites,
  detectPythonSuites,
  detectGoSuites,
  detectCargoSuites,
  detectTopmostSuites,
];
