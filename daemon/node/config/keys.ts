import * as z from 'zod';
import {
  getDefault,
  getDescription,
  getItemSchema,
  getTypeHint,
  listSchemaKeys,
  unwrapSchema,
} from '#protocols/settings/shapes.ts';
import { SECTIONS } from './config.ts';
import type { Flag, Variable } from './section.ts';

/** A key of the configuration, as the documentation and `config explain` show it. */
export interface KeyInfo {
  /** Dotted; `[]` stands for one item of a list. */
  readonly key: string;
  readonly help: string;
  /** The type of value. */
  readonly takes: string;
  /** The default in the notation of the file; undefined if there is none. */
  readonly fallback: unknown;
  readonly variables: readonly Variable[];
  readonly flags: readonly Flag[];
}

/** Returns every key that can be set on its own, in the order of the documentation. */
export function listSettableKeys(): readonly KeyInfo[] {
  return listAllKeys().filter(({ key }) => !key.includes('[]'));
}

/** Returns the settable keys and the keys inside list items. */
export function listAllKeys(): readonly KeyInfo[] {
  return SECTIONS.flatMap(({ name, schema }) => listSchemaKeys(name, schema)).map(({ key, schema }) =>
    buildKeyInfo(key, schema),
  );
}

function buildKeyInfo(key: string, schema: z.ZodType): KeyInfo {
  return {
    key,
    help: getDescription(schema),
    takes: describeTakes(schema),
    fallback: getDefault(schema),
    variables: SECTIONS.flatMap(({ variables }) => variables.filter((variable) => variable.key === key)),
    flags: SECTIONS.flatMap(({ flags }) => flags.filter((flag) => flag.key === key)),
  };
}

/** Returns the type of value, as the documentation names it. */
export function describeTakes(schema: z.ZodType): string {
  const own = getTypeHint(schema);
  if (own !== undefined) return own;
  const core = unwrapSchema(schema);
  if (core instanceof z.ZodEnum) return core.options.join(' | ');
  if (core instanceof z.ZodArray) return `list of ${describeTakes(getItemSchema(core) ?? core)}`;
  if (core instanceof z.ZodBoolean) return 'true | false';
  if (core instanceof z.ZodNumber) return 'number';
  return core instanceof z.ZodObject || core instanceof z.ZodRecord ? 'mapping' : 'text';
}
