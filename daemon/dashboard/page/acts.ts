import { signal } from '@preact/signals';
import { type Answer, call, type EndpointName, type Request } from './api.ts';

export interface Notice {
  readonly text: string;
  readonly isProblem: boolean;
}

const SHOWN_MS = 8_000;

/** What came of the last act. */
export const notice = signal<Notice | undefined>(undefined);

let clear: ReturnType<typeof setTimeout> | undefined;

export function say(text: string, isProblem = false): void {
  notice.value = { text, isProblem };
  clearTimeout(clear);
  // A problem stays until it has been read.
  if (!isProblem) clear = setTimeout(dismiss, SHOWN_MS);
}

export function dismiss(): void {
  notice.value = undefined;
}

/** Asks the node to do something, and says what came of it. */
export async function act<N extends EndpointName>(
  name: N,
  request: Request<N>,
  done: string | ((answer: Answer<N>) => string),
): Promise<Answer<N> | undefined> {
  try {
    const answer = await call(name, request);
    say(typeof done === 'string' ? done : done(answer));
    return answer;
  } catch (error) {
    const { message, fix = '' } = error as Error & { readonly fix?: string };
    say(`${message}. ${fix}`, true);
    return undefined;
  }
}
