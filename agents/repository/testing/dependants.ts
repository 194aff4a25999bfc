import { asObject } from '#lib/json.ts';
import { parseToml } from '#lib/toml.ts';
import { parseXml, selectTexts } from '#lib/xml.ts';
import { findFoldersWith, isWithin, joinPath, type RepositoryFacts } from './facts.ts';
import { parseManifestFields } from './manifest-fields.ts';
import type { TestSuite } from './suite.ts';

interface Module {
  readonly folder: string;
  /** Undefined if nothing can require it. */
  readonly name: string | undefined;
  /** The tokens of its manifests, which include the names of its dependencies. */
  readonly words: ReadonlySet<string>;
}

interface Language {
  readonly manifest: RegExp;
  parseName(text: string): string | undefined;
  /** Returns the part of a manifest that names requirements. Default: all of it. */
  selectRequirements?(text: string): string;
}

function parseTomlName(text: string): string | undefined {
  const file = parseToml(text);
  const names = [file.package, file.project, asObject(file.tool).poetry].map((table) => asObject(table).name);
  return names.find((name) => typeof name === 'string');
}

const PYTHON_MANIFEST = /^(?:pyproject\.toml|setup\.(?:py|cfg)|requirements[^/]*\.txt)$/;

/** The manifests of each language whose modules can use one another by path, without naming a package. */
const PATH_IMPORTING: readonly RegExp[] = [
  /^(?:package\.json|deno\.jsonc?)$/,
  PYTHON_MANIFEST,
  /^(?:Gemfile|Rakefile|\.rspec)$|\.gemspec$/,
  /^(?:composer\.json|phpunit\.xml(?:\.dist)?)$/,
  /^mix\.exs$/,
  /^(?:gradlew|(?:build|settings)\.gradle(?:\.kts)?)$/,
  /\.(?:sln|csproj)$/,
];

const LANGUAGES: readonly Language[] = [
  {
    manifest: /^package\.json$/,
    parseName: (text) => String(parseManifestFields(text).name ?? '') || undefined,
    selectRequirements: (text) => listRequiredPackages(text).join(' '),
  },
  { manifest: /^go\.mod$/, parseName: (text) => /^module\s+"?([^\s"]+)/m.exec(text)?.[1] },
  { manifest: /^Cargo\.toml$/, parseName: parseTomlName },
  {
    manifest: PYTHON_MANIFEST,
    parseName: (text) => parseTomlName(text) ?? /\bname\s*=\s*["']?([\w.-]+)/.exec(text)?.[1],
  },
  { manifest: /^pom\.xml$/, parseName: (text) => selectTexts(parseXml(text).root, 'artifactId')[0] },
];

/** Returns the names of the packages that a package.json requires in any way. */
export function listRequiredPackages(text: string | undefined): string[] {
  const kinds = Object.entries(parseManifestFields(text)).filter(([name]) => /dependencies$/i.test(name));
  return kinds.flatMap(([, packages]) => Object.keys(asObject(packages)));
}

/** Adds to each suite the modules of the repository that it depends on. Errs on the side of too many. */
export function addDependencies(suites: readonly TestSuite[], facts: RepositoryFacts): readonly TestSuite[] {
  const languages = LANGUAGES.map((language) => listModules(language, facts));
  const groups = listOpenGroups(suites, facts);
  return suites.map((suite) => {
    const needs = languages.flatMap((modules) => findRequired(suite.folder, modules));
    const mayNeed = groups.flatMap((group) => (group.includes(suite.folder) ? group : []));
    const others = [...new Set(mayNeed)].filter((folder) => folder !== suite.folder);
    return { ...suite, ...(needs.length > 0 && { needs }), ...(others.length > 0 && { mayNeed: others }) };
  });
}

/** Returns groups of directories that can import one another without declaring it. */
function listOpenGroups(suites: readonly TestSuite[], facts: RepositoryFacts): readonly (readonly string[])[] {
  const listFolders = (manifest: RegExp) => [...findFoldersWith(facts, manifest).keys()];
  const goModules = listFolders(/^go\.mod$/);
  const goWorkspaces = listFolders(/^go\.work$/).map((root) => goModules.filter((each) => isWithin(`${each}/`, root)));
  const byPath = PATH_IMPORTING.map(listFolders);
  const known = new Set([...byPath.flat(), ...LANGUAGES.flatMap(({ manifest }) => listFolders(manifest))]);
  // Such as the directories of Makefiles.
  const unknown = suites.map(({ folder }) => folder).filter((folder) => !known.has(folder));
  return [...goWorkspaces, ...byPath, unknown];
}

function listModules({ manifest, parseName, selectRequirements }: Language, facts: RepositoryFacts): Module[] {
  return [...findFoldersWith(facts, manifest)].map(([folder, names]) => {
    const texts = names.map((name) => facts.text(joinPath(folder, name)) ?? '');
    const name = texts.map(parseName).find((each) => each !== undefined);
    const words = normalize(texts.map(selectRequirements ?? String).join(' ')).match(/[\w@./~-]+/g);
    return { folder, name: name === undefined ? undefined : normalize(name), words: new Set(words) };
  });
}

function normalize(text: string): string {
  return text.toLowerCase().replaceAll('_', '-');
}

/** Follows requirements through any number of modules. */
function findRequired(folder: string, modules: readonly Module[]): string[] {
  const reached = new Set(modules.filter((each) => each.folder === folder));
  for (const { words } of reached)
    for (const other of modules) if (other.name !== undefined && words.has(other.name)) reached.add(other);
  return [...reached].map((each) => each.folder).filter((each) => each !== folder);
}
