import { MeshError } from '../../protocols/errors.ts';

/**
 * Runs `work` and gives up when the signal aborts, even if the work ignores it.
 * @throws MeshError `model-unavailable` then
 */
export async function untilAborted<T>(
  work: (signal: AbortSignal) => Promise<T>,
  { signal, model }: { readonly signal: AbortSignal; readonly model: string },
): Promise<T> {
  const own = new AbortController();
  const { promise: ended, reject } = Promise.withResolvers<never>();
  const end = () => {
    const error = new MeshError('model-unavailable', { model, problem: 'the call was ended' });
    own.abort(error);
    reject(error);
  };
  signal.addEventListener('abort', end, { once: true });
  if (signal.aborted) end();
  try {
    return await Promise.race([work(own.signal), ended]);
  } finally {
    signal.removeEventListener('abort', end);
  }
}
