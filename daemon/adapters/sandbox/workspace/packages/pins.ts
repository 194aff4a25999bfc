import { posix } from 'node:path';
import { asObject } from '#lib/json.ts';
import { listAncestors } from '#lib/repository-paths.ts';
import { parseToml } from '#lib/toml.ts';
import type { Project } from './ecosystem.ts';

/** A version that a repository requires, and the file that says so. */
export interface Pin {
  /** One to three numbers. */
  readonly version: string;
  readonly path: string;
}

/** Files of mise and asdf, which pin any language. */
export const TOOL_PIN_FILE = /(?:^|\/)(?:\.tool-versions|\.?mise\.toml)$/;
const VERSION = /^(?:[a-z]+-?)?(\d{1,4}(?:\.\d{1,4}){0,2})(?:\.[x*]|[+_][\w.]*)?$/;

/** Returns the numbers of `v22.1`, `go1.24.0` or `temurin-21.0.2+13`; undefined for an alias, a range, a path or a URL. */
export function parseVersion(text: unknown): string | undefined {
  return typeof text === 'string' || typeof text === 'number' ? VERSION.exec(String(text).trim())?.[1] : undefined;
}

/** Whether a version starts with the numbers of a pin: `22.1.0` matches `22`, but not `2`. */
export function matchesPin(version: string, pin: string): boolean {
  return `${version}.0.0.`.startsWith(`${pin}.`);
}

/** Returns the manifest or pin file of this name in the directory, or else in its nearest ancestor. */
export function findNearest(project: Pick<Project, 'text'>, folder: string, name: string) {
  for (const path of listAncestors(folder).map((each) => posix.join(each, name))) {
    const text = project.text(path);
    if (text !== undefined) return { path, text };
  }
  return undefined;
}

/**
 * Returns the nearest pin of a tool in the files of mise and asdf.
 * @param names of the tool, such as `node` and `nodejs`
 */
export function readToolPin(project: Pick<Project, 'text'>, names: readonly string[], folder = ''): Pin | undefined {
  for (const each of listAncestors(folder)) {
    for (const path of ['mise.toml', '.mise.toml', '.tool-versions'].map((name) => posix.join(each, name))) {
      const tools = parseTools(path, project.text(path) ?? '');
      const [wanted] = names.flatMap((name) => tools[name] ?? []);
      const version = parseVersion(asObject(wanted).version ?? wanted);
      if (version !== undefined) return { version, path };
    }
  }
  return undefined;
}

function parseTools(path: string, text: string): Readonly<Record<string, unknown>> {
  if (path.endsWith('.toml')) return asObject(parseToml(text).tools);
  return Object.fromEntries(text.split('\n').map((line) => line.trim().split(/[\s#]+/, 2)));
}

/** Returns the note for a pin that no runtime fits. */
export function describeMismatch(language: string, { version, path }: Pin, used: string | undefined): string {
  const actual = used === undefined ? `no ${language} is installed` : `the tests run with ${language} ${used}`;
  return `${path} requires ${language} ${version}, but ${actual}. Install that version on this machine.`;
}
