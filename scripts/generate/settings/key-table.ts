import { posix } from 'node:path';
import type * as z from 'zod';
import { inlineCode, renderTable } from '../../../daemon/node/config/markdown.ts';
import { getDefault, getDescription, listSchemaKeys } from '../../../protocols/settings/shapes.ts';

interface KeyTableOptions {
  /** Texts for the defaults that the schema does not state, by key. */
  readonly defaults?: Readonly<Record<string, string>>;
  /** A list whose items have a table of their own. */
  readonly withoutItemsOf?: string;
}

/** @throws if a key has no description, or `defaults` names a key that does not exist */
export function renderKeyTable(root: z.ZodType, { defaults = {}, withoutItemsOf }: KeyTableOptions = {}): string {
  const keys = listSchemaKeys('', root).filter(
    ({ key }) => withoutItemsOf === undefined || !key.startsWith(`${withoutItemsOf}[]`),
  );
  const unknown = Object.keys(defaults).find((name) => !keys.some(({ key }) => key === name));
  if (unknown !== undefined) throw new Error(`The schema has no key ${unknown}: delete its default in the generator.`);
  const rows = keys.map(({ key, schema }) => {
    const description = getDescription(schema);
    if (description === '') throw new Error(`The key ${key} has no description: add describe() to its schema.`);
    const isRequired = !schema.safeParse(undefined).success;
    return [
      inlineCode(key),
      description,
      defaults[key] ?? (isRequired ? 'required' : formatDefault(getDefault(schema))),
    ];
  });
  return renderTable(['Key', 'Meaning', 'Default'], rows);
}

export function formatDefault(value: unknown): string {
  const isEmpty = typeof value === 'object' ? Object.keys(value ?? {}).length === 0 : (value ?? '') === '';
  return isEmpty ? 'none' : inlineCode(typeof value === 'string' ? value : JSON.stringify(value));
}

/** Links in descriptions start at the root of the repository, so that the check of citations covers them. */
export function resolveLinks(page: string, text: string): string {
  return text.replaceAll(/(?<=\]\()docs\/[\w/-]+\.md/g, (target) =>
    target === page ? '' : posix.relative(posix.dirname(page), target),
  );
}
