import type * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { getAtPath } from './tree.ts';

type Path = readonly PropertyKey[];

/** Parses the values, dropping everything that the schema rejects as if it had not been written. */
export function parseLeniently<T>(schema: z.ZodType<T>, values: unknown): T {
  let remaining = values;
  for (;;) {
    const parsed = schema.safeParse(remaining);
    if (parsed.success) return parsed.data;
    const invalidPaths = parsed.error.issues.flatMap((issue): Path[] =>
      issue.code === 'unrecognized_keys' ? issue.keys.map((key) => [...issue.path, key]) : [issue.path],
    );
    remaining = omitPaths(
      remaining,
      invalidPaths.map((path) => findExistingPath(remaining, path)),
    );
  }
}

/** A missing value makes its parent invalid. */
function findExistingPath(values: unknown, path: Path): Path {
  let at = path;
  while (at.length > 0 && getAtPath(values, at) === undefined) at = at.slice(0, -1);
  return at;
}

function omitPaths(value: unknown, invalidPaths: readonly Path[]): unknown {
  if (invalidPaths.some((path) => path.length === 0)) return undefined;
  const childPaths = (name: PropertyKey) =>
    invalidPaths.filter(([first]) => String(first) === String(name)).map((path) => path.slice(1));
  if (Array.isArray(value))
    return value.map((item, at) => omitPaths(item, childPaths(at))).filter((item) => item !== undefined);
  if (!isObject(value)) return value;
  const entries = Object.entries(value).map(([name, each]) => [name, omitPaths(each, childPaths(name))]);
  return Object.fromEntries(entries.filter(([, each]) => each !== undefined));
}
