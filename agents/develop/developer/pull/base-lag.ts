import { sleep } from '#lib/sleep.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { SealedForge } from '../../../context/gate/forge-methods.ts';
import { unlessRefused } from '../../../context/task/unless-refused.ts';
import type { ReviewFeedback } from './feedback.ts';

/** The forge computes mergeability asynchronously, starting with the first request. */
const POLL_DELAYS_MS = [500, 2_000, 5_000, 15_000];

/** Returns the merge that a pull request needs because it conflicts with its base, or must not be behind it. */
export async function findNeededMerge(
  pull: ForgePullRequest,
  { forge, runtime }: { readonly forge: SealedForge; readonly runtime: Pick<Runtime, 'after'> },
  signal: AbortSignal,
): Promise<ReviewFeedback['merge']> {
  const read = () => unlessRefused(forge.baseLag?.(pull, signal), signal);
  let lag = await read();
  for (const ms of POLL_DELAYS_MS) {
    if (lag !== 'unknown') break;
    await sleep(runtime, ms, signal);
    lag = await read();
  }
  return typeof lag === 'object' ? { ...lag, branch: pull.base.ref, head: pull.head.sha } : undefined;
}
