import { isDeepStrictEqual } from 'node:util';
import { isObject } from '#lib/json.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { MeshError } from '#protocols/errors.ts';
import { coerceToSchema } from '#protocols/settings/coerce.ts';
import { getAtPath } from '#protocols/settings/tree.ts';
import { SettingsSchema } from '../../../../node/config/config.ts';
import { parseConfig } from '../../../../node/config/document.ts';
import { spliceYaml, type ValueLocation } from './splice-yaml.ts';

/** Values by dotted key, in which a number selects an item of a list. Undefined removes a key. */
export type Changes = Readonly<Record<string, unknown>>;

/** As the value of a top-level key: adds and removes items of its list by their `name`, and keeps the others. */
export class ListEdit {
  /** Written above the key when the key is created. */
  readonly comment: string;
  /** Written one per line. An existing item with the same name is kept. */
  readonly added: readonly { readonly value: { readonly name: string }; readonly comment: string }[];
  readonly removed: readonly string[];

  constructor(comment: string, added: ListEdit['added'], removed: ListEdit['removed']) {
    this.comment = comment;
    this.added = added;
    this.removed = removed;
  }
}

/** How the program that uses a file reads it. */
export interface YamlReader {
  /** Returns undefined if the text is not valid. */
  readonly read: (text: string) => unknown;
  /** Returns the values that the program makes of these. */
  readonly normalize: (values: unknown) => unknown;
  /** Whether a word that is a string in YAML 1.2 is one for the program, too. */
  readonly isText: (word: string) => boolean;
}

const NODE_READER: YamlReader = {
  read: (text) => parseConfig(text, '').value,
  normalize: (values) => coerceToSchema(SettingsSchema, values),
  isText: () => true,
};

interface Edit extends Omit<ValueLocation, 'isRemoved'> {
  readonly value: unknown;
}

/**
 * Sets keys below a root in valid YAML, and keeps every other value, comment and line.
 * @throws MeshError `setup-failed` if the reader would get anything else than the old values with these changes
 */
export function editYaml(text: string, changes: Changes, root: readonly string[] = [], reader = NODE_READER): string {
  if (Object.keys(changes).length === 0) return text;
  let [edited, values] = [text, reader.read(text)];
  for (const [key, change] of Object.entries(changes)) {
    const path = [...root, ...key.split('.')];
    const old = getAtPath(values, path);
    const edits =
      change instanceof ListEdit
        ? planList(old, change, path)
        : listEdits(old, change && JSON.parse(JSON.stringify(change)), path);
    for (const { value, ...place } of edits) {
      values = withValue(values, place.path, value);
      edited = spliceYaml(edited, { ...place, isRemoved: value === undefined }, values, reader.isText);
    }
  }
  const [wrong] = listEdits(reader.normalize(values), reader.read(edited), []);
  if (wrong === undefined) return edited;
  const keys = Object.keys(changes).map((key) => [...root, key].join('.'));
  throw new MeshError('setup-failed', {
    problem: `cannot change ${keys.join(', ')}: ${wrong.path.join('.') || 'the file'} would get an unintended value`,
    fix: 'Replace the YAML alias (*name), merge (<<) or tag there with plain values, and run the command again.',
  });
}

/** Returns the smallest edits that turn one value into another. */
function listEdits(old: unknown, value: unknown, path: readonly string[]): Edit[] {
  if (isDeepStrictEqual(old, value)) return [];
  if (!(isObject(old) && isObject(value)) && !(Array.isArray(old) && Array.isArray(value))) return [{ path, value }];
  // Removals come last, and from the end, so that no section becomes empty and no index moves.
  const keys = new Set([...Object.keys(value), ...Object.keys(old).reverse()]);
  return [...keys].flatMap((key) => listEdits(getAtPath(old, [key]), getAtPath(value, [key]), [...path, key]));
}

function planList(old: unknown, { comment, added, removed }: ListEdit, path: readonly string[]): Edit[] {
  const items = old ?? [];
  // The user's own notation of a single item stays as it is.
  if (!Array.isArray(items)) return [];
  const names = items.map((item) => String(getAtPath(item, ['name'])));
  const appended = added
    .filter(({ value }) => !names.includes(value.name))
    .map((item, i) => ({ ...item, path: [...path, String(names.length + i)] }));
  const dropped = names.flatMap((name, i) =>
    removed.includes(name) ? { path: [...path, String(i)], value: undefined } : [],
  );
  if (dropped.length === names.length + appended.length) return listEdits(old, undefined, path);
  return [...(old === undefined ? [{ path, value: [], heading: comment }] : []), ...appended, ...dropped.reverse()];
}

/** Returns a copy, because the users of an anchor share one object. */
function withValue(tree: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  const child = withValue(getAtPath(tree, [key]), rest, value);
  if (Array.isArray(tree) && /^\d+$/.test(key))
    return tree.toSpliced(Number(key), 1, ...(child === undefined ? [] : [child]));
  return omitUndefined({ ...(isObject(tree) && tree), [key]: child });
}
