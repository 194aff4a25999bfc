import { isBuiltin } from 'node:module';
import { basename, relative } from 'node:path';
import type { Plugin } from 'rolldown';

export function threadName(file: string): string {
  return basename(file, '.ts');
}

/**
 * Maps `import.meta` so that bundled files find their neighbours as in the repository: `../templates` of
 * daemon/templates/templates.ts leads to templates/ in both. Only entry points of threads exist there as JavaScript.
 */
export function keepSourcePaths(root: string, entry: string, threads: readonly string[]): Plugin {
  const handler = (source: string, path: string) => {
    const file = `require('node:path').join(__dirname, '..', ${JSON.stringify(relative(root, path).replaceAll('\\', '/'))})`;
    const code = threads
      .reduce((text, thread) => text.replaceAll(`'./${basename(thread)}'`, `'./${threadName(thread)}.js'`), source)
      .replaceAll('import.meta.main', String(path === entry))
      .replaceAll('import.meta.url', `require('node:url').pathToFileURL(${file}).href`)
      .replaceAll('import.meta.filename', file)
      .replaceAll('import.meta.dirname', `require('node:path').dirname(${file})`)
      // Nothing is installed beside the bundle.
      .replaceAll('import.meta.resolve(', 'String(')
      // See loader.ts.
      .replaceAll('await import(pathToFileURL(', 'await __import(pathToFileURL(');
    return { code };
  };
  const filter = { id: { include: /\.ts$/, exclude: /node_modules/ }, code: /import\.meta|pathToFileURL/ };
  return { name: 'keep-source-paths', transform: { filter, handler } };
}

/** classic-level expects its addon next to its own sources; the bundle has it in prebuilds/, one level above app/. */
export const useCopiedAddon: Plugin = {
  name: 'use-copied-addon',
  load: {
    filter: { id: /[\\/]classic-level[\\/]binding\.js$/ },
    handler: () => "module.exports = require('node-gyp-build')(require('node:path').join(__dirname, '..'));",
  },
};

const LATE_CRYPTO = '\0late-crypto';

/**
 * Loads `node:crypto` for `protocols/` at the first hash: it takes milliseconds, and most commands hash nothing. A file
 * there that imports another of its functions needs it added here.
 */
export const loadCryptoLate: Plugin = {
  name: 'load-crypto-late',
  resolveId: {
    filter: { id: /^node:crypto$/ },
    handler: (_id, importer) => (/[\\/]protocols[\\/][^\\/]+\.ts$/.test(importer ?? '') ? LATE_CRYPTO : null),
  },
  load: {
    filter: { id: /late-crypto$/ },
    handler: () => `let loaded;
      const crypto = () => (loaded ??= require('node:crypto'));
      export const hash = (...args) => crypto().hash(...args);
      export const createHash = (...args) => crypto().createHash(...args);`,
  },
};

/** The bundler would leave what it cannot find to Node, which finds no packages beside the bundle. */
export const refuseExternals: Plugin = {
  name: 'refuse-externals',
  buildEnd(error) {
    if (error) return;
    const external = [...this.getModuleIds()].filter((id) => this.getModuleInfo(id)?.code === null && !isBuiltin(id));
    if (external.length > 0) this.error(`the bundle would still need ${external.join(', ')}`);
  },
};

/**
 * Code that packages load but never call here, as a pattern of its path → what stands in for it. Every route brings its
 * own zod compilers, only tests inject requests, templates need no source maps, and metrics are only scraped.
 */
const UNUSED: readonly (readonly [RegExp, string])[] = [
  [
    /[\\/]@fastify[\\/](ajv|fast-json-stringify)-compiler[\\/]index\.js$/,
    "module.exports = () => () => { throw new Error('the bundle has no compiler for JSON Schema'); };",
  ],
  [/[\\/]light-my-request[\\/]index\.js$/, "throw new Error('the bundle cannot inject requests');"],
  // Handlebars expects this to fail, and then uses its own.
  [/[\\/]source-map[\\/]source-map\.js$/, "throw new Error('the bundle writes no source maps');"],
  [/[\\/]prom-client[\\/]lib[\\/](pushgateway|defaultMetrics|cluster|summary)\.js$/, 'module.exports = undefined;'],
];

/** Leaves out 0.6 MB that every node would keep in memory. */
export const leaveOutUnused: Plugin = {
  name: 'leave-out-unused',
  load: {
    filter: { id: UNUSED.map(([pattern]) => pattern) },
    handler: (id) => UNUSED.find(([pattern]) => pattern.test(id))?.[1],
  },
};

const NOISE = /[\\/]@libp2p[\\/]noise[\\/].*[\\/]crypto[\\/]index\.js$/;

/**
 * What packages load at every start and need not, as a pattern of a path → a text in that file → what replaces it.
 * Together they take 6 MB of each node.
 */
const PATCHES: readonly (readonly [RegExp, RegExp, string])[] = [
  // Every server is made by daemon/http/node-server.ts.
  [/[\\/]fastify[\\/]lib[\\/]server\.js$/, /require\('node:http[s2]'\)/g, 'undefined'],
  // The versions of its plugins are fixed, and were checked when the tests ran on the sources.
  [/[\\/]fastify[\\/]lib[\\/]plugin-utils\.js$/, /require\('semver'\)/g, '{ satisfies: () => true }'],
  // The locks of the peer store: a node is one process.
  [
    /[\\/]mortice[\\/].*[\\/]node\.js$/,
    /import cluster from 'node:cluster'/g,
    'const cluster = { isPrimary: true, on() {} }',
  ],
  // Any order will do for comparing two lists, and this one needs no collation tables.
  [
    /[\\/]@libp2p[\\/]peer-.*[\\/](peer-record[\\/]utils|dedupe-addresses|to-peer-pb)\.js$/,
    /\b(a[\w.()]*)\.localeCompare\((b[\w.()]*)\);/g,
    '(($1 > $2) - ($1 < $2));',
  ],
  // Noise would compile WebAssembly for small messages, and use node:crypto only for large ones.
  [NOISE, /^import .*@chainsafe\/as-.*$|^const (ctx|asImpl) = .*$/gm, ''],
  [NOISE, /\w+\.byteLength < 1200/g, 'false'],
];

/** Fails if a new version of a package has changed, so that its patch is looked at again. */
export const patchPackages: Plugin = {
  name: 'patch-packages',
  transform: {
    filter: { id: PATCHES.map(([path]) => path) },
    handler(code, id) {
      let patched = code;
      for (const [, text, replacement] of PATCHES.filter(([path]) => path.test(id))) {
        if (patched.search(text) === -1) this.error(`${text} is no longer in ${id}`);
        patched = patched.replaceAll(text, replacement);
      }
      return patched;
    },
  },
};
