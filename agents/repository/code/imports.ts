import type { Language } from './definitions.ts';

/** Sources are written with `/` in every language, and relative ones start with `.`. */
export interface Imports {
  /** By the name that the file uses. */
  readonly sources: ReadonlyMap<string, string>;
  /** Sources of which the file imports every name. */
  readonly wildcards: readonly string[];
}

type Binding = readonly [name: string, source: string];

const WILDCARD = '*';
// A list of names ends before the next statement, so that unclosed lists do not take quadratic time.
const JS_IMPORT =
  /^[ \t]*(?:import|export)\b((?:(?!\b(?:import|export)\b)[\w$\s{},*]|\/\/.*\r?\n|\/\*[^*]*\*\/){1,3000}?)\bfrom ?['"]([^'"\n]+)['"]/gm;
const JS_COMMENT = /\/\/.*|\/\*[^*]*\*\//g;
const JS_REQUIRE =
  /\b(?:const|let|var|import) ([\w$]+|\{[^{}]{1,2000}\}) = (?:require|await import)\(['"]([^'"\n]+)['"]/g;
const PYTHON_FROM = /^[ \t]*from (\.*)([\w.]*) import (\((?:[^()#]|#.*\r?\n){1,5000}\)|(?:\\\n|.)+)/gm;
const PYTHON_IMPORT = /^[ \t]*import ([\w., ]+)/gm;
const GO_IMPORTS = /^import (?:\([ \t]*(?:\/\/.*)?$(?:(?!^import)[\s\S]){0,20000}?^\)|.*)/gm;
const GO_IMPORT = /(?:^|^import|\()[ \t]*(?:([\w.]+) +)?"([^"\n]+)"/gm;
/** `import a.b.C`, `use a::b::{c, d}` and `use A\B\C`. */
const QUALIFIED_IMPORT =
  /^[ \t]*(?:pub )?(?:import|use) (?:static |function )?\\?(\w+(?:(?:\.|::|\\)\w+)*)(?:(?:\.|::|\\)(\*|\{(?:(?!\b(?:import|use) )[^;]){1,2000}?\}(?=;|$))| as (\w+))?/gm;

/** Recognises imports by patterns, which needs no grammar to be loaded. */
export function parseImports(text: string, { family }: Language): Imports {
  const bindings = (PARSERS[family] ?? parseQualified)(text);
  return {
    sources: new Map(bindings.filter(([name]) => name !== WILDCARD)),
    wildcards: bindings.filter(([name]) => name === WILDCARD).map(([, source]) => source),
  };
}

const PARSERS: Partial<Record<Language['family'], (text: string) => Binding[]>> = {
  javascript: parseJavaScript,
  python: parsePython,
  go: parseGo,
};

function parseJavaScript(text: string): Binding[] {
  return [...text.matchAll(JS_IMPORT), ...text.matchAll(JS_REQUIRE)].flatMap(([, names = '', source = '']) =>
    bindNames(names.replace(JS_COMMENT, ''), () => source),
  );
}

function parsePython(text: string): Binding[] {
  const names = [...text.matchAll(PYTHON_FROM)].flatMap(([, dots = '', module = '', list = '']) => {
    const prefix = dots === '' ? [] : ['.', ...Array.from(dots.slice(1), () => '..')];
    const toSource = (name: string) => [...prefix, ...module.split('.'), name].filter(Boolean).join('/');
    return list.startsWith(WILDCARD)
      ? [[WILDCARD, toSource('')] as const]
      : bindNames(list.replace(/#.*/g, ''), toSource);
  });
  const modules = [...text.matchAll(PYTHON_IMPORT)]
    .flatMap(([, list = '']) => list.split(','))
    .map((item): Binding => {
      const [module = '', alias] = item.trim().split(' as ');
      return [alias ?? module.replace(/.*\./, ''), module.replaceAll('.', '/')];
    });
  return [...modules, ...names];
}

function parseGo(text: string): Binding[] {
  return [...(text.match(GO_IMPORTS) ?? []).join('\n').matchAll(GO_IMPORT)].map(([, alias, source = '']) => [
    alias === '.' ? WILDCARD : (alias ?? source.replace(/[/.]v\d+$/, '').replace(/.*[/-]/, '')),
    source,
  ]);
}

function parseQualified(text: string): Binding[] {
  return [...text.matchAll(QUALIFIED_IMPORT)].flatMap(([, path = '', list, alias]): Binding[] => {
    const source = path.replace(/\.|::|\\/g, '/');
    const last = source.replace(/.*\//, '');
    if (list === WILDCARD) return [[WILDCARD, source]];
    if (list === undefined) return [[alias ?? last, source]];
    return bindNames(list.replace(/\bself\b/, last), (name) => (name === last ? source : `${source}/${name}`));
  });
}

/** A renamed import binds both names, so that its line counts as a use of the original. */
function bindNames(list: string, toSource: (name: string) => string): Binding[] {
  return list.split(/[,{}()]/).flatMap((item) => {
    const words = item.match(/[\w$]+/g)?.filter((word) => word !== 'as' && word !== 'type') ?? [];
    const original = item.includes('::') && !item.includes(' as ') ? words.at(-1) : words[0];
    return words.map((word): Binding => [word, toSource(original ?? word)]);
  });
}
