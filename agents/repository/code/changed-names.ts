import { flatMapInTurns } from '#lib/turns.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { type Edit, listEdits, listSide, revertPatch } from '#roles/text/diff/hunks.ts';
import type { ChangedSource } from './changed-sources.ts';
import {
  detectLanguage,
  findEnclosing,
  findOwner,
  isCode,
  type Language,
  type Owner,
  parseDefinition,
} from './definitions.ts';
import { findNamespace } from './ruby-namespaces.ts';

/** The most important first. A renamed definition is `removed` under its old name. */
const CHANGES = ['removed', 'signature', 'moved', 'body'] as const;
export type NameChange = (typeof CHANGES)[number];

export interface ChangedName {
  readonly name: string;
  readonly change: NameChange;
  /** The file that defines or defined it. */
  readonly path: string;
  /** Its first line at the head, if the change lies below that. */
  readonly line?: number;
  readonly language: Language;
  /** Absent at the top level. */
  readonly owner?: Owner;
  /** In Ruby, the modules and classes around it. */
  readonly namespace?: string;
  /** Whether only its own file can use it. */
  readonly isLocal: boolean;
}

type AddedDefinitions = ReadonlyMap<string, readonly { readonly path: string; readonly line: string }[]>;

/** Names so common in languages and libraries that a search would mostly find unrelated symbols. */
const COMMON_NAME =
  /^(?:.{1,2}|__\w+__|constructor|initialize|init|main|new|get|set|add|put|run|map|has|len|fmt|from|next|call|apply|name|type|data|value|index|test|setup|teardown|render|default|string|tostring|to_s|equals|hashcode|error|close|props|self|meta)$/i;
const TEST_PATH =
  /(^|\/)(tests?|__tests__|specs?|e2e|testdata)\/|[._-](test|spec)\.\w+$|(^|\/)test_[^/]*$|Tests?\.\w+$/;

export function isTestPath(path: string): boolean {
  return TEST_PATH.test(path);
}

/** Returns each existing definition that the change touches once, the most important first. */
export async function listChangedNames(
  sources: readonly ChangedSource[],
  files: readonly ChangedFile[],
): Promise<ChangedName[]> {
  if (sources.length === 0) return [];
  const addedLines = await listAddedDefinitions(files);
  const rank = ({ change, path, isLocal }: ChangedName) =>
    CHANGES.indexOf(change) + (isLocal ? 1.5 : 0) + (isTestPath(path) ? 2 * CHANGES.length : 0);
  const all = (await flatMapInTurns(sources, (source) => listNamesOf(source, addedLines))).sort(
    (a, b) => rank(a) - rank(b),
  );
  const byName = Map.groupBy(all, ({ name }) => name);
  return [...byName].flatMap(([name, changes]) => (COMMON_NAME.test(name) ? [] : changes.slice(0, 1)));
}

/** Returns the first lines of the definitions in added lines, by name. */
async function listAddedDefinitions(files: readonly ChangedFile[]): Promise<AddedDefinitions> {
  const added = await flatMapInTurns(files, ({ path, patch = '' }) => {
    const language = detectLanguage(path);
    const lines = patch.split('\n').filter((line) => line.startsWith('+'));
    return flatMapInTurns(lines, (line) => {
      const name = language && parseDefinition(line.slice(1), language)?.name;
      return name === undefined ? [] : [{ name, path, line: line.slice(1).trim() }];
    });
  });
  return Map.groupBy(added, ({ name }) => name);
}

/** Whether the first line of a definition shows that other files cannot use it. */
export function isLocalDefinition(line: string, path: string, { local }: Language): boolean {
  return local?.test(line) === true || (/\.(?:c|cc|cpp|cxx)$/.test(path) && line.startsWith('static '));
}

const UNEXPORTED = /^(?:const|let|var|async|function|class|interface|type|enum)\b/;

/** Whether this is a JavaScript module without a list of exports, so that a definition shows if it is exported. */
function exportsInPlace(lines: readonly string[]): boolean {
  const exports = lines.filter((line) => line.startsWith('export '));
  return (
    exports.length > 0 &&
    !exports.some((line) => /^export (?:(?:type )?\{|=|default (?!function|class|async))/.test(line))
  );
}

function listNamesOf(source: ChangedSource, added: AddedDefinitions): Promise<ChangedName[]> {
  const { file, language, hunks, lines } = source;
  const { path } = file;
  const hidesRest = exportsInPlace(lines ?? hunks.flatMap((hunk) => listSide(hunk, '-')));
  const before = (lines && revertPatch(file.patch ?? '', lines)) ?? hunks.flatMap((hunk) => listSide(hunk, '-'));
  const toName = (name: string, change: NameChange, line: string, start?: number): ChangedName => {
    const [version, at] = lines && start !== undefined ? [lines, start] : [before, before.indexOf(line)];
    return {
      name,
      change,
      path,
      language,
      owner: findOwner(version, at, language),
      namespace: findNamespace(version, at, language),
      isLocal: isLocalDefinition(line, path, language) || (hidesRest && UNEXPORTED.test(line)),
    };
  };
  const listRemoved = ({ removed }: Edit) =>
    removed.flatMap((line) => {
      const definition = parseDefinition(line, language);
      if (definition === undefined) return [];
      const namesakes = added.get(definition.name) ?? [];
      const successors = namesakes.filter((each) => each.path === path);
      if (successors.length === 0) return [toName(definition.name, namesakes.length > 0 ? 'moved' : 'removed', line)];
      const isSame = definition.kind === 'value' || successors.some((each) => each.line === line.trim());
      return [toName(definition.name, isSame ? 'body' : 'signature', line)];
    });
  const listEnclosing = ({ at, removed, added: addedLines }: Edit) => {
    const first = removed.find(isCode) ?? addedLines.find(isCode);
    if (lines === undefined || first === undefined) return [];
    const enclosing = findEnclosing(lines, at, first, language);
    // A change to a local helper reaches callers through the enclosing function.
    const around = enclosing.findLast(({ kind }) => kind === 'function') ?? enclosing[0];
    // Adding or removing a method does not affect the users of its class.
    if (around === undefined || (around.kind === 'type' && parseDefinition(first, language) !== undefined)) return [];
    const changed = toName(
      around.name,
      around.isInSignature ? 'signature' : 'body',
      lines[around.start] ?? '',
      around.start,
    );
    return [{ ...changed, line: around.start + 1 }];
  };
  return flatMapInTurns(hunks.flatMap(listEdits), (edit) => [...listRemoved(edit), ...listEnclosing(edit)]);
}
