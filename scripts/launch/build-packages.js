import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { COPIED_PACKAGES, listFiles } from '../build/bundle/sources.js';

/** @typedef {import('../install-state.js').LockEntry} LockEntry */
/** @typedef {import('../install-state.js').Lockfile['packages']} Packages */

/** The code that is bundled, and the code that bundles it. */
const IMPORTERS = ['agents', 'daemon', 'lib', 'operator', 'protocols', 'roles', 'scripts/build/bundle'];
const TYPE_IMPORT = /^(?:import|export) type [^;]*;/gm;
const IMPORTED_PACKAGE = /\b(?:from |import |import\()'((?:@[^/']+\/)?[^/']+)/g;

/**
 * Returns the part of the lockfile that a build needs: the imported packages and their dependencies.
 * @param {string} root
 * @param {import('../build/packages/pinned-node.js').PinnedNode} [node] to install as well
 * @returns {Packages}
 */
export function selectBuildPackages(root, node) {
  /** @type {Packages} */
  const all = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')).packages;
  if (node) all[`node_modules/${node.npmPackage}`] = { version: node.version };
  const imported = new Set([...COPIED_PACKAGES, ...findImports(root)]);
  const { devDependencies = {} } = all[''] ?? {};
  /** @type {LockEntry} */
  const project = {
    devDependencies: Object.fromEntries(Object.entries(devDependencies).filter(([name]) => imported.has(name))),
    dependencies: node ? { [node.npmPackage]: node.version } : {},
  };
  // Iteration also visits the entries that it adds.
  const selected = new Map([['', project]]);
  for (const [path, entry] of selected) {
    for (const name of listDependencies(entry)) {
      const found = locate(all, path, name);
      if (found !== undefined && !selected.has(found)) selected.set(found, withUrl(name, all[found]));
    }
  }
  return Object.fromEntries(selected);
}

/** @param {string} root */
function findImports(root) {
  return listFiles(root, IMPORTERS)
    .filter((file) => /\.(tsx?|js)$/.test(file))
    .flatMap((file) => [
      ...readFileSync(join(root, file), 'utf8').replaceAll(TYPE_IMPORT, '').matchAll(IMPORTED_PACKAGE),
    ])
    .map(([, name = '']) => name);
}

/** @param {LockEntry} entry */
function listDependencies(entry) {
  const peers = Object.keys(entry.peerDependencies ?? {}).filter(
    (name) => !entry.peerDependenciesMeta?.[name]?.optional,
  );
  return [...Object.keys({ ...entry.dependencies, ...entry.devDependencies, ...entry.optionalDependencies }), ...peers];
}

/**
 * Resolves a name as Node does: in the nearest node_modules.
 * @param {Packages} all
 * @param {string} from
 * @param {string} name
 * @returns {string | undefined}
 */
function locate(all, from, name) {
  const path = join(from, 'node_modules', name);
  if (path in all) return path;
  return from === '' ? undefined : locate(all, from.slice(0, from.lastIndexOf('node_modules/')), name);
}

/**
 * Without a URL, npm first downloads the list of all versions of each package. It replaces this host with the
 * configured registry.
 * @param {string} name
 * @param {LockEntry | undefined} entry
 */
function withUrl(name, entry) {
  return { ...entry, resolved: `https://registry.npmjs.org/${name}/-/${name.split('/').at(-1)}-${entry?.version}.tgz` };
}
