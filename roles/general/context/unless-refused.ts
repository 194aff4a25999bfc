import { isAway } from '../../policy/failure.ts';

/**
 * Returns undefined if the forge refuses, as for a repository that a token may not read.
 * @throws MeshError while the forge is unavailable: the task waits for it
 */
export async function unlessRefused<T>(asking: Promise<T> | undefined, signal: AbortSignal): Promise<T | undefined> {
  try {
    return await asking;
  } catch (error) {
    if (signal.aborted || isAway(error)) throw error;
    return undefined;
  }
}
