import { asList, asObject, isObject, type JsonObject } from './json.ts';

/** Reads JSON of other services by dotted paths. What is missing, or has another type, is empty. */

function readPath(value: unknown, path: string): unknown {
  return path.split('.').reduce((current, name) => (isObject(current) ? current[name] : undefined), value);
}

export function readText(value: unknown, path: string): string {
  const found = readPath(value, path);
  return typeof found === 'string' || typeof found === 'number' || typeof found === 'boolean' ? String(found) : '';
}

export function readNumber(value: unknown, path: string): number {
  return Number(readText(value, path)) || 0;
}

export function readObject(value: unknown, path: string): JsonObject {
  return asObject(readPath(value, path));
}

export function readObjects(value: unknown, path: string): readonly JsonObject[] {
  return asList(readPath(value, path)).filter(isObject);
}

/** Returns `a=1,b=2` for a mapping. */
export function readPairs(value: unknown, path: string): string {
  return Object.entries(readObject(value, path))
    .map(([name, each]) => `${name}=${each}`)
    .join(',');
}

export function readTexts(value: unknown, path: string): readonly string[] {
  return asList(readPath(value, path)).filter((each) => typeof each === 'string');
}
