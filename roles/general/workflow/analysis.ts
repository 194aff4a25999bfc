import type { Result, Usage } from '../../../protocols/result.ts';
import type { Runtime } from '../../ports/runtime.ts';

/** The part of a result that the model or the rules determine. */
export type Analysis = Pick<
  Result,
  | 'answer'
  | 'engine'
  | 'model'
  | 'agent'
  | 'degraded'
  | 'incomplete'
  | 'skipped'
  | 'leftOut'
  | 'notes'
  | 'usage'
  | 'review'
  | 'sealed'
  | 'sealedWith'
>;

export const NO_USAGE: Usage = { promptTokens: 0, completionTokens: 0, costUsd: 0 };

/** An analysis that needed no model and has nothing to show. */
export function noted(summary: string): Analysis {
  return {
    answer: { summary, findings: [], recommendations: [], confidence: 1 },
    engine: 'offline-rules',
    usage: NO_USAGE,
  };
}

/** Rejects with the error of `late` once the time is over or the signal is aborted, even if the work ignores both. */
export function endedBy<T>(
  work: (signal: AbortSignal) => Promise<T>,
  options: { readonly ms: number; readonly signal: AbortSignal; readonly late: (reason: string) => Error },
  runtime: Pick<Runtime, 'after'>,
): Promise<T> {
  const own = new AbortController();
  return new Promise<T>((resolve, reject) => {
    const end = (reason: string) => {
      const error = options.late(reason);
      own.abort(error);
      reject(error);
    };
    const cancel = runtime.after(options.ms, () => end(`no answer within ${options.ms} ms`));
    const ended = () => end('the call was ended');
    options.signal.addEventListener('abort', ended, { once: true });
    const settle = () => {
      cancel();
      options.signal.removeEventListener('abort', ended);
    };
    if (options.signal.aborted) ended();
    work(own.signal).then(resolve, reject).finally(settle);
  });
}
