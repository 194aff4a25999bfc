import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { Language, Parser, type Tree } from 'web-tree-sitter';

/** File extension → grammar of @vscode/tree-sitter-wasm. */
const GRAMMARS: Readonly<Record<string, string>> = {
  ts: 'typescript',
  mts: 'typescript',
  cts: 'typescript',
  tsx: 'tsx',
  js: 'javascript',
  mjs: 'javascript',
  cjs: 'javascript',
  jsx: 'javascript',
  es6: 'javascript',
  py: 'python',
  go: 'go',
  rs: 'rust',
  java: 'java',
  rb: 'ruby',
  php: 'php',
  cs: 'c-sharp',
  c: 'cpp',
  h: 'cpp',
  cc: 'cpp',
  cpp: 'cpp',
  hpp: 'cpp',
  sh: 'bash',
  bash: 'bash',
  css: 'css',
  ps1: 'powershell',
};

/** Directory of the compressed grammars in a release. In a source checkout they are loaded from their package. */
const RELEASE_GRAMMARS_DIR = fileURLToPath(new URL('../../../../grammars/', import.meta.url));

function findGrammar(path: string): string | undefined {
  const name = GRAMMARS[path.slice(path.lastIndexOf('.') + 1).toLowerCase()];
  return path.includes('.') ? name : undefined;
}

/**
 * The package keeps its WebAssembly module in a global variable. A second initialization at the same time would replace
 * the module under the parsers of the first, which then misread files.
 */
let initialized: Promise<void> | undefined;

/** Loads each parser when a file first needs it. */
export class Grammars {
  readonly #parsers = new Map<string, Promise<Parser>>();

  /**
   * Calls `use` with the syntax tree of a text; returns undefined if there is no grammar for the path. The tree is
   * deleted afterwards, because WebAssembly does not free it automatically.
   */
  async parse<T>(path: string, text: string, use: (tree: Tree) => T): Promise<T | undefined> {
    const grammar = findGrammar(path);
    if (grammar === undefined) return undefined;
    const tree = (await this.#parsers.getOrInsertComputed(grammar, () => this.#load(grammar))).parse(text);
    if (tree === null) return undefined;
    try {
      return use(tree);
    } finally {
      tree.delete();
    }
  }

  async #load(grammar: string): Promise<Parser> {
    initialized ??= Parser.init({ wasmBinary: readWasm('web-tree-sitter/web-tree-sitter.wasm') });
    await initialized;
    const parser = new Parser();
    return parser.setLanguage(
      await Language.load(readWasm(`@vscode/tree-sitter-wasm/wasm/tree-sitter-${grammar}.wasm`)),
    );
  }
}

function readWasm(specifier: string): Buffer {
  if (!existsSync(RELEASE_GRAMMARS_DIR)) return readFileSync(new URL(import.meta.resolve(specifier)));
  return gunzipSync(readFileSync(join(RELEASE_GRAMMARS_DIR, `${basename(specifier)}.gz`)));
}
