import { findEnclosing, type Language, parseDefinition } from './definitions.ts';

/** Namespaces are written with a final `::`, as in `Billing::Jobs::`. The top level is empty. */
const DECLARATION = /^\s*(?:class|module) ((?:\w+::)*)(\w+)/;

export function isRuby({ extensions }: Language): boolean {
  return extensions.includes('rb');
}

/** Returns the namespaces in which a line looks up constants, the innermost first; undefined if they are unclear. */
export function listNesting(lines: readonly string[], at: number, language: Language): string[] | undefined {
  const starts = findEnclosing(lines, at, lines[at] ?? '', language).map(({ start }) => start);
  if (!/^\S/.test(lines[starts.at(-1) ?? at] ?? '')) return undefined;
  const nesting = [''];
  for (const start of starts.toReversed()) {
    const [, prefix, name] = DECLARATION.exec(lines[start] ?? '') ?? [];
    if (name !== undefined) nesting.unshift(`${nesting[0]}${prefix}${name}::`);
  }
  return nesting;
}

/** Returns the namespace of the definition at an index; undefined if it is unclear, and in other languages. */
export function findNamespace(lines: readonly string[], at: number, language: Language): string | undefined {
  const outer = isRuby(language) ? listNesting(lines, at, language)?.[0] : undefined;
  return outer === undefined ? undefined : outer + (DECLARATION.exec(lines[at] ?? '')?.[1] ?? '');
}

/** Returns the full names of the constants with this name that a file defines. */
export function listConstants(lines: readonly string[], name: string, language: Language): string[] {
  return lines.flatMap((line, at) => {
    const isDefinition = line.includes(name) && parseDefinition(line, language)?.name === name;
    return (isDefinition ? findNamespace(lines, at, language)?.concat(name) : undefined) ?? [];
  });
}
