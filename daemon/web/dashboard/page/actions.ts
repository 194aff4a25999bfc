import { signal } from '@preact/signals';
import { useState } from 'preact/hooks';
import { type ApiRequest, type ApiResponse, call, describeError, type EndpointName, send } from './api.ts';

export interface Toast {
  readonly text: string;
  readonly isProblem: boolean;
}

const NOTICE_DURATION_MS = 8_000;

/** Outcome of the last action. */
export const notice = signal<Toast | undefined>(undefined);

let dismissTimer: ReturnType<typeof setTimeout> | undefined;

function showToast(text: string, isProblem = false): void {
  notice.value = { text, isProblem };
  clearTimeout(dismissTimer);
  // An error stays until it is dismissed.
  if (!isProblem) dismissTimer = setTimeout(dismiss, NOTICE_DURATION_MS);
}

export function dismiss(): void {
  notice.value = undefined;
}

export function showProblem(text: string): void {
  showToast(text, true);
}

/** Calls an endpoint and reports its success. For the `run` of an `ActionButton` or `ActionForm`. @throws ApiError */
export async function runAction<N extends EndpointName>(
  name: N,
  request: ApiRequest<N>,
  successText: string | ((answer: ApiResponse<N>) => string),
): Promise<ApiResponse<N>> {
  const answer = await call(name, request);
  showToast(typeof successText === 'string' ? successText : successText(answer));
  return answer;
}

/** Like `runAction`, for the one endpoint outside the operator API. @throws ApiError */
export async function setGeneralEnabled(
  { name, cluster }: Readonly<Record<'name' | 'cluster', string>>,
  isEnabled: boolean,
): Promise<void> {
  const path = `/generals/${encodeURIComponent(cluster)}/${encodeURIComponent(name)}/status`;
  await send('PUT', path, { status: isEnabled ? 'active' : 'inactive' });
  showToast(isEnabled ? `${name} is enabled.` : `${name} is disabled: it gets no new tasks.`);
}

/** Every action starts here: one at a time for each control, and a failure is reported with its fix. */
export function useAction(
  report = showProblem,
): [isBusy: boolean, start: (run: () => Promise<unknown>) => Promise<void>] {
  const [isBusy, setBusy] = useState(false);
  const start = async (run: () => Promise<unknown>) => {
    if (isBusy) return;
    setBusy(true);
    dismiss();
    await run().catch((error: unknown) => report(describeError(error)));
    setBusy(false);
  };
  return [isBusy, start];
}
