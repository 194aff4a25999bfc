import * as z from 'zod';
import { TYPE_HINTS } from './type-hints.ts';

/** Returns the type hint of a schema, looking through defaults, optionals and transforms. */

export function getTypeHint(schema: z.ZodType): string | undefined {
  return listLayers(schema)
    .map((layer) => TYPE_HINTS.get(layer)?.takes)
    .find((takes) => takes !== undefined);
}

/** Returns the text of `describe`, or an empty string if the schema has none. */
export function getDescription(schema: z.ZodType): string {
  return listLayers(schema).find((layer) => layer.description !== undefined)?.description ?? '';
}

/** Returns the default in the notation of the file; undefined if there is none. */
export function getDefault(schema: z.ZodType): unknown {
  return listLayers(schema)
    .map((layer) =>
      layer instanceof z.ZodDefault || layer instanceof z.ZodPrefault ? layer.def.defaultValue : undefined,
    )
    .find((value) => value !== undefined);
}

export function getShape(schema: z.ZodType): Readonly<Record<string, z.ZodType>> | undefined {
  const core = unwrapSchema(schema);
  return core instanceof z.ZodObject ? core.shape : undefined;
}

/** Returns the schema of a key; for a mapping with free names, that of any key. */
export function getChildSchema(schema: z.ZodType, name: string): z.ZodType | undefined {
  const core = unwrapSchema(schema);
  if (core instanceof z.ZodRecord) return core.valueType instanceof z.ZodType ? core.valueType : undefined;
  return core instanceof z.ZodObject && Object.hasOwn(core.shape, name) ? core.shape[name] : undefined;
}

export function getItemSchema(schema: z.ZodType): z.ZodType | undefined {
  const core = unwrapSchema(schema);
  return core instanceof z.ZodArray && core.element instanceof z.ZodType ? core.element : undefined;
}

export function unwrapSchema(schema: z.ZodType): z.ZodType {
  return listLayers(schema).at(-1) ?? schema;
}

/** Returns a schema and what it wraps: defaults, optionals, and the input side of transforms. */
function listLayers(schema: z.ZodType): z.ZodType[] {
  const inner = unwrap(schema);
  return inner instanceof z.ZodType ? [schema, ...listLayers(inner)] : [schema];
}

function unwrap(schema: z.ZodType): unknown {
  if (schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault) return schema.unwrap();
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodExactOptional) return schema.unwrap();
  if (schema instanceof z.ZodPipe) return schema.in instanceof z.ZodTransform ? schema.out : schema.in;
  return undefined;
}

/** Returns the schema at a path, which has no index where a single item was written instead of a list. */
export function getSchemaAtPath(root: z.ZodType, path: readonly PropertyKey[]): z.ZodType | undefined {
  let schema: z.ZodType | undefined = root;
  for (const part of path) {
    if (schema === undefined) return undefined;
    schema =
      typeof part === 'number' ? getItemSchema(schema) : getChildSchema(getItemSchema(schema) ?? schema, String(part));
  }
  return schema;
}

/** Returns every key that can be set, with its schema. Keys are dotted, and `[]` stands for one item of a list. */
export function listSchemaKeys(key: string, schema: z.ZodType): { readonly key: string; readonly schema: z.ZodType }[] {
  const shape = getShape(schema);
  if (shape !== undefined && getTypeHint(schema) === undefined) {
    return Object.entries(shape).flatMap(([name, child]) =>
      listSchemaKeys(key === '' ? name : `${key}.${name}`, child),
    );
  }
  const item = getItemSchema(schema);
  const itemShape = item && getTypeHint(item) === undefined ? getShape(item) : undefined;
  const itemKeys = Object.entries(itemShape ?? {}).flatMap(([name, child]) =>
    listSchemaKeys(`${key}[].${name}`, child),
  );
  return [{ key, schema }, ...itemKeys];
}
