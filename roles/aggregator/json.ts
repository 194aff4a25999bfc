import { isObject, type JsonObject } from '#lib/json.ts';

/** Readers for parsed JSON of unknown shape. They accept anything, return what they find, and never throw. */

const EMPTY: JsonObject = {};

/** Returns the object under a key, or an empty one, so that readers of optional parts need no branches. */
export function getObject(parent: JsonObject, key: string): JsonObject {
  const value = parent[key];
  return isObject(value) ? value : EMPTY;
}

export function getArray(parent: JsonObject, key: string): readonly unknown[] {
  const value = parent[key];
  return Array.isArray(value) ? value : [];
}

export function getObjects(parent: JsonObject, key: string): readonly JsonObject[] {
  return getArray(parent, key).filter(isObject);
}

/** Returns the text under a key, or an empty one. */
export function getString(parent: JsonObject, key: string): string {
  const value = parent[key];
  return typeof value === 'string' ? value : '';
}

/** Returns a non-negative integer that JavaScript represents exactly, otherwise undefined. */
export function getCount(parent: JsonObject, key: string): number | undefined {
  const value = parent[key];
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 ? value : undefined;
}

/** True only if the payload says `true`. */
export function getFlag(parent: JsonObject, key: string): boolean {
  return parent[key] === true;
}
