import { posix } from 'node:path';
import { asObject, type JsonObject } from '../../../lib/json.ts';
import { type ManifestText, parseToml } from './ecosystem.ts';

export interface Requirements {
  /** Requirements for pip, with their versions. */
  readonly wanted: readonly string[];
  /** Names of packages that do not come from an index. */
  readonly elsewhere: readonly string[];
}

/** Usual names of groups and extras that tests need. */
export const TEST_GROUP = /^(?:tests?|testing|dev|develop|development|all)$/i;
const NAME = String.raw`[A-Za-z0-9](?:[\w.-]*[A-Za-z0-9])?`;
const VERSION = String.raw`(?:===?|[<>~!]=|[<>])\s*[\w.*+!-]+`;
/**
 * A name with extras, versions and a condition, but without a URL:
 * https://packaging.python.org/specifications/dependency-specifiers/
 */
const REQUIREMENT = new RegExp(
  String.raw`^${NAME}\s*(?:\[[\w\s,.-]*\])?\s*\(?(?:${VERSION}(?:\s*,\s*${VERSION})*)?\)?\s*(?:;[\w\s.'"<>=!~()]*)?$`,
);
const MAX_LINE_CHARS = 500;

/** Returns what the manifests of a repository require, including the groups and extras with these names. */
export function collectRequirements(manifests: readonly ManifestText[], groups = TEST_GROUP): Requirements {
  const lines = manifests.flatMap(({ path, text }) => {
    const name = posix.basename(path);
    if (name === 'pyproject.toml') return parsePyproject(text, groups);
    return name === 'tox.ini' ? parseToxDeps(text) : parseRequirementsFile(text);
  });
  const clean = [
    ...new Set(lines.map((line) => line.trim()).filter((line) => line !== '' && line.length < MAX_LINE_CHARS)),
  ];
  const isWanted = (line: string) => REQUIREMENT.test(line);
  const names = clean.filter((line) => !isWanted(line)).flatMap((line) => parsePackageName(line) ?? []);
  return { wanted: clean.filter(isWanted), elsewhere: [...new Set(names)] };
}

/** Returns the name of the required package, normalised as pip does. */
export function parsePackageName(requirement: string): string | undefined {
  const egg = /[#&]egg=([\w.-]+)/.exec(requirement)?.[1];
  const name = egg ?? new RegExp(`^${NAME}(?=\\s*(?:[[(<>=!~;@]|$)|\\s+-)`).exec(requirement)?.[0];
  return name?.toLowerCase().replaceAll(/[-_.]+/g, '-');
}

/** Drops options: other files are read anyway, and the repository must not choose the index. */
function parseRequirementsFile(text: string): string[] {
  const joined = text.replaceAll(/\\\r?\n/g, ' ').split(/\r?\n/);
  return joined
    .map((line) => line.replace(/(?:^|\s)#.*$/, '').replaceAll(/\s--hash=\S+/g, ''))
    .map((line) => line.replace(/^\s*(?:-e|--editable)[\s=]+/, ''))
    .filter((line) => !/^\s*(?:-|\.|\/)/.test(line));
}

function parseToxDeps(text: string): string[] {
  const deps = /^deps\s*=[^\S\n]*(.*(?:\n[^\S\n]+.*)*)/m.exec(text)?.[1] ?? '';
  return parseRequirementsFile(deps).filter((line) => !/[{}]/.test(line));
}

function parsePyproject(text: string, wantedGroups: RegExp): string[] {
  const file = parseToml(text);
  const project = asObject(file.project);
  const groups = { ...asObject(project['optional-dependencies']), ...asObject(file['dependency-groups']) };
  const testRequirements = Object.entries(groups).flatMap(([name, wanted]) =>
    wantedGroups.test(name) ? asStrings(wanted) : [],
  );
  return [
    ...asStrings(project.dependencies),
    ...testRequirements,
    ...parsePoetryDeps(asObject(asObject(file.tool).poetry), wantedGroups),
  ];
}

/**
 * Returns names without versions: Poetry has its own version syntax (`^1.2`), and for tests the names are close enough.
 */
function parsePoetryDeps(poetry: JsonObject, wantedGroups: RegExp): string[] {
  const groups = Object.entries(asObject(poetry.group)).filter(([name]) => wantedGroups.test(name));
  const tables = [poetry, ...groups.map(([, group]) => asObject(group))].map(({ dependencies }) => dependencies);
  const names = [...tables, poetry['dev-dependencies']].flatMap((table) => Object.entries(asObject(table)));
  return names.flatMap(([name, wanted]) => {
    const { git, path, url } = asObject(wanted);
    const address = [git, path, url].find((each) => typeof each === 'string');
    if (name === 'python') return [];
    return [address === undefined ? name : `${name} @ ${String(address)}`];
  });
}

function asStrings(value: unknown): string[] {
  return Array.isArray(value) ? value.filter((each): each is string => typeof each === 'string') : [];
}
