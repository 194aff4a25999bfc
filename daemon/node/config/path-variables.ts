import { isAbsolute, join, sep } from 'node:path';
import { formatPath } from '#protocols/settings/issues.ts';
import type { Settings } from './config.ts';

/** A path segment that a shell would have expanded. */
const SHELL_VARIABLE = /(?<=[/\\])(?:\$[A-Za-z_]\w*|\$\{\w+\}|%\w+%)(?=[/\\]|$)/;

export interface PathWithVariable {
  readonly key: string;
  readonly path: string;
  readonly variable: string;
  /** The path up to the end of the variable. */
  readonly folder: string;
}

/**
 * Finds directories that are named like a variable. Each is returned once, with the first key whose path contains it.
 */
export function findPathsWithVariables(settings: Settings): PathWithVariable[] {
  const found = collectStrings(settings, []).flatMap(([key, path]) => {
    const match = isAbsolute(path) ? SHELL_VARIABLE.exec(path) : null;
    if (match === null) return [];
    const [variable] = match;
    return [{ key: formatPath(key), path, variable, folder: path.slice(0, match.index) + variable }];
  });
  return found.filter(({ folder }, index) => found.findIndex((each) => each.folder === folder) === index);
}

export function isHomeVariable(name: string): boolean {
  return /^\$(?:HOME|\{HOME\})$/.test(name);
}

/** Replaces `$HOME` at the beginning of a path that was resolved against one of the bases. */
export function expandHomeVariable(path: string, bases: readonly string[], home: string): string {
  for (const base of bases.map((each) => join(each, sep))) {
    const [first = '', ...rest] = path.slice(base.length).split(sep);
    if (path.startsWith(base) && isHomeVariable(first)) return join(home, ...rest);
  }
  return path;
}

function collectStrings(value: unknown, key: readonly PropertyKey[]): (readonly [readonly PropertyKey[], string])[] {
  if (typeof value === 'string') return [[key, value]];
  if (typeof value !== 'object' || value === null) return [];
  const entries: (readonly [PropertyKey, unknown])[] = Array.isArray(value)
    ? [...value.entries()]
    : Object.entries(value);
  return entries.flatMap(([name, child]) => collectStrings(child, [...key, name]));
}
