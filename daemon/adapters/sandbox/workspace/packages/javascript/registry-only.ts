import { posix } from 'node:path';
import { asObject, type JsonObject } from '#lib/json.ts';
import type { ManifestText } from '../ecosystem.ts';

/** Fields of a manifest that npm needs for an installation. All others are removed. */
const INSTALL_FIELDS = ['name', 'version', 'bin', 'peerDependenciesMeta'];
export const DEPENDENCY_KINDS = ['dependencies', 'devDependencies', 'optionalDependencies', 'peerDependencies'];
const NAME = String.raw`(?:@[\w.-]+\/)?(?!\.)[\w.-]+`;
const PACKAGE_NAME = new RegExp(`^${NAME}$`);
/**
 * A version, a range or a tag, possibly of a package with another name:
 * https://docs.npmjs.com/cli/configuring-npm/package-json#dependencies
 */
const SPEC = new RegExp(String.raw`^(?:npm:${NAME}(?:@|$))?(?!\.)[\w.*^~<>=|+\s-]*$`);
const ARCHIVE = /\.(?:tgz|tar|tar\.gz)$/i;
const FOLDER_SPEC = /^(?:file:(?!\/)|(?=\.{1,2}\/))([\w@./-]+)$/;
/** Excludes braces and other patterns that can spell `..` in many ways. */
const WORKSPACE_GLOB = /^!?[\w@./*-]+$/;
/** Lock files name this registry even if another one is configured: npm then replaces the URL. */
const PUBLIC_REGISTRY = 'https://registry.npmjs.org';

/**
 * Removes the dependencies that npm would fetch from anywhere but the registry or the repository. A URL can leak
 * anything its author knows to the server that it names.
 */
export function restrictToRegistry(files: readonly ManifestText[], ...own: readonly string[]) {
  const leftOut = new Set<string>();
  const hosts = new Set<string>();
  // Compared as text that ends with a slash, so that no two URL parsers can disagree about the host.
  const registries = [PUBLIC_REGISTRY, ...own].flatMap((url) => {
    const origin = URL.parse(url)?.origin;
    return origin === undefined ? [] : [`${origin}/`];
  });
  const filter = new RegistryFilter(
    registries,
    (name) => leftOut.add(name),
    (host) => hosts.add(host),
  );
  const kept = files.map(({ path, text }) => {
    const fields = parseFields(text);
    const isManifest = posix.basename(path) === 'package.json';
    return {
      path,
      text: JSON.stringify(isManifest ? filter.filterManifest(fields, posix.dirname(path)) : filter.filterLock(fields)),
    };
  });
  return { files: kept, leftOut: [...leftOut].sort(), hosts: [...hosts] };
}

/** Returns no fields for invalid JSON: the repository's tests will report that. */
export function parseFields(json: string): JsonObject {
  try {
    // Code that copies fields one by one would turn this one into the prototype, and read URLs from it.
    const reviver = (name: string, value: unknown) => (name === '__proto__' ? undefined : value);
    return asObject(JSON.parse(json, reviver));
  } catch {
    return {};
  }
}

class RegistryFilter {
  readonly #registries: readonly string[];
  readonly #onRemoved: (name: string) => void;
  readonly #onOtherHost: (host: string) => void;

  constructor(registries: readonly string[], onRemoved: (name: string) => void, onOtherHost: (host: string) => void) {
    this.#onOtherHost = onOtherHost;
    this.#registries = registries;
    this.#onRemoved = onRemoved;
  }

  filterManifest(fields: JsonObject, folder: string): JsonObject {
    const kept = Object.entries(fields).filter(([name]) => INSTALL_FIELDS.includes(name));
    return { ...Object.fromEntries(kept), ...this.#filterRequirements(fields, folder) };
  }

  filterLock(fields: JsonObject): JsonObject {
    const { packages, dependencies, ...rest } = fields;
    return {
      ...rest,
      ...(packages !== undefined && { packages: this.#filterPackages(asObject(packages)) }),
      ...(dependencies !== undefined && { dependencies: this.#filterV1Packages(asObject(dependencies)) }),
    };
  }

  /** Filters packages by directory. Packages below a removed one are removed too. */
  #filterPackages(packages: JsonObject): JsonObject {
    const removed = Object.keys(packages).filter(
      (path) => !isWithin(path) || !this.#isAllowed(asObject(packages[path])),
    );
    for (const path of removed) this.#onRemoved(path.replace(/^.*node_modules\//, ''));
    const kept = Object.keys(packages).filter((path) => !removed.some((each) => `${path}/`.startsWith(`${each}/`)));
    const filterPackage = (path: string) => {
      const fields = asObject(packages[path]);
      return { ...fields, ...this.#filterRequirements(fields, path) };
    };
    return Object.fromEntries(kept.map((path) => [path, filterPackage(path)]));
  }

  /** Filters the packages of a version 1 lock file, which nests them. */
  #filterV1Packages(packages: JsonObject): JsonObject {
    return this.#filterFields(packages, (each, name) => {
      const { dependencies, ...fields } = asObject(each);
      if (!PACKAGE_NAME.test(name) || !this.#isAllowed(fields)) return undefined;
      return dependencies === undefined
        ? fields
        : { ...fields, dependencies: this.#filterV1Packages(asObject(dependencies)) };
    });
  }

  /** Checks `name`, `version` and `resolved`, because npm can build a URL from any of them. */
  #isAllowed({ name = 'x', version = '', resolved, link }: JsonObject): boolean {
    if (!PACKAGE_NAME.test(String(name)) || !isSpec(version)) return false;
    if (link) return isFolder(`file:${resolved}`, '.');
    if (resolved === undefined || this.#registries.some((each) => String(resolved).startsWith(each))) return true;
    const url = URL.parse(String(resolved));
    if (url?.protocol.startsWith('http') === true) this.#onOtherHost(url.host);
    return false;
  }

  #filterRequirements(fields: JsonObject, folder: string): JsonObject {
    const keepIfAllowed = (spec: unknown) => (isSpec(spec) || isFolder(spec, folder) ? spec : undefined);
    const kinds = DEPENDENCY_KINDS.filter((kind) => fields[kind] !== undefined);
    return {
      ...Object.fromEntries(kinds.map((kind) => [kind, this.#filterFields(asObject(fields[kind]), keepIfAllowed)])),
      ...(fields.overrides !== undefined && { overrides: this.#filterOverrides(asObject(fields.overrides)) }),
      ...(fields.workspaces !== undefined && { workspaces: filterWorkspaces(fields.workspaces) }),
    };
  }

  #filterOverrides(overrides: JsonObject): JsonObject {
    return this.#filterFields(overrides, (each) => {
      if (typeof each === 'object') return this.#filterOverrides(asObject(each));
      // `$name` is the version that the manifest itself requires of that package.
      return isSpec(String(each).replace(/^\$(?:@[\w.-]+\/)?/, '')) ? each : undefined;
    });
  }

  #filterFields(fields: JsonObject, keep: (value: unknown, name: string) => unknown): JsonObject {
    const kept = Object.entries(fields).map(([name, value]) => [name, keep(value, name)] as const);
    for (const [name, value] of kept) if (value === undefined) this.#onRemoved(name);
    return Object.fromEntries(kept.filter(([, value]) => value !== undefined));
  }
}

function isSpec(spec: unknown): boolean {
  return typeof spec === 'string' && SPEC.test(spec) && !ARCHIVE.test(spec);
}

function isFolder(spec: unknown, from: string): boolean {
  const path = FOLDER_SPEC.exec(String(spec))?.[1];
  return path !== undefined && !ARCHIVE.test(path) && isWithin(posix.join(from, path));
}

/** Accepts only paths below npm's working directory, without `..`: the files around it were written by an agent. */
function isWithin(path: string): boolean {
  return !path.startsWith('/') && !path.split('/').includes('..');
}

function filterWorkspaces(workspaces: unknown): readonly string[] {
  const listed = Array.isArray(workspaces) ? workspaces : asObject(workspaces).packages;
  const isSafeGlob = (each: unknown) =>
    typeof each === 'string' && WORKSPACE_GLOB.test(each) && isWithin(each.replace('!', ''));
  return Array.isArray(listed) ? listed.filter(isSafeGlob) : [];
}
