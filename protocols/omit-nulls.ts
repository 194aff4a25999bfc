import * as z from 'zod';
import { isObject } from '#lib/json.ts';

/**
 * Returns JSON without the nulls that stand for an absent optional property. Models write them out of habit, and must
 * in strict mode. A null that the schema allows is kept.
 */
export function omitNulls(json: unknown, schema: z.core.$ZodType): unknown {
  if (typeof json !== 'object' || json === null) return json;
  const { def } = (schema as z.core.$ZodTypes)._zod;
  switch (def.type) {
    case 'object':
      return omitNullProperties(json, (name) => (Object.hasOwn(def.shape, name) ? def.shape[name] : def.catchall));
    case 'record':
      return omitNullProperties(json, () => def.valueType);
    case 'array':
      return omitInItems(json, () => def.element);
    case 'tuple':
      return omitInItems(json, (index) => def.items[index] ?? def.rest);
    case 'union':
      return omitInUnion(json, def.options);
    case 'intersection':
      return omitNulls(omitNulls(json, def.left), def.right);
    case 'pipe':
      return omitNulls(omitNulls(json, def.in), def.out);
    case 'lazy':
      return omitNulls(json, def.getter());
    default:
      return 'innerType' in def ? omitNulls(json, def.innerType) : json;
  }
}

type SchemaAt<K> = (key: K) => z.core.$ZodType | null | undefined;

function omitNullProperties(json: object, schemaAt: SchemaAt<string>): unknown {
  if (!isObject(json)) return json;
  const entries = Object.entries(json).flatMap(([name, value]) => {
    const schema = schemaAt(name);
    if (!schema) return [[name, value]];
    const isAbsent = value === null && !accepts(schema, null) && accepts(schema, undefined);
    return isAbsent ? [] : [[name, omitNulls(value, schema)]];
  });
  return Object.fromEntries(entries);
}

function omitInItems(json: object, schemaAt: SchemaAt<number>): unknown {
  return Array.isArray(json) ? json.map((item, index) => omitNulls(item, schemaAt(index) ?? z.unknown())) : json;
}

/** The same property may be optional in one alternative and nullable in another. */
function omitInUnion(json: object, options: readonly z.core.$ZodType[]): unknown {
  for (const option of options) {
    const candidate = omitNulls(json, option);
    if (accepts(option, candidate)) return candidate;
  }
  return json;
}

function accepts(schema: z.core.$ZodType, value: unknown): boolean {
  return z.safeParse(schema, value).success;
}
