import * as z from 'zod';
import type { OutputFormat } from '../ports/models/model.ts';

const CACHE = new WeakMap<z.ZodType, unknown>();

/** Returns the JSON schema of an output format, computed once. */
export function toFormJsonSchema({ schema }: OutputFormat<unknown>): unknown {
  const cached = CACHE.get(schema) ?? z.toJSONSchema(schema);
  CACHE.set(schema, cached);
  return cached;
}
