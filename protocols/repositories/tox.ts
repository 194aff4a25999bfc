import { asList, asObject, isObject, type JsonObject } from '#lib/json.ts';
import { joinShellWords } from '#lib/shell-words.ts';
import { parseToml } from '#lib/toml.ts';

/** The environment of tox that runs a project's tests. https://tox.wiki/en/stable/config.html */
export interface ToxEnvironment {
  readonly file: string;
  /** Returns the lines of a setting after substitution. A line that only tox can fill in is undefined. */
  read(setting: ToxSetting): readonly (string | undefined)[];
}

/** Each setting also has an older name without the underscore. */
type ToxSetting = 'commands' | 'set_env' | 'change_dir' | 'deps' | 'extras' | 'dependency_groups';

/** Stand-ins for the project's directory, and for the directories that tox creates. */
export const TOX_ROOT = '<tox-root>';
export const TOX_TEMP_DIR = '/tmp/tox';

/** Returns the lines of a setting as written; undefined if the section does not have it. */
type Sections = (section: string, key: string) => readonly string[] | undefined;

const MAX_LINE_CHARS = 2_000;
const MAX_ENVIRONMENTS = 500;
/** Ends circular references. */
const MAX_SUBSTITUTIONS = 1_000;
const PYTHON_FACTOR = /^(?:py(?:3\.?(\d*))?|3\.(\d+))$/;
const CONDITION = /^([\w.!{},-]+):(?:\s+(.*))?$/;
const INNERMOST_PLACEHOLDER = /\{([^{}]*)\}/;
const REFERENCE = /^\[([^\]]+)\]([\w-]+)$/;
const VARIABLE = /^([A-Za-z_]\w*)\s*=\s*(.*)$/s;
/** Without their underscores. */
const BUILT_INS = new Map(
  Object.entries({
    toxinidir: TOX_ROOT,
    toxroot: TOX_ROOT,
    envpython: 'python3',
    '/': '/',
    ':': ':',
    ...Object.fromEntries(
      ['envtmpdir', 'envlogdir', 'envdir', 'toxworkdir', 'workdir', 'tempdir'].map((name) => [name, TOX_TEMP_DIR]),
    ),
  }),
);
const INHERITED = new Map(Object.entries({ CI: 'true', PATH: '$PATH', HOME: '$HOME', PWD: TOX_ROOT }));

/** @param text returns a file of the project's directory */
export function readToxEnvironment(text: (name: string) => string | undefined): ToxEnvironment | undefined {
  const found = findConfiguration(text);
  if (found === undefined) return undefined;
  const { file, sections } = found;
  const lookUp = (section: string, key: string) => sections(section, key) ?? sections(section, key.replace('_', ''));
  const name = selectEnvironment(lookUp('tox', 'env_list') ?? sections('tox:tox', 'envlist') ?? []);
  const applying = (lines: readonly string[] = []) => lines.flatMap((line) => applyCondition(line, name.split('-')));
  const readLines = (key: string) => applying(lookUp(`testenv:${name}`, key) ?? lookUp('testenv', key));
  const follow = (reference: string) => {
    const [, section, key = ''] = REFERENCE.exec(reference) ?? [];
    const lines = section === undefined ? undefined : lookUp(section, key);
    return lines && applying(lines);
  };
  const settings = readLines('set_env').flatMap((line) => follow(line.slice(1, -1)) ?? line);
  const variables = new Map(settings.map((line) => parseToxVariable(line) ?? ['', '']));
  let substitutions = 0;

  const resolve = (placeholder: string, own: string | undefined): string | undefined => {
    const [kind = '', ...rest] = placeholder.split(':');
    if (REFERENCE.test(placeholder)) return follow(placeholder)?.join('\n');
    if (kind === 'posargs') return rest.join(':');
    if (kind === 'tty') return rest[1] ?? '';
    if (kind !== 'env') return /^env_?name$/.test(kind) ? name : BUILT_INS.get(placeholder.replaceAll('_', ''));
    const [variable = '', ...fallback] = rest;
    // A variable that refers to itself means the inherited one.
    return (variable === own ? undefined : variables.get(variable)) ?? INHERITED.get(variable) ?? fallback.join(':');
  };
  const substitute = (line: string, own?: string): (string | undefined)[] => {
    const match = INNERMOST_PLACEHOLDER.exec(line);
    if (match === null) return line.trim() === '' ? [] : [line.trim()];
    const value = resolve(match[1] ?? '', own);
    substitutions += 1;
    if (value === undefined || substitutions > MAX_SUBSTITUTIONS || line.length > MAX_LINE_CHARS) return [undefined];
    const lines = line.replace(match[0], () => value).split('\n');
    return lines.flatMap((each) => substitute(each, own));
  };
  return {
    file,
    read(setting) {
      substitutions = 0;
      return readLines(setting).flatMap((line) =>
        substitute(line.replaceAll(/\{env_?bin_?dir\}(?:\/|\{\/\})/g, ''), parseToxVariable(line)?.[0]),
      );
    },
  };
}

