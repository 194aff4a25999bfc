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
/**
 * Words before the keyword of an import, such as `lazy` or `pub(crate)`. Languages keep adding modifiers, so the patterns
 * know where one can stand, and not which ones exist.
 */
const MODIFIERS = String.raw`(?:(?!(?:from|import|export|use) )[a-z]+(?:\([\w: ]+\))? ){0,2}`;
const START = String.raw`^[ \t]*${MODIFIERS}`;
/** Matches the first line of an import in any language. */
export const IMPORT_LINE = new RegExp(
  String.raw`^\s*(?:(?:from|use|using)\s|${MODIFIERS}(?:import\s|from \S+ import\b|use \w+(?:::|\\)))`,
);
// A list of names ends before the next statement, so that unclosed lists do not take quadratic time.
const JS_IMPORT = new RegExp(
  String.raw`${START}(?:import|export)\b((?:(?!\b(?:import|export)\b)[\w$\s{},*]|\/\/.*\r?\n|\/\*[^*]*\*\/){1,3000}?)\bfrom ?['"]([^'"\n]+)['"]`,
  'gm',
);
const JS_COMMENT = /\/\/.*|\/\*[^*]*\*\//g;
/** A word directly before a name or a list, such as `type` or `defer`. */
const JS_MODIFIER = /(?<![\w$])(?!as\b)[\w$]+\s+(?!as\b)(?=[\w$*{])/g;
const JS_REQUIRE =
  /\b(?:const|let|var|import) ([\w$]+|\{[^{}]{1,2000}\}) = (?:require|await import(?:\.\w+)?)\(['"]([^'"\n]+)['"]/g;
const PYTHON_FROM = new RegExp(
  String.raw`${START}from (\.*)([\w.]*) import (\((?:[^()#]|#.*\r?\n){1,5000}\)|(?:\\\n|.)+)`,
  'gm',
);
const PYTHON_IMPORT = new RegExp(String.raw`${START}import ([\w., ]+)`, 'gm');
/** A sentence in a docstring can start like an import, but does not continue like one. */
const PYTHON_MODULE = /^\w+(?:\.\w+)*(?: as \w+)?$/;
const GO_IMPORTS = /^import (?:\([ \t]*(?:\/\/.*)?$(?:(?!^import)[\s\S]){0,20000}?^\)|.*)/gm;
const GO_IMPORT = /(?:^|^import|\()[ \t]*(?:([\w.]+) +)?"([^"\n]+)"/gm;
/** `import a.b.C`, `use a::b::{c, d}` and `use A\B\C`. */
const QUALIFIED_IMPORT = new RegExp(
  String.raw`${START}(?:import|use) (?:([a-z]+) (?!as\b))?\\?(\w+(?:(?:\.|::|\\)\w+)*)(?:(?:\.|::|\\)(\*|\{(?:(?!\b(?:import|use) )[^;]){1,2000}?\}(?=;|$))| as (\w+))?`,
  'gm',
);
/** After any other modifier, as in Java's `import module a.b`, a path may supply any name. */
const NAME_MODIFIER = /^(?:static|function|const)?$/;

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
    bindNames(names.replace(JS_COMMENT, '').replace(JS_MODIFIER, ''), () => source),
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
    .filter((item) => PYTHON_MODULE.test(item.trim()))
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
  return [...text.matchAll(QUALIFIED_IMPORT)].flatMap(([, modifier = '', path = '', list, alias]): Binding[] => {
    const source = path.replace(/\.|::|\\/g, '/');
    const last = source.replace(/.*\//, '');
    if (list === WILDCARD || (list === undefined && !NAME_MODIFIER.test(modifier))) return [[WILDCARD, source]];
    if (list === undefined) return [[alias ?? last, source]];
    return bindNames(list.replace(/\bself\b/, last), (name) => (name === last ? source : `${source}/${name}`));
  });
}

/** A renamed import binds both names, so that its line counts as a use of the original. */
function bindNames(list: string, toSource: (name: string) => string): Binding[] {
  return list.split(/[,{}()]/).flatMap((item) => {
    const words = item.match(/[\w$]+/g)?.filter((word) => word !== 'as') ?? [];
    const original = item.includes('::') && !item.includes(' as ') ? words.at(-1) : words[0];
    return words.map((word): Binding => [word, toSource(original ?? word)]);
  });
}
