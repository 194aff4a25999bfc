import { signal } from '@preact/signals';
import { type ApiRequest, type ApiResponse, call, type EndpointName } from './api.ts';

export interface Toast {
  readonly text: string;
  readonly isProblem: boolean;
}

const NOTICE_DURATION_MS = 8_000;

/** Outcome of the last action. */
export const notice = signal<Toast | undefined>(undefined);

let dismissTimer: ReturnType<typeof setTimeout> | undefined;

export function showToast(text: string, isProblem = false): void {
  notice.value = { text, isProblem };
  clearTimeout(dismissTimer);
  // An error stays until it is dismissed.
  if (!isProblem) dismissTimer = setTimeout(dismiss, NOTICE_DURATION_MS);
}

export function dismiss(): void {
  notice.value = undefined;
}

/** Calls an endpoint and shows the outcome as a notice. */
export async function runAction<N extends EndpointName>(
  name: N,
  request: ApiRequest<N>,
  successText: string | ((answer: ApiResponse<N>) => string),
): Promise<ApiResponse<N> | undefined> {
  try {
    const answer = await call(name, request);
    showToast(typeof successText === 'string' ? successText : successText(answer));
    return answer;
  } catch (error) {
    const { message, fix = '' } = error as Error & { readonly fix?: string };
    showToast(`${message}. ${fix}`, true);
    return undefined;
  }
}
