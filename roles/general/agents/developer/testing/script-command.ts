import { asObject } from '../../../../../lib/json.ts';
import { resolvePath } from '../../../../../lib/resolve-path.ts';
import { findScriptManager } from '../../../../../protocols/repositories/package-managers.ts';
import { listRequiredPackages } from './dependants.ts';
import {
  findFoldersWith,
  folderOf,
  isScriptTest,
  isWithin,
  joinPath,
  listAncestors,
  type RepositoryFacts,
} from './facts.ts';
import { parseManifestFields } from './manifest-fields.ts';

const BUILD_COMMAND = /\b(?:build|compile|tsc(?! +--noEmit)|turbo|nx|wireit)\b/;
const OUTPUT_FOLDER = /(?:^|[\s"'/=])(dist|build|lib|out)\//g;
const RELATIVE_IMPORT = /(?:from|import|require)[ (]*['"](\.[^'"\n]*)['"]/g;

/** Returns the command that runs a directory's test script with its package manager, after the builds that it needs. */
export function buildScriptCommand(folder: string, facts: RepositoryFacts): string {
  const { name } = findScriptManager(folder, { has: (path) => facts.paths.includes(path), text: facts.text });
  const { pretest = '', test } = readScripts(folder, facts);
  // Yarn runs no `pretest` since version 2.
  const isModernYarn =
    name === 'yarn' && listAncestors(folder).some((each) => facts.paths.includes(joinPath(each, '.yarnrc.yml')));
  const own = `${isModernYarn ? '' : pretest} ${test}`;
  if (BUILD_COMMAND.test(own.replaceAll(OUTPUT_FOLDER, ' '))) return `${name} test`;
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
  return [...commands, `${name} test`].join(' && ');
}

function readScripts(folder: string, facts: RepositoryFacts) {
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
  return [...ordered].filter((each) => each !== folder && lacksEntryPoint(each, facts));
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
