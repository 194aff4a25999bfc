import { isBuiltin } from 'node:module';
import { findFileCycles, findFolderCycles } from './find-cycles.ts';
import type { SourceFile } from './read-source.ts';
import { resolveImport } from './resolve-import.ts';
import { type ImportRule, type LayerRules, OWN } from './rules.ts';

export const BreachKind = {
  roomless: 'lies in no room of scripts/check/layers/rules.ts',
  index: 'is an index file: import the file that holds the thing',
  computed: 'imports what is only known at run time',
  direction: 'may not import this part',
  restricted: 'may not read a repository past the gate: use the forge or git of a ToolContext',
  form: "must name another top-level directory as in '#roles/ports/runtime.ts', and its own by a relative path",
  builtin: 'may not import this part of Node: it comes through roles/ports/',
  homeless: 'imports a package that has no home in scripts/check/layers/rules.ts',
  home: 'imports a package that has its home elsewhere',
  cycle: 'is part of an import cycle between files or directories: move what both need below them',
  forge: 'names GitHub outside its table: ask roles/policy/forges/, or test the category of the error',
  ambient: 'takes time, chance or the outside without a port of roles/ports/',
} as const;

export interface Breach {
  readonly kind: keyof typeof BreachKind;
  readonly file: string;
  /** Line of the import or use; 1 if the whole file is meant. */
  readonly line: number;
  /** The import or global in question. */
  readonly what: string;
}

/** Returns all breaches of the rules: those of single files in their order, then cycles. */
export function findBreaches(files: readonly SourceFile[], rules: LayerRules): Breach[] {
  const breaches = files.flatMap((source): Breach[] => {
    const room = rules.rooms.find(({ path }) => startOf(path, source.file) !== undefined);
    if (room === undefined) return [{ kind: 'roomless', file: source.file, line: 1, what: source.file } as const];
    return [
      ...checkName(source),
      ...checkImports(source, room, rules),
      ...checkRestricted(source, rules),
      ...checkAmbient(source, rules),
      ...checkForgeWords(source, rules),
    ];
  });
  const cycles = [...findFileCycles(files), ...rules.acyclic.flatMap((parent) => findFolderCycles(files, parent))];
  return [
    ...breaches,
    ...cycles.map(({ file, line, specifier }): Breach => ({ kind: 'cycle', file, line, what: specifier })),
  ];
}

export function describeBreach({ kind, file, line, what }: Breach): string {
  return `${file}:${line} ${BreachKind[kind]}: ${what}`;
}

function checkName({ file }: SourceFile): Breach[] {
  return /(^|\/)index\.[a-z]+$/.test(file) ? [{ kind: 'index', file, line: 1, what: file }] : [];
}

function checkAmbient({ file, ambient }: SourceFile, { pure }: LayerRules): Breach[] {
  return isUnder(file, pure) ? ambient.map(({ text, line }) => ({ kind: 'ambient', file, line, what: text })) : [];
}

function checkForgeWords({ file, imports, literals }: SourceFile, { forgeWords }: LayerRules): Breach[] {
  if (!isUnder(file, forgeWords.under) || isUnder(file, forgeWords.except)) return [];
  const specifiers = new Set(imports.map(({ specifier }) => specifier));
  return literals
    .filter(({ text }) => forgeWords.pattern.test(text) && !specifiers.has(text))
    .map(({ text, line }) => ({ kind: 'forge', file, line, what: text }));
}

function checkImports({ file, imports }: SourceFile, room: ImportRule, rules: LayerRules): Breach[] {
  return imports.flatMap(({ specifier, line }) => {
    const kind = specifier === undefined ? judgeComputed(file, rules) : judgeImport(file, specifier, room, rules);
    return kind === undefined ? [] : [{ kind, file, line, what: specifier ?? 'import(…)' }];
  });
}

function checkRestricted({ file, imports }: SourceFile, { restricted }: LayerRules): Breach[] {
  return imports.flatMap(({ specifier = '', names, line }) =>
    restricted
      .filter((each) => each.file === resolveImport(file, specifier) && !isUnder(file, each.importers))
      .flatMap((each) => each.names.filter((name) => names?.includes(name) ?? true))
      .map((name): Breach => ({ kind: 'restricted', file, line, what: name })),
  );
}

function judgeComputed(file: string, rules: LayerRules): Breach['kind'] | undefined {
  return rules.computed.includes(file) ? undefined : 'computed';
}

function judgeImport(file: string, specifier: string, room: ImportRule, rules: LayerRules): Breach['kind'] | undefined {
  const target = resolveImport(file, specifier);
  if (target !== undefined) {
    if (!isUnder(target, rules.common) && !mayImport(file, target, room)) return 'direction';
    const layer = rules.layers.find((each) => file.startsWith(each));
    return layer === undefined || target.startsWith(layer) !== specifier.startsWith('#') ? undefined : 'form';
  }
  if (isBuiltin(specifier))
    return !isUnder(file, rules.pure) || rules.pureBuiltins.includes(specifier) ? undefined : 'builtin';
  if (isUnder(file, rules.anyPackage)) return undefined;
  const homes = rules.homes[packageOf(specifier)] ?? rules.homes[`${specifier.split('/')[0]}/*`];
  if (homes === undefined) return 'homeless';
  return isUnder(file, homes) ? undefined : 'home';
}

function mayImport(file: string, target: string, room: ImportRule): boolean {
  const own = startOf(room.path, file) ?? file;
  const allowed = room.imports.map((path) => (path === OWN ? own : path));
  const isOwn = room.imports.includes(OWN) && target.startsWith(own);
  return isOwn || (isUnder(target, allowed) && !isUnder(target, room.except ?? []));
}

/** Returns `@scope/name` for `@scope/name/deep`, and `name` for `name/deep`. */
function packageOf(specifier: string): string {
  return specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
}

function isUnder(path: string, starts: readonly string[]): boolean {
  return starts.some((start) => path.startsWith(start));
}

/** Returns the beginning of `file` that matches `path`, with `*` filled in; undefined if the file is elsewhere. */
function startOf(path: string, file: string): string | undefined {
  const [before = '', after] = path.split('*');
  if (!file.startsWith(before)) return undefined;
  if (after === undefined) return before;
  const name = file.slice(before.length).split('/', 1)[0] ?? '';
  const start = `${before}${name}${after}`;
  return file.startsWith(start) ? start : undefined;
}
