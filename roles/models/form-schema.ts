import * as z from 'zod';
import type { OutputFormat } from '../ports/models/model.ts';

const CACHE = new WeakMap<z.ZodType, unknown>();

/** Returns the JSON schema of an output format, computed once. */
export function toFormJsonSchema({ schema }: OutputFormat<unknown>): unknown {
  return CACHE.getOrInsertComputed(schema, () => z.toJSONSchema(schema));
}
