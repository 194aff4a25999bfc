import { posix } from 'node:path';
import { intersects, minVersion, subset, validRange } from 'semver';
import { asObject } from '#lib/json.ts';
import { folderOf, listAncestors } from '#lib/repository-paths.ts';
import { isUsedByCi } from '../ci-versions.ts';
import { DEFAULT_VERSIONS } from '../default-versions.ts';
import type { Project } from '../ecosystem.ts';
import { parseVersion, readToolPin } from '../pins.ts';
import { parseFields } from './registry-only.ts';

export type RuntimeName = 'node' | 'bun';

/** The versions of a runtime that a file accepts. */
export interface RangePin {
  readonly path: string;
  /** As in the file. */
  readonly version: string;
  /** Undefined for an alias that names no known release. */
  readonly range: string | undefined;
}

const VERSION_FILES: Readonly<Record<RuntimeName, readonly string[]>> = {
  node: ['.nvmrc', '.node-version'],
  bun: ['.bun-version'],
};
export const VERSION_FILE = /(?:^|\/)\.(?:nvmrc|node-version|bun-version)$/;
/** Excludes paths and URLs. */
const RANGE_OR_ALIAS = /^(?:lts\/(?:\*|-\d|[a-z]{1,20})|[\w.*^~<>=| -]{1,100})$/i;
const ANY_VERSION = /^(?:node|stable|latest|current|system|default)$/;
/** Node 4, 6, 8 and so on. https://github.com/nodejs/Release/blob/main/CODENAMES.md */
const LTS_NAMES = 'argon boron carbon dubnium erbium fermium gallium hydrogen iron jod krypton lithium'.split(' ');

/** Returns the nearest pin, unless a later one is more exact and agrees with it, as `.nvmrc` with a member's `engines`. */
export function findRuntimePin(
  project: Pick<Project, 'text'>,
  name: RuntimeName,
  folder: string,
): RangePin | undefined {
  const pins = listAncestors(folder).flatMap((each) => listPins(project, name, each));
  return pins.reduce<RangePin | undefined>(
    (chosen, pin) => (chosen === undefined || isNarrower(pin, chosen) ? pin : chosen),
    undefined,
  );
}

/**
 * Returns a major version that fits the root's pin, preferably one of CI. The default and the earlier releases with
 * long-term support come before any other version that the repository names.
 */
export function selectNodeMajor(project: Project): string {
  const { range = '*' } = findRuntimePin(project, 'node', '') ?? {};
  const supported = LTS_NAMES.map((_, index) => 4 + 2 * index).reverse();
  const named = [...(project.ciVersions ?? []), minVersion(range)?.major];
  const majors = [DEFAULT_VERSIONS.node, ...supported, ...named].flatMap((each) => parseVersion(each) ?? []);
  const fitting = majors.filter((major) => intersects(major, range));
  return fitting.find((major) => isUsedByCi(project, major)) ?? fitting[0] ?? DEFAULT_VERSIONS.node;
}

function isNarrower({ range }: RangePin, { range: other }: RangePin): boolean {
  return range !== undefined && other !== undefined && subset(range, other) && !subset(other, range);
}

function listPins(project: Pick<Project, 'text'>, name: RuntimeName, folder: string): RangePin[] {
  const manifest = posix.join(folder, 'package.json');
  const { packageManager, volta, devEngines, engines } = parseFields(project.text(manifest) ?? '');
  const tool = readToolPin(project, name === 'node' ? ['node', 'nodejs'] : [name], folder);
  const runtimes = [asObject(devEngines).runtime].flat().map(asObject);
  const files = VERSION_FILES[name].map((file) => posix.join(folder, file));
  const found: (readonly [path: string, version: unknown])[] = [
    [manifest, name === 'bun' ? /^bun@([^+]+)/.exec(String(packageManager))?.[1] : undefined],
    ...files.map((path) => [path, project.text(path)?.replaceAll(/#.*/g, '').trim()] as const),
    ...(tool !== undefined && folderOf(tool.path) === folder ? [[tool.path, tool.version] as const] : []),
    [manifest, asObject(volta)[name]],
    [manifest, runtimes.find((each) => each.name === name)?.version],
    [manifest, asObject(engines)[name]],
  ];
  return found.flatMap(([path, version]) =>
    typeof version === 'string' && RANGE_OR_ALIAS.test(version) ? [{ path, version, range: toRange(version) }] : [],
  );
}

function toRange(version: string): string | undefined {
  if (ANY_VERSION.test(version)) return '*';
  const alias = /^lts(?:\/(.+))?$/.exec(version.toLowerCase());
  if (alias === null) return validRange(version) ?? undefined;
  const [, name = '*'] = alias;
  const back = name === '*' ? 0 : Number(name);
  const index = Number.isInteger(back) ? LTS_NAMES.length - 1 + back : LTS_NAMES.indexOf(name);
  return index < 0 ? undefined : String(4 + 2 * index);
}
