import { readFile } from 'node:fs/promises';
import type * as z from 'zod';
import { errorMessage, MeshError } from '#protocols/errors.ts';

/** Reads and validates a JSON file; undefined if it does not exist. @throws MeshError `file-unusable` */
export async function readJson<T extends z.ZodType>(file: string, schema: T): Promise<z.output<T> | undefined> {
  try {
    return schema.parse(JSON.parse(await readFile(file, 'utf8')));
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    const problem =
      error instanceof Error && 'issues' in error ? 'its content does not have the expected format' : undefined;
    const fix = problem && 'Restore the file from a backup, or copy it again from where it was created.';
    throw new MeshError('file-unusable', { file, problem: problem ?? errorMessage(error) }, { cause: error, fix });
  }
}
