import { MeshError } from '../../protocols/errors.ts';

/**
 * Runs `work` and gives up when the signal aborts, even if the work ignores it.
 * @throws MeshError `model-unavailable` then
 */
export async function untilAborted<T>(
  work: (signal: AbortSignal) => Promise<T>,
  { signal, model }: { readonly signal: AbortSignal; readonly model: string },
): Promise<T> {
  const controller = new AbortController();
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const onAbort = () => {
    const error = new MeshError('model-unavailable', { model, problem: 'the request was cancelled' });
    controller.abort(error);
    reject(error);
  };
  signal.addEventListener('abort', onAbort, { once: true });
  if (signal.aborted) onAbort();
  try {
    return await Promise.race([work(controller.signal), aborted]);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}
