import { parse } from 'yaml';
import { asObject, type JsonObject } from './json.ts';

/** Returns no fields for an invalid file, which its own program reports. The schema `failsafe` has only strings. */
export function parseYaml(text: string, schema: 'core' | 'failsafe' = 'core'): JsonObject {
  try {
    return asObject(parse(text, { schema, logLevel: 'error' }));
  } catch {
    return {};
  }
}
