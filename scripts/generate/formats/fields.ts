// The descriptions of a JSON format, typed by its keys, so that a new field without one fails the type check.
import { inlineCode, renderTable } from '../../../daemon/node/config/markdown.ts';

/** Marks a field that the manual omits, so that docs/compatibility.md does not promise it. */
export const UNLISTED = null;

/** A text in Markdown, or for an object or a list of objects, a text with the descriptions of its own fields. */
type Field<T> = string | typeof UNLISTED | Nested<T>;

type Nested<T> = [T] extends [readonly (infer Item extends object)[]]
  ? { readonly text: string; readonly items: Fields<Item> }
  : [T] extends [readonly unknown[] | string | number | boolean]
    ? never
    : { readonly text: string; readonly fields: Fields<CommonKeys<T>> };

/** Reduces a union to the keys that all its variants have. */
type CommonKeys<T> = string extends keyof T ? T : Pick<T, keyof T>;

/** The index signature of a loose object is not a field. */
export type Fields<T> = {
  readonly [Key in keyof T as string extends Key ? never : Key]-?: Field<NonNullable<T[Key]>>;
};

interface AnyFields {
  readonly [name: string]:
    | string
    | typeof UNLISTED
    | { readonly text: string; readonly items?: AnyFields; readonly fields?: AnyFields };
}

export function renderFields(fields: AnyFields): string {
  return renderTable(['Field', 'Content'], listRows(fields, ''));
}

function listRows(parent: AnyFields, prefix: string): string[][] {
  return Object.entries(parent).flatMap(([name, field]) => {
    if (field === UNLISTED) return [];
    const path = `${prefix}${name}`;
    const { text, items = {}, fields = {} } = typeof field === 'string' ? { text: field } : field;
    return [[inlineCode(path), text], ...listRows(items, `${path}[].`), ...listRows(fields, `${path}.`)];
  });
}
