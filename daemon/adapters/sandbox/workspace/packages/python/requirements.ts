import { asList, asObject } from '#lib/json.ts';
import { parseToml } from '#lib/toml.ts';

export interface Requirements {
  /** Requirements for pip, with their versions. */
  readonly wanted: readonly string[];
  /** Names of packages that do not come from an index. */
  readonly elsewhere: readonly string[];
}

/** The requirements in a pyproject.toml. */
export interface Pyproject {
  readonly name: string | undefined;
  readonly dependencies: readonly string[];
  readonly extras: ReadonlyMap<string, readonly string[]>;
  /** A group includes another one with the line `--group NAME`. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
}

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

/** Drops options and paths: the repository must not choose the index. */
export function classifyRequirements(lines: readonly string[]): Requirements {
  const clean = [...new Set(lines.map((line) => line.trim()))].filter((line) => line.length < MAX_LINE_CHARS);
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

/** Returns the lines without comments, hashes and `--editable`. */
export function parseRequirementsFile(text: string): string[] {
  const joined = text.replaceAll(/\\\r?\n/g, ' ').split(/\r?\n/);
  return joined
    .map((line) => line.replace(/(?:^|\s)#.*$/, '').replaceAll(/\s--hash=\S+/g, ''))
    .map((line) => line.replace(/^\s*(?:-e|--editable)[\s=]+/, '').trim());
}

export function parsePyproject(text: string | undefined): Pyproject {
  const file = parseToml(text);
  const [project, tool] = [asObject(file.project), asObject(file.tool)];
  const poetry = asObject(tool.poetry);
  const groups = new Map<string, string[]>();
  const addGroup = (name: string, lines: readonly string[]) => {
    if (lines.length > 0) groups.set(name, [...(groups.get(name) ?? []), ...lines]);
  };
  for (const [name, list] of Object.entries(asObject(file['dependency-groups']))) addGroup(name, toLines(list));
  for (const [name, group] of Object.entries(asObject(poetry.group)))
    addGroup(name, parsePoetryTable(asObject(group).dependencies));
  addGroup('dev', [...toLines(asObject(tool.uv)['dev-dependencies']), ...parsePoetryTable(poetry['dev-dependencies'])]);
  const extras = Object.entries({ ...asObject(poetry.extras), ...asObject(project['optional-dependencies']) });
  return {
    name: parsePackageName(String(project.name ?? poetry.name ?? '')),
    dependencies: [...toLines(project.dependencies), ...parsePoetryTable(poetry.dependencies)],
    extras: new Map(extras.map(([name, list]) => [name, toLines(list)])),
    groups,
  };
}

/**
 * Returns names without versions: Poetry has its own version syntax (`^1.2`), and for tests the names are close enough.
 */
function parsePoetryTable(table: unknown): string[] {
  return Object.entries(asObject(table)).flatMap(([name, wanted]) => {
    const { git, path, url } = asObject(wanted);
    const address = [git, path, url].find((each) => typeof each === 'string');
    if (name === 'python') return [];
    return [address === undefined ? name : `${name} @ ${String(address)}`];
  });
}

function toLines(list: unknown): string[] {
  return asList(list).map((each) =>
    typeof each === 'string' ? each : `--group ${String(asObject(each)['include-group'])}`,
  );
}
