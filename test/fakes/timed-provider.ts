import { MeshError } from '../../protocols/errors.ts';
import { type Completion, idleTimeoutError, type ModelCall } from '../../roles/ports/models/model-provider.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import { FakeProvider } from './governed.ts';

/** What a server does with a request: it streams for `ms` and then answers or fails, or it never sends a byte. */
export type Behaviour = { readonly ms: number; readonly result: Completion<unknown> | MeshError } | 'silent';

/** Usage of a request that got no answer. */
export const UNANSWERED_TOKENS = { promptTokens: 1_000, completionTokens: 0, cachedTokens: 0 };

/** Returns a provider on the simulated clock that keeps the contract of the port for silence and for the signal. */
export function timedProvider(behave: (call: ModelCall) => Behaviour, runtime: Pick<Runtime, 'after'>): FakeProvider {
  return new FakeProvider((call) => {
    const { model, signal, timeoutMs = Number.POSITIVE_INFINITY } = call;
    const behaviour = behave(call);
    const { ms, result } =
      behaviour === 'silent'
        ? { ms: timeoutMs, result: idleTimeoutError({ model, tokens: UNANSWERED_TOKENS }, timeoutMs) }
        : behaviour;
    return new Promise((resolve, reject) => {
      const cancel = runtime.after(ms, () => (result instanceof MeshError ? reject(result) : resolve(result)));
      const ended = { model, problem: 'the call was aborted', ...UNANSWERED_TOKENS };
      signal.addEventListener('abort', () => {
        cancel();
        reject(new MeshError('model-unavailable', ended));
      });
    });
  });
}
