import { parse } from 'smol-toml';
import type { JsonObject } from './json.ts';

/** Returns no fields for an invalid file: the program that it belongs to will report that. */
export function parseToml(text = ''): JsonObject {
  try {
    return parse(text);
  } catch {
    return {};
  }
}
