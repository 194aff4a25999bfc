import { resolveRelativePath } from '../../context/settings/follow-links.ts';
import { fileNameOf } from '../testing/facts.ts';
import { detectLanguage, type Language } from './definitions.ts';

/** A file, with the names under which other files can import it. */
export interface Module {
  readonly path: string;
  /** Its path within a named package, such as `example.com/shop/rules/parse.go`, or within its declared namespace. */
  readonly aliases: readonly string[];
}

/** How well the source of an import fits a module. `inside`: it names a directory or package that has the module. */
export const FIT = { none: 0, inside: 1, exact: 2 } as const;

const MANIFESTS: Partial<Record<Language['family'], { readonly file: string; readonly name: RegExp }>> = {
  go: { file: 'go.mod', name: /^module +"?([^\s"]+)/m },
  javascript: { file: 'package.json', name: /"name": *"([^"]+)"/ },
  rust: { file: 'Cargo.toml', name: /^name *= *"([^"]+)"/m },
};
const NAMESPACE = /^(?:package|namespace) ([\w.\\]+)/m;
/** The root of the file's own project. */
const OWN_ROOT = /^(?:[@~]\/|[#$~]|(?:(?:crate|super|self)(?:\/|$))+)/;
/** Imports do not name these parts of a path. */
const UNNAMED: ReadonlySet<string> = new Set(['', 'src', 'index', 'init', 'mod']);

/** Returns where the manifest of a file's package may be, the nearest first. */
export function listManifests(path: string, { family }: Language): string[] {
  const file = MANIFESTS[family]?.file;
  const ends = [0, ...Array.from(path.matchAll(/\//g), ({ index }) => index + 1)];
  return file === undefined ? [] : ends.map((end) => path.slice(0, end) + file).reverse();
}

/** @param texts by path; may have the file and its manifests */
export function describeModule(path: string, language: Language, texts: ReadonlyMap<string, string>): Module {
  const packages = listManifests(path, language).flatMap((manifest) => {
    const name = MANIFESTS[language.family]?.name.exec(texts.get(manifest) ?? '')?.[1];
    return name === undefined ? [] : [`${name}/${path.slice(manifest.lastIndexOf('/') + 1)}`];
  });
  const namespace = language.family === 'other' ? NAMESPACE.exec(texts.get(path) ?? '')?.[1] : undefined;
  const declared = namespace === undefined ? [] : [`${namespace.replace(/[.\\]/g, '/')}/${fileNameOf(path)}`];
  return { path, aliases: [...packages.slice(0, 1), ...declared] };
}

/** @param from the importing file */
export function measureFit(source: string, from: string, { path, aliases }: Module, { family }: Language): number {
  if (family === 'go') {
    const [alias] = aliases;
    const isExact =
      alias === undefined ? `/${source}/`.endsWith(`/${toDirectory(path)}`) : `${source}/` === toDirectory(alias);
    return isExact ? FIT.exact : FIT.none;
  }
  const isRelative = source.startsWith('.');
  const wanted = splitModule(isRelative ? (resolveRelativePath(from, source) ?? source) : source.replace(OWN_ROOT, ''));
  // Except in JavaScript, the last part may be a name within the module.
  const readings = family === 'javascript' || wanted.length < 2 ? [wanted] : [wanted, wanted.slice(0, -1)];
  const fits = (isRelative ? [path] : [path, ...aliases]).flatMap((each) =>
    readings.map((reading) => {
      const [whole, part] = [joinParts(splitModule(each)), joinParts(reading)];
      if (isRelative ? whole === part : reading.length > 0 && whole.endsWith(part)) return FIT.exact;
      return (isRelative ? whole.startsWith(part) : whole.includes(part)) ? FIT.inside : FIT.none;
    }),
  );
  return Math.max(...fits);
}

/** Whether a source may be another module of the same project that exports the names of a module again. */
export function mayReexport(source: string, { path, aliases }: Module, { family }: Language): boolean {
  if (family === 'go') return false;
  if (source.startsWith('.')) return splitModule(source).at(-1) !== splitModule(path).at(-1);
  const own = new Set([path, ...aliases].flatMap(splitModule));
  const roots = splitModule(source).slice(0, source.startsWith('@') ? 2 : 1);
  return OWN_ROOT.test(source) || roots.some((root) => own.has(root));
}

/** Whether a file, or the package for which it stands, is named after a word, as `tax_rate.rb` is after `TaxRate`. */
export function isNamedAfter(path: string, word: string): boolean {
  return splitModule(path.endsWith('.go') ? toDirectory(path) : path).at(-1) === normalize(word);
}

/** With its final slash; empty at the root. */
export function toDirectory(path: string): string {
  return path.slice(0, path.lastIndexOf('/') + 1);
}

function splitModule(path: string): string[] {
  return path
    .split('/')
    .map((part) => normalize(detectLanguage(part) ? part.replace(/(?:\.d)?\.\w+$/, '') : part))
    .filter((part) => !UNNAMED.has(part));
}

function joinParts(parts: readonly string[]): string {
  return `/${parts.map((part) => `${part}/`).join('')}`;
}

function normalize(name: string): string {
  return name.replace(/[-_.@$]/g, '').toLowerCase();
}
