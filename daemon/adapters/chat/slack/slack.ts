import {
  type Logger,
  LogLevel,
  WebAPIPlatformError,
  WebAPIRateLimitedError,
  WebAPIRequestError,
  WebClient,
} from '@slack/web-api';
import type * as z from 'zod';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Secret } from '../../../node/config/secret.ts';
import { deadlineSignal } from '../../network/timers.ts';

export interface SlackOptions {
  readonly baseUrl: string;
  readonly token: Secret;
}

export type Clock = Pick<Runtime, 'monotonic' | 'wall'>;

/** Request timeout. Retrying is up to the caller. */
export const TIMEOUT_MS = 15_000;

/** Slack reports most failures as status 200 with `ok: false` and an error code. Unlisted codes are rejections. */
const UNAUTHORIZED = /^(not_authed|invalid_auth|token_revoked|token_expired|account_inactive)$/;
const UNAVAILABLE =
  /^(ratelimited|rate_limited|internal_error|fatal_error|service_unavailable|request_timeout|team_added_to_org|org_login_required)$/;

export const INVITE_FIX = 'Invite the app to the channel: run /invite in the channel.';
const FIXES: ReadonlyMap<string, string> = new Map([
  ['not_in_channel', INVITE_FIX],
  [
    'channel_not_found',
    'Check the channel’s id in notices.channels. If the channel is private, /invite the app to it.',
  ],
  ['is_archived', 'Unarchive the channel, or set another one in notices.channels.'],
]);

/** The library would log to the console. Everything relevant is also in its errors. */
const SILENT: Logger = {
  debug: () => {},
  info: () => {},
  warn: () => {},
  error: () => {},
  setLevel: () => {},
  setName: () => {},
  getLevel: () => LogLevel.ERROR,
};

/** Client of Slack's Web API, for a bot. https://docs.slack.dev/apis/web-api/ */
export class Slack {
  readonly #options: SlackOptions;
  readonly #clock: Clock;
  /** Method → monotonic time when its rate limit ends. Slack limits each method separately. */
  readonly #limitEnds = new Map<string, number>();

  constructor(options: SlackOptions, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
  }

  /** @throws MeshError `slack-refused`, `slack-unauthorized`, `slack-unavailable`; with `retryAt` at a rate limit */
  async call<T>(method: string, args: Record<string, unknown>, schema: z.ZodType<T>, signal: AbortSignal): Promise<T> {
    const remainingMs = (this.#limitEnds.get(method) ?? 0) - this.#clock.monotonic();
    if (remainingMs > 0) throw this.#rateLimitError(method, remainingMs);
    const reply = await this.#createClient(signal)
      .apiCall(method, args)
      .catch((error: unknown) => {
        if (!(error instanceof WebAPIRateLimitedError)) throw toSlackError(error, method);
        const waitMs = Math.max(1, error.retryAfter) * 1_000;
        this.#limitEnds.set(method, this.#clock.monotonic() + waitMs);
        throw this.#rateLimitError(method, waitMs);
      });
    const parsed = schema.safeParse(reply);
    if (parsed.success) return parsed.data;
    throw new MeshError('slack-unavailable', { request: method, problem: MALFORMED });
  }

  /** One for each request: the token may have been rotated, and the library takes no signal. */
  #createClient(signal: AbortSignal): WebClient {
    return new WebClient(this.#options.token.reveal(), {
      slackApiUrl: this.#options.baseUrl,
      logger: SILENT,
      // The library would repeat a post that may have arrived, and its waits could not be cancelled.
      retryConfig: { retries: 0 },
      rejectRateLimitedCalls: true,
      // The global fetch has the node's proxy settings and CA certificates.
      fetch: (url, init) => fetch(url, { ...init, signal: deadlineSignal(TIMEOUT_MS, signal) }),
    });
  }

  #rateLimitError(request: string, remainingMs: number): MeshError {
    const retryAt = Math.ceil(this.#clock.wall() + remainingMs);
    const problem = `rate limited until ${new Date(retryAt).toISOString()}`;
    return new MeshError(
      'slack-unavailable',
      { request, problem },
      { retryAt, fix: 'No action is needed: the request is retried when the limit resets.' },
    );
  }
}

const MALFORMED = 'the response has an unexpected format';

/** Returns Slack's error code, such as `message_not_found`. */
export function getSlackErrorCode(error: unknown): string | undefined {
  return error instanceof MeshError && error.cause instanceof WebAPIPlatformError ? error.cause.data.error : undefined;
}

function toSlackError(cause: unknown, request: string): MeshError {
  if (!(cause instanceof WebAPIPlatformError)) {
    const original = cause instanceof WebAPIRequestError ? cause.original : cause;
    // fetch says only "fetch failed".
    const reason = original instanceof Error && original.cause instanceof Error ? original.cause : original;
    return new MeshError('slack-unavailable', { request, problem: errorMessage(reason) || String(reason) }, { cause });
  }
  const { error: code = '' } = cause.data;
  // The library reports a non-JSON body, such as a proxy's error page, in place of the error code.
  if (!/^\w{1,80}$/.test(code)) return new MeshError('slack-unavailable', { request, problem: MALFORMED });
  const facts = { request, problem: code };
  if (UNAUTHORIZED.test(code)) return new MeshError('slack-unauthorized', facts, { cause });
  if (UNAVAILABLE.test(code)) return new MeshError('slack-unavailable', facts, { cause });
  const needed = 'needed' in cause.data ? String(cause.data.needed) : undefined;
  const fix = needed === undefined ? FIXES.get(code) : `Grant the app the scope ${needed}, and reinstall the app.`;
  return new MeshError('slack-refused', facts, { cause, fix });
}
