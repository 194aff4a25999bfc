import { createHash } from 'node:crypto';
import { cp, glob, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { type BuildOptions, build, type OutputChunk, type Plugin } from 'rolldown';
import { explainOldNode, OLDEST_NODE_MAJOR, WINDOWS_MESSAGE } from '../../install-state.js';
import { keepSourcePaths, rejectExternals, requireAscii, threadName } from './plugins.ts';

export interface BundleOptions {
  /** Root of the repository, with package.json, templates/ and node_modules/. */
  readonly root: string;
  /** Entry point; runs when it is loaded, without `await` at its top level. */
  readonly entry: string;
  /** Entry points of worker threads, as paths relative to the root. */
  readonly threads?: readonly string[];
  /** Output directory. It is emptied first, and then contains everything that the bundle needs. */
  readonly outdir: string;
  /** Run after the bundle's own plugins. */
  readonly plugins?: readonly Plugin[];
}

/**
 * Bundles the daemon into a directory that starts without node_modules:
 *
 *     bin/mindmesh    starts mindmesh.js on bin/node, which packages add, or else on the user's Node
 *     bin/kubectl-mindmesh  the same, as a plugin of kubectl
 *     mindmesh.js     checks the system and Node's version, and runs app/main.js
 *     loader.js       loads app/ together with its compiled code
 *     app/            the code, split so that a command loads only what it uses
 *     daemon/         entry points of threads, which load their code from app/
 *     app/prebuilds/  classic-level's addon for every platform it is built for
 *     grammars/       WebAssembly that parses source code, one compressed file per language
 *     templates/      as in the repository, like deploy/
 *     package.json    name and version
 *     COMMIT          added afterwards: see commit.ts
 *
 * Libraries are bundled as published: no plugin changes or replaces a file of theirs.
 *
 * @returns the chunks in app/
 * @throws Error when something cannot be resolved, or cannot be written in ASCII
 */
export async function bundle(options: BundleOptions): Promise<readonly OutputChunk[]> {
  const { root, entry, threads = [], outdir, plugins = [] } = options;
  await rm(outdir, { recursive: true, force: true });
  const { output } = await build({
    ...OPTIONS,
    cwd: root,
    input: { main: entry, ...Object.fromEntries(threads.map((file) => [threadName(file), join(root, file)])) },
    plugins: [keepSourcePaths(root, entry, threads), rejectExternals, requireAscii, ...plugins],
    output: { ...OPTIONS.output, dir: join(outdir, 'app'), dynamicImportInCjs: false },
  });
  const chunks = output.filter((file) => file.type === 'chunk');
  const loader = { ...OPTIONS.output, file: join(outdir, 'loader.js') };
  await build({ ...OPTIONS, input: join(import.meta.dirname, 'loader.ts'), output: loader });
  const id = hashOf([...chunks.map(({ code }) => code), await readFile(loader.file, 'utf8')]);
  await writeFile(join(outdir, 'mindmesh.js'), launcherOf(id), { mode: 0o755 });
  for (const file of threads) await writeThread(outdir, file, id);
  await writeRest(root, outdir);
  return chunks;
}

const OPTIONS = {
  platform: 'node',
  logLevel: 'silent', // errors are thrown with their text
  transform: {
    target: `node${OLDEST_NODE_MAJOR}`,
    // The ws package looks for two optional addons that are not installed.
    define: { 'process.env.WS_NO_BUFFER_UTIL': '"1"', 'process.env.WS_NO_UTF_8_VALIDATE': '"1"' },
  },
  output: {
    // V8 returns the compiled code of a script after it has run, but not that of a module.
    format: 'cjs',
    strict: true,
    // Minified because every process keeps its source in memory, with two bytes per character unless all are ASCII.
    // Stack traces keep the names of classes and functions, except those of private methods.
    minify: {
      compress: { keepNames: { function: true, class: true } },
      mangle: { toplevel: true, keepNames: true },
      codegen: { removeWhitespace: true, asciiOnly: true },
    },
    comments: { legal: true, annotation: false, jsdoc: false },
  },
} as const satisfies BuildOptions;

function hashOf(texts: readonly string[]): string {
  return createHash('sha256').update(texts.join('\0')).digest('hex').slice(0, 16);
}

/** Uses no syntax newer than Node 14, so that an old Node can print the message. */
function launcherOf(id: string): string {
  return `#!/usr/bin/env node
if (process.platform === 'win32') {
  console.error(${JSON.stringify(WINDOWS_MESSAGE)});
  process.exit(1);
}
if (Number.parseInt(process.versions.node, 10) < ${OLDEST_NODE_MAJOR}) {
  console.error(${JSON.stringify(explainOldNode('VERSION'))}.replace('VERSION', process.versions.node));
  process.exit(1);
}
require('./loader.js').runMain(require, require.resolve('./app/main.js'), '${id}');
`;
}

/**
 * Writes a thread's entry point, which only loads its code from app/. Its extension is `.js`: for `.ts`, Node would
 * load its TypeScript compiler into the thread, which takes 12 MB.
 */
async function writeThread(outdir: string, file: string, id: string): Promise<void> {
  const name = threadName(file);
  const top = relative(dirname(file), '.').replaceAll('\\', '/');
  const code = `require('${top}/loader.js').runThread(require, require.resolve('${top}/app/${name}.js'), '${id}', '${name}');\n`;
  await mkdir(join(outdir, dirname(file)), { recursive: true });
  await writeFile(join(outdir, dirname(file), `${name}.js`), code);
}

async function writeRest(root: string, outdir: string): Promise<void> {
  const { name, version, license } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
  const packageJson = { name, version, license, type: 'commonjs', engines: { node: `>=${OLDEST_NODE_MAJOR}` } };
  await writeFile(join(outdir, 'package.json'), `${JSON.stringify(packageJson, null, 2)}\n`);
  for (const program of ['mindmesh', 'kubectl-mindmesh'])
    await cp(join(import.meta.dirname, 'launcher.sh'), join(outdir, 'bin', program));
  // classic-level looks for its addon beside its code.
  await cp(join(findPackage('classic-level'), 'prebuilds'), join(outdir, 'app/prebuilds'), { recursive: true });
  for (const folder of ['templates', 'deploy']) {
    await cp(join(root, folder), join(outdir, folder), { recursive: true });
  }
  await writeGrammars(join(outdir, 'grammars'));
}

/** daemon/adapters/git/retrieval/grammars.ts looks for them here first. Uncompressed, they are half of the bundle. */
async function writeGrammars(dir: string): Promise<void> {
  const cwd = findPackage('@vscode/tree-sitter-wasm');
  const grammars = await Array.fromAsync(glob('tree-sitter-*.wasm', { cwd }), (name) => join(cwd, name));
  await mkdir(dir);
  for (const file of [...grammars, join(findPackage('web-tree-sitter'), 'web-tree-sitter.wasm')])
    await writeFile(join(dir, `${basename(file)}.gz`), gzipSync(await readFile(file)));
}

/** @param name one of `COPIED_PACKAGES` */
function findPackage(name: string): string {
  return dirname(fileURLToPath(import.meta.resolve(name)));
}
