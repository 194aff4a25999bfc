import { hasCategory, type MeshError } from '#protocols/errors.ts';

/** Awaits a request that only tests a token, and returns the forge's rejection, if any. Throws on an outage. */
export async function probe(request: Promise<unknown>): Promise<MeshError | undefined> {
  try {
    await request;
    return undefined;
  } catch (error) {
    const categories = ['forbidden', 'not-found', 'refused'] as const;
    if (categories.some((category) => hasCategory(error, category))) return error as MeshError;
    throw error;
  }
}
