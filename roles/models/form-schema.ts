import * as z from 'zod';
import { getOrCreate } from '#lib/get-or-create.ts';
import type { OutputFormat } from '../ports/models/model.ts';

const CACHE = new WeakMap<z.ZodType, unknown>();

/** Returns the JSON schema of an output format, computed once. */
export function toFormJsonSchema({ schema }: OutputFormat<unknown>): unknown {
  return getOrCreate(CACHE, schema, () => z.toJSONSchema(schema));
}
