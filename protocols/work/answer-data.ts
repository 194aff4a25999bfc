import * as z from 'zod';
import { isObject } from '#lib/json.ts';

/** JSON schema of the machine-readable part of an answer, as defined by an organisation. */
export type DataSchema = Readonly<Record<string, unknown>>;

/**
 * Returns a schema that reads what model servers can enforce: objects have no undeclared properties, and `oneOf` allows
 * a value that matches several alternatives.
 * @throws Error if the JSON schema is not supported
 */
export function compileDataSchema(schema: DataSchema): z.ZodType {
  const adapted: unknown = JSON.parse(JSON.stringify(schema), (_key, value: unknown) =>
    isObject(value) ? closeObject(allowOverlap(value)) : value,
  );
  return z.fromJSONSchema(adapted as Parameters<typeof z.fromJSONSchema>[0]);
}

function closeObject(schema: DataSchema): DataSchema {
  const hasProperties = 'properties' in schema && [schema.type].flat().includes('object');
  return hasProperties ? { additionalProperties: false, ...schema } : schema;
}

function allowOverlap(schema: DataSchema): DataSchema {
  const { oneOf, ...rest } = schema;
  return Array.isArray(oneOf) && !('anyOf' in rest) ? { ...rest, anyOf: oneOf } : schema;
}
