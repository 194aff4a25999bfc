import { isObject } from '#lib/json.ts';

/** Access to nested mappings by path. */

export function getAtPath(value: unknown, path: readonly PropertyKey[]): unknown {
  let current = value;
  for (const part of path) {
    if (Array.isArray(current)) current = current[Number(part)];
    else if (isObject(current) && Object.hasOwn(current, part)) current = current[String(part)];
    else return undefined;
  }
  return current;
}

/** Creates missing mappings along the path, and replaces other values there. */
export function setAtPath(target: Record<string, unknown>, path: readonly string[], value: unknown): void {
  let current = target;
  for (const name of path.slice(0, -1)) {
    const next = current[name];
    const child = isObject(next) ? next : {};
    current[name] = child;
    current = child;
  }
  const last = path.at(-1);
  if (last !== undefined) current[last] = value;
}

interface Leaf {
  readonly path: readonly PropertyKey[];
  readonly value: unknown;
}

/** Returns every value that is neither a mapping nor a list. */
export function listLeaves(value: unknown, path: readonly PropertyKey[] = []): Leaf[] {
  if (Array.isArray(value)) return value.flatMap((each, index) => listLeaves(each, [...path, index]));
  if (!isObject(value)) return [{ path, value }];
  return Object.entries(value).flatMap(([name, each]) => listLeaves(each, [...path, name]));
}

/** Returns the paths of all keys without a value. */
export function findBlankKeys(value: unknown): (readonly PropertyKey[])[] {
  return listLeaves(value)
    .filter((leaf) => leaf.value === null && typeof leaf.path.at(-1) === 'string')
    .map(({ path }) => path);
}
