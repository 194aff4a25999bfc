import { abortable } from '#lib/timeout.ts';
import { MeshError } from '#protocols/errors.ts';

/**
 * Runs `work` and gives up when the signal aborts, even if the work ignores it.
 * @throws MeshError `model-unavailable` then
 */
export async function untilAborted<T>(
  work: (signal: AbortSignal) => Promise<T>,
  { signal, model }: { readonly signal: AbortSignal; readonly model: string },
): Promise<T> {
  const controller = new AbortController();
  const onAbort = () =>
    controller.abort(
      new MeshError(
        'model-unavailable',
        { model, problem: 'the request was cancelled' },
        { fix: 'No action is needed: the task was stopped or reassigned.' },
      ),
    );
  signal.addEventListener('abort', onAbort, { once: true });
  if (signal.aborted) onAbort();
  try {
    return await abortable(work(controller.signal), controller.signal);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}
