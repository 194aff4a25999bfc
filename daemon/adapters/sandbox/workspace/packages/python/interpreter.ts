import { posix } from 'node:path';
import { asObject } from '#lib/json.ts';
import { listAncestors } from '#lib/repository-paths.ts';
import { parseToml } from '#lib/toml.ts';
import { compareVersions } from '#lib/versions.ts';
import type { InstalledRuntime } from '../../../shared/runtimes.ts';
import { isUsedByCi } from '../ci-versions.ts';
import { findFolders, limitFolders, type Project } from '../ecosystem.ts';
import { findNearest, matchesPin, parseVersion, readToolPin } from '../pins.ts';
import { PROJECT_FILE } from './needs.ts';

interface InterpreterChoice {
  readonly runtime: InstalledRuntime | undefined;
  /** False if uv and Poetry would reject it. */
  readonly isSupported: boolean;
  readonly notes: readonly string[];
}

/** The versions of Python that a file accepts. */
interface Constraint {
  readonly path: string;
  readonly text: string;
  accepts(version: string): boolean;
}

const CLAUSE = /(===?|[<>!~]=|[<>^~])?\s*(\d{1,4}(?:\.\d{1,4}){0,2})(?:\.?[a-z]+\d*)?/g;
const MAX_RANGE_CHARS = 200;

/**
 * Selects an installed Python, because PyPI has none. Those that CI uses come first. The default stays if it fits;
 * otherwise the nearest version is likeliest to have wheels.
 */
export function chooseInterpreter(project: Project): InterpreterChoice {
  const [pin, range] = readConstraints(project);
  const installed = (project.runtimes ?? []).filter(({ version }) => version.startsWith('3.'));
  const minorOf = (runtime?: InstalledRuntime) => Number(runtime?.version.split('.')[1]);
  const distance = (runtime: InstalledRuntime) => Math.abs(minorOf(runtime) - minorOf(installed[0]));
  const rank = ({ version }: InstalledRuntime) => (isUsedByCi(project, version) ? 0 : 1);
  const candidates = installed.toSorted((a, b) => rank(a) - rank(b) || distance(a) - distance(b));
  const find = (...constraints: readonly (Constraint | undefined)[]) =>
    candidates.find(({ version }) => constraints.every((each) => each?.accepts(version) ?? true));
  const runtime = find(pin, range) ?? find(range) ?? find(pin) ?? installed[0];
  const unmet = [range, pin].find((each) => each !== undefined && !(runtime && each.accepts(runtime.version)));
  return {
    runtime,
    isSupported: range === undefined || unmet !== range,
    notes: unmet === undefined ? [] : [describeUnmet(unmet, runtime)],
  };
}

/** Returns the versions that the repository and its CI name, and those next to a bound. The oldest is first. */
export function listNamedPythons(project: Project): string[] {
  const texts = [...readConstraints(project).map((each) => each?.text), ...(project.ciVersions ?? [])];
  const text = texts.join(' ');
  // Only a range can require a patch release.
  return [...listMinors(text).sort((a, b) => compareVersions(a, b)), ...(text.match(/\b3\.\d+\.\d+/g) ?? [])];
}

function listMinors(text: string): string[] {
  const named = text.match(/\b3\.\d+/g) ?? [];
  return [...named, ...named.flatMap((each) => [1, -1].map((step) => `3.${Number(each.split('.')[1]) + step}`))];
}

function readConstraints(project: Project): readonly [pin: Constraint | undefined, range: Constraint | undefined] {
  const [folder = ''] = project.selected ?? limitFolders(findFolders(project, PROJECT_FILE)).kept;
  return [readPin(project, folder), readRange(project, folder)];
}

function describeUnmet({ path, text, accepts }: Constraint, runtime: InstalledRuntime | undefined): string {
  const actual = runtime === undefined ? 'no Python is installed' : `the tests run with Python ${runtime.version}`;
  const example = listMinors(text).find((each) => accepts(`${each}.99`));
  const command = example === undefined ? '' : `, for example with \`uv python install ${example}\``;
  return `${path} requires Python ${text}, but ${actual}. Install that version on this machine${command}.`;
}

/** Any patch release fits a pin: they are compatible, and the exact one is rarely installed. */
export function readPin(project: Project, folder: string): Constraint | undefined {
  const file = findNearest(project, folder, '.python-version');
  const line = file?.text.split('\n').find((each) => /^\s*[^#\s]/.test(each));
  const version = parseVersion(line?.trim().replace(/^cpython[-@]|(?<=\d)(?:t|-dev|(?:a|b|rc)\d+)$/g, ''));
  const isCpython = version !== undefined && !/^\s*(?!python|cpython)[a-z]/.test(line ?? '');
  const pin = file && isCpython ? { path: file.path, version } : readToolPin(project, ['python'], folder);
  if (pin === undefined) return undefined;
  const minor = pin.version.split('.', 2).join('.');
  return { path: pin.path, text: pin.version, accepts: (each) => matchesPin(each, minor) };
}

function readRange(project: Project, start: string): Constraint | undefined {
  for (const folder of listAncestors(start)) {
    for (const name of ['pyproject.toml', 'setup.cfg', 'setup.py']) {
      const path = posix.join(folder, name);
      const text = extractRange(name, project.text(path) ?? '');
      if (
        typeof text === 'string' &&
        text.length <= MAX_RANGE_CHARS &&
        /^[\s\w.*,|<>=!~^]*\d[\s\w.*,|<>=!~^]*$/.test(text)
      )
        return { path, text: text.trim(), accepts: (version) => satisfies(version, text) };
    }
  }
  return undefined;
}

function extractRange(name: string, text: string): unknown {
  if (name === 'setup.cfg') return /^python_requires *= *([^#\r\n]+)/m.exec(text)?.[1];
  if (name === 'setup.py') return /\bpython_requires *= *["']([^"']+)/.exec(text)?.[1];
  const { project, tool } = parseToml(text);
  return asObject(asObject(asObject(tool).poetry).dependencies).python ?? asObject(project)['requires-python'];
}

/** Understands the specifiers of PEP 440, and Poetry's `^`, `~` and `||`. */
function satisfies(version: string, range: string): boolean {
  return range
    .split(/\|+/)
    .some((alternative) =>
      [...alternative.matchAll(CLAUSE)].every(([, operator = '==', bound = '']) => holds(version, operator, bound)),
    );
}

function holds(version: string, operator: string, bound: string): boolean {
  const order = compareVersions(version, bound);
  const sharesNumbers = (count: number) => matchesPin(version, bound.split('.').slice(0, count).join('.'));
  const results: Readonly<Record<string, boolean>> = {
    '>=': order >= 0,
    '>': order > 0,
    '<=': order <= 0,
    '<': order < 0,
    '!=': !matchesPin(version, bound),
    '^': order >= 0 && sharesNumbers(1),
    '~': order >= 0 && sharesNumbers(2),
    '~=': order >= 0 && sharesNumbers(-1),
  };
  return results[operator] ?? matchesPin(version, bound);
}
