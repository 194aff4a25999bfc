import { ignoreError } from '#lib/ignore-error.ts';
import { isUnavailable } from '#roles/policy/failure.ts';

/**
 * Returns undefined if the forge rejects the request, e.g. for a repository that a token may not read.
 * @throws MeshError while the forge is unavailable: the task waits for it
 */
export async function unlessRefused<T>(request: Promise<T> | undefined, signal: AbortSignal): Promise<T | undefined> {
  return request && ignoreError(request, (error) => !signal.aborted && !isUnavailable(error));
}