/** Parses a line of `set_env`. */
export function parseToxVariable(line = ''): [name: string, value: string] | undefined {
  const [, name, value = ''] = VARIABLE.exec(line) ?? [];
  return name === undefined ? undefined : [name, value];
}

/** Searches in the order of tox. */
function findConfiguration(text: (name: string) => string | undefined) {
  for (const file of ['tox.ini', 'setup.cfg']) {
    if (/^\[(?:testenv[\]:]|tox[\]:])/m.test(text(file) ?? '')) return { file, sections: parseIni(text(file) ?? '') };
  }
  const pyproject = text('pyproject.toml') ?? '';
  const table = asObject(asObject(parseToml(pyproject.includes('tox') ? pyproject : '').tool).tox);
  if (typeof table.legacy_tox_ini === 'string')
    return { file: 'pyproject.toml', sections: parseIni(table.legacy_tox_ini) };
  if (Object.keys(table).length > 0) return { file: 'pyproject.toml', sections: toSections(table) };
  const own = text('tox.toml');
  return own ? { file: 'tox.toml', sections: toSections(parseToml(own)) } : undefined;
}

function parseIni(text: string): Sections {
  const settings = new Map<string, string[]>();
  let section = '';
  let lines: string[] = [];
  for (const line of text.replaceAll(/\\\r?\n[ \t]*/g, '').split(/\r?\n/)) {
    if (/^\s*(?:[#;]|$)/.test(line)) continue;
    const [, header, key, value = line] = /^(?:\[([^\]]+)\]|([\w-]+)\s*=(.*))/.exec(line) ?? [];
    if (header !== undefined) section = header.trim();
    if (header !== undefined || key !== undefined) lines = [];
    if (key !== undefined) settings.set(`${section} ${key}`, lines);
    const content = value.replace(/\s#.*/, '').trim();
    if (content !== '') lines.push(content);
  }
  return (name, key) => settings.get(`${name} ${key}`);
}

/** Presents the TOML format as the INI format. */
function toSections(table: JsonObject): Sections {
  return (section, key) => {
    const named = asObject(table.env)[section.replace('testenv:', '')];
    const value = asObject(section === 'tox' ? table : section === 'testenv' ? table.env_run_base : named)[key];
    if (value === undefined) return undefined;
    const entries = Array.isArray(value) ? value : [value];
    if (key === 'commands') return entries.map((command) => toCommand(Array.isArray(command) ? command : [command]));
    if (!/^set_?env$/.test(key)) return entries.map(toText);
    const variables = entries.flatMap((each) => Object.entries(asObject(each)));
    return variables.filter(([name]) => !/^[a-z]+$/.test(name)).map(([name, each]) => `${name}=${toText(each)}`);
  };
}

function toCommand(words: readonly unknown[]): string {
  const texts = words.flatMap((word) =>
    isObject(word) && word.replace === 'posargs' ? asList(word.default).map(toText) : [toText(word)],
  );
  return texts.map((word) => (/^\S*\{\S*$|^\{posargs/.test(word) ? word : joinShellWords([word]))).join(' ');
}

function toText(value: unknown): string {
  if (!isObject(value)) return String(value);
  return value.replace === 'env' ? `{env:${String(value.name)}:${toText(value.default ?? '')}}` : '{unknown}';
}

/** Selects the plainest environment for CPython 3, and among those the newest. */
function selectEnvironment(list: readonly string[]): string {
  const candidates = list.flatMap(splitNames).flatMap((name) => {
    const factors = name.split('-');
    const python = factors.map((factor) => PYTHON_FACTOR.exec(factor)).find((match) => match !== null);
    return python ? [{ name, factors: factors.length, minor: Number(python[1] ?? python[2] ?? 0) }] : [];
  });
  return candidates.sort((a, b) => a.factors - b.factors || b.minor - a.minor)[0]?.name ?? 'py';
}

/** Expands a list such as `py{311,312}-django5, lint`. */
function splitNames(list: string): string[] {
  const names = list.slice(0, MAX_LINE_CHARS).match(/(?:[^\s,{}]|\{[^{}]*\})+/g) ?? [];
  return names.flatMap((name) =>
    name
      .split(/\{([^{}]*)\}/)
      .reduce(
        (starts, part) =>
          starts.flatMap((start) => part.split(',').map((each) => start + each.trim())).slice(0, MAX_ENVIRONMENTS),
        [''],
      ),
  );
}

/** Returns a line such as `django5-!pypy: value` without its condition, or nothing if the condition does not hold. */
function applyCondition(line: string, factors: readonly string[]): string[] {
  const [, condition, value = ''] = CONDITION.exec(line) ?? [];
  if (condition === undefined) return [line];
  const holds = (factor: string) => factors.includes(factor.replace(/^!/, '')) !== factor.startsWith('!');
  return splitNames(condition).some((each) => each.split('-').every(holds)) ? [value] : [];
}
