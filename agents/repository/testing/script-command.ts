import { asObject, type JsonObject } from '#lib/json.ts';
import { folderOf, listAncestors } from '#lib/repository-paths.ts';
import { resolvePath } from '#lib/resolve-path.ts';
import { findScriptManager } from '#protocols/repositories/package-managers.ts';
import { listRequiredPackages } from './dependants.ts';
import { findFoldersWith, isScriptTest, isWithin, joinPath, type RepositoryFacts } from './facts.ts';
import { parseManifestFields } from './manifest-fields.ts';
import { isRunnerConfig } from './runner-config.ts';

const BUILD_COMMAND = /\b(?:build|compile|tsc(?! +--noEmit)|turbo|nx|wireit)\b/;
const OUTPUT_FOLDER = /(?:^|[\s"'/=])(dist|build|lib|out)\//g;
const RELATIVE_IMPORT = /(?:from|import|require)[ (]*['"](\.[^'"\n]*)['"]/g;

/** Returns the command that runs a directory's test script with its package manager, after the builds that it needs. */
export function buildScriptCommand(folder: string, facts: RepositoryFacts): string {
  const { name } = findScriptManager(folder, { has: (path) => facts.paths.includes(path), text: facts.text });
  // `bun test` is Bun's own runner.
  const runTest = name === 'bun' ? 'bun run test' : `${name} test`;
  const { pretest = '', test } = readScripts(folder, facts);
  // Yarn runs no `pretest` since version 2.
  const isModernYarn =
    name === 'yarn' && listAncestors(folder).some((each) => facts.paths.includes(joinPath(each, '.yarnrc.yml')));
  const own = `${isModernYarn ? '' : pretest} ${test}`;
  if (BUILD_COMMAND.test(own.replaceAll(OUTPUT_FOLDER, ' '))) return runTest;
  const unbuilt = findUnbuiltPackages(folder, facts);
  const hasBuild = (each: string) => typeof readScripts(each, facts).build === 'string';
  const isBuiltHere = unbuilt.length > 0 && unbuilt.every((each) => isWithin(each, folder)) && hasBuild(folder);
  const builds = isBuiltHere
    ? [folder]
    : [...unbuilt, ...(needsOwnBuild(folder, facts) ? [folder] : [])].filter(hasBuild);
  const commands = builds.flatMap((each) => {
    if (each === folder) return [`${name} run build`];
    const path = toRelative(folder, each);
    return /^[\w@./-]+$/.test(path) ? [`(cd ${path} && ${name} run build)`] : [];
  });
  return [...commands, runTest].join(' && ');
}

/** Returns whether the tests of a directory need files that only a build creates. */
export function needsBuildOutput(folder: string, facts: RepositoryFacts): boolean {
  return needsOwnBuild(folder, facts) || findUnbuiltPackages(folder, facts).length > 0;
}

/** Returns the joined texts of the files that configure the test runners of a directory. */
export function readRunnerConfig(folder: string, facts: RepositoryFacts): string {
  const paths = facts.paths.filter((path) => folderOf(path) === folder && isRunnerConfig(path));
  return paths.map((path) => facts.text(path)).join('\n');
}

export function readScripts(folder: string, facts: RepositoryFacts): JsonObject {
  return asObject(parseManifestFields(facts.text(joinPath(folder, 'package.json'))).scripts);
}

/** Returns the workspace packages that the directory depends on and that must be built first, in dependency order. */
function findUnbuiltPackages(folder: string, facts: RepositoryFacts): string[] {
  const packages = [...findFoldersWith(facts, /^package\.json$/).keys()].map((each) => {
    const text = facts.text(joinPath(each, 'package.json'));
    return { folder: each, name: parseManifestFields(text).name, required: listRequiredPackages(text) };
  });
  const [seen, ordered] = [new Set<string>(), new Set<string>()];
  const visit = (required: readonly string[]) => {
    for (const each of packages.filter(({ name }) => required.includes(String(name)))) {
      if (seen.has(each.folder)) continue;
      seen.add(each.folder);
      visit(each.required);
      ordered.add(each.folder);
    }
  };
  visit(packages.filter((each) => isWithin(`${each.folder}/`, folder)).flatMap(({ required }) => required));
  const isAliased = (each: string) =>
    isMappedToSources(String(packages.find((other) => other.folder === each)?.name), folder, facts);
  return [...ordered].filter((each) => each !== folder && lacksEntryPoint(each, facts) && !isAliased(each));
}

/** Returns whether the runner has aliases, and they or the `paths` of tsconfig.json name a package. */
function isMappedToSources(name: string, folder: string, facts: RepositoryFacts): boolean {
  const config = readRunnerConfig(folder, facts);
  if (!/alias|moduleNameMapper|tsconfig-?paths/i.test(config)) return false;
  const paths = /"paths"\s*:\s*\{([^}]*)/.exec(facts.text('tsconfig.json') ?? '')?.[1] ?? '';
  const keys = [...`${config}${paths}`.matchAll(/['"]([\w@/.*-]+)['"]\s*:/g)].map(([, key = '']) => key);
  return keys.some((key) => key === name || (key.endsWith('/*') && name.startsWith(key.slice(0, -1))));
}

/** Returns whether the test script or a test names something that only a build creates. */
function needsOwnBuild(folder: string, facts: RepositoryFacts): boolean {
  const script = String(readScripts(folder, facts).test);
  if ([...script.matchAll(OUTPUT_FOLDER)].some(([, name = '']) => !isTracked(joinPath(folder, name), facts)))
    return true;
  const { name } = parseManifestFields(facts.text(joinPath(folder, 'package.json')));
  return facts.paths
    .filter((path) => isWithin(path, folder) && isScriptTest(path))
    .some((path) => {
      const text = facts.text(path) ?? '';
      const targets = [...text.matchAll(RELATIVE_IMPORT)].flatMap(
        ([, target = '']) => resolvePath(folderOf(path), target) ?? [],
      );
      // Jest and Vitest mostly map the package's own name to its sources.
      const importsItself =
        targets.includes(folder) ||
        (!/jest|vitest|test:/.test(script) &&
          new RegExp(`['"]${String(name).replaceAll(/[^\w@/-]/g, '.')}['"]`).test(text));
      return (
        (importsItself && lacksEntryPoint(folder, facts)) ||
        targets.some((target) => target !== folder && !isTracked(target, facts))
      );
    });
}

function lacksEntryPoint(folder: string, facts: RepositoryFacts): boolean {
  const { exports, main } = parseManifestFields(facts.text(joinPath(folder, 'package.json')));
  const entries = JSON.stringify([exports, main]).match(/(?<=")[^"*]+\.[cm]?js(?=")/g) ?? [];
  return entries.some((entry) => !facts.paths.includes(resolvePath(folder, entry) ?? ''));
}

/** Accepts a directory, and a file with any extension: TypeScript imports `a.ts` as `a.js`. */
function isTracked(path: string, { paths }: RepositoryFacts): boolean {
  const stem = path.replace(/\.[cm]?jsx?$|\?.*/, '');
  return (
    path === '' || paths.some((each) => each === stem || each.startsWith(`${stem}/`) || each.startsWith(`${stem}.`))
  );
}

function toRelative(from: string, to: string): string {
  const ancestors = listAncestors(from);
  const up = ancestors.findIndex((each) => isWithin(`${to}/`, each));
  const rest = to.slice(ancestors[up]?.length).replace(/^\//, '');
  return `${'../'.repeat(up) || './'}${rest}`;
}
