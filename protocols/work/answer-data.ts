import * as z from 'zod';

/** JSON schema of the machine-readable part of an answer, as defined by an organisation. */
export type DataSchema = Readonly<Record<string, unknown>>;

/**
 * Returns a schema that allows no undeclared properties, because model servers require strict schemas.
 * @throws Error if the JSON schema is not supported
 */
export function compileDataSchema(schema: DataSchema): z.ZodType {
  const closed: unknown = JSON.parse(JSON.stringify(schema), (_key, value: unknown) =>
    isOpenObject(value) ? { ...value, additionalProperties: false } : value,
  );
  return z.fromJSONSchema(closed as Parameters<typeof z.fromJSONSchema>[0]);
}

function isOpenObject(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  return 'properties' in value && 'type' in value && value.type === 'object' && !('additionalProperties' in value);
}
