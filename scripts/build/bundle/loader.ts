// Loads the chunks of the bundle with the V8 code cache of an earlier process. Node's own compile cache is written
// before a module runs, so it misses the lazily compiled functions, which take most of the startup time.
import { subscribe } from 'node:diagnostics_channel';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Script } from 'node:vm';
import { STARTED_CHANNEL } from '../../../daemon/node/started.ts';
import { type Compiled, cacheFile, readCache, writeCache } from './code-cache.ts';

/** What CommonJS expects, and an `import()` for files outside the bundle: a script with cached code has none. */
const HEAD = '(function (exports, require, module, __filename, __dirname, __import) {';

/** Success, a finding, an incomplete result. A mistyped command leaves no file. */
const RESULT_CODES = [0, 1, 6];

/** @param require of a file in app/ @param build changes with the contents of any chunk */
export function runMain(require: NodeJS.Require, entry: string, build: string): void {
  const command = process.argv[2]?.replaceAll(/[^a-z]/g, '') || 'help';
  const chunks = new Chunks(require, dirname(entry), cacheFile(build, command));
  subscribe(STARTED_CHANNEL, () => chunks.save());
  process.once('exit', (code) => RESULT_CODES.includes(code) && chunks.save());
  chunks.load(entry);
}

export function runThread(require: NodeJS.Require, entry: string, build: string, name: string): void {
  const chunks = new Chunks(require, dirname(entry), cacheFile(build, name));
  chunks.load(entry);
  chunks.save();
}

class Chunks {
  readonly #require: NodeJS.Require;
  readonly #folder: string;
  readonly #modules = new Map<string, { exports: unknown }>();
  /** Released after saving: it takes megabytes, and a node then changes V8's flags, which invalidates it. */
  #cache: { readonly file: string; readonly found: Compiled; readonly scripts: Map<string, Script> } | undefined;
  #isOutdated = false;

  constructor(require: NodeJS.Require, folder: string, file: string | undefined) {
    this.#require = require;
    this.#folder = folder;
    this.#cache = file === undefined ? undefined : { file, found: readCache(file), scripts: new Map() };
  }

  load(path: string): unknown {
    const name = path.slice(this.#folder.length + 1);
    const known = this.#modules.get(name);
    if (known !== undefined) return known.exports;
    const module = { exports: {} };
    this.#modules.set(name, module);
    try {
      const run = this.#compile(name, path).runInThisContext();
      run(module.exports, this.#requireInChunk, module, path, this.#folder, (url: string) => import(url));
    } catch (error) {
      this.#modules.delete(name);
      throw error;
    }
    return module.exports;
  }

  save(): void {
    const cache = this.#cache;
    this.#cache = undefined;
    if (cache === undefined || !this.#isOutdated) return;
    const compiled = () => [...cache.scripts].map(([name, script]) => [name, script.createCachedData()] as const);
    // Nodes with other roles load other chunks.
    writeCache(cache.file, () => new Map([...cache.found, ...compiled()]));
  }

  readonly #requireInChunk = (id: string): unknown => {
    if (id.startsWith('./')) return this.load(join(this.#folder, id));
    return process.getBuiltinModule(id) ?? this.#require(id);
  };

  #compile(name: string, filename: string): Script {
    const cachedData = this.#cache?.found.get(name);
    // The code is ASCII. As UTF-8, one umlaut in a licence comment would make the whole chunk take twice the memory.
    const source = `${HEAD}${readFileSync(filename, 'latin1')}\n})`;
    const script = new Script(source, { filename, cachedData });
    this.#isOutdated ||= cachedData === undefined || script.cachedDataRejected === true;
    this.#cache?.scripts.set(name, script);
    return script;
  }
}
