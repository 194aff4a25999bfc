import { DiscordAPIError, RateLimitError, REST } from '@discordjs/rest';
import type * as z from 'zod';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Secret } from '../../../node/config/secret.ts';
import { deadlineSignal } from '../../network/timers.ts';

export interface DiscordOptions {
  readonly baseUrl: string;
  readonly token: Secret;
}

export type Clock = Pick<Runtime, 'monotonic' | 'wall'>;

/** Names of the methods of `REST`. */
type Method = 'get' | 'post' | 'patch' | 'delete';
export interface DiscordCall {
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  readonly signal: AbortSignal;
}

/** Request timeout. Retrying is up to the caller. */
export const TIMEOUT_MS = 15_000;

/** Client of Discord's REST API, version 10, for a bot. https://discord.com/developers/docs/reference */
export class Discord {
  readonly #rest: REST;
  readonly #token: Secret;
  readonly #clock: Clock;
  /**
   * Monotonic time when a rate limit ends. Earlier requests would extend the limit, and the library would set a timer
   * for each. Discord limits reading and posting separately.
   */
  readonly #limitEnds: Record<Method | 'global', number> = { global: 0, get: 0, post: 0, patch: 0, delete: 0 };

  constructor({ baseUrl, token }: DiscordOptions, clock: Clock) {
    const options = {
      api: baseUrl,
      version: '10',
      // Callers retry effects themselves, also after a rate limit: a wait inside the library could not be cancelled.
      retries: 0,
      rejectOnRateLimit: () => true,
      // The library's timers would keep the process from exiting.
      handlerSweepInterval: 0,
      hashSweepInterval: 0,
    };
    this.#rest = new REST(options);
    this.#token = token;
    this.#clock = clock;
  }

  /**
   * @throws MeshError `discord-refused`, `discord-unauthorized`, `discord-unavailable`; with `retryAt` at a rate limit
   */
  async request<T>(method: Method, path: `/${string}`, schema: z.ZodType<T>, call: DiscordCall): Promise<T> {
    const request = `${method.toUpperCase()} ${path}`;
    const { query, body } = call;
    const remainingMs = Math.max(this.#limitEnds.global, this.#limitEnds[method]) - this.#clock.monotonic();
    if (remainingMs > 0) throw this.#rateLimitError(request, remainingMs);
    // Set for every request: after a 401 the library drops the token and sends no further requests.
    this.#rest.setToken(this.#token.reveal());
    // The library's own timeout ends with the headers. It also never removes its listeners from a signal.
    const signal = deadlineSignal(TIMEOUT_MS, call.signal);
    const reply = await this.#rest[method](path, {
      body,
      signal,
      ...(query && { query: new URLSearchParams(query) }),
    }).catch((error: unknown) => {
      if (error instanceof RateLimitError) {
        this.#limitEnds[error.global ? 'global' : method] = this.#clock.monotonic() + error.retryAfter;
        throw this.#rateLimitError(request, error.retryAfter, error);
      }
      throw toDiscordError(error, request);
    });
    const parsed = schema.safeParse(reply);
    if (parsed.success) return parsed.data;
    throw new MeshError('discord-unavailable', { request, problem: 'the response has an unexpected format' });
  }

  #rateLimitError(request: string, remainingMs: number, cause?: unknown): MeshError {
    const retryAt = Math.ceil(this.#clock.wall() + remainingMs);
    const problem = `rate limited until ${new Date(retryAt).toISOString()}`;
    return new MeshError(
      'discord-unavailable',
      { request, problem },
      { retryAt, cause, fix: 'No action is needed: the request is retried when the limit resets.' },
    );
  }
}

function toDiscordError(error: unknown, request: string): MeshError {
  const facts = { request, problem: errorMessage(error) || String(error) };
  const status = error instanceof DiscordAPIError ? error.status : 500;
  const code = status === 401 ? 'discord-unauthorized' : status < 500 ? 'discord-refused' : 'discord-unavailable';
  return new MeshError(code, facts, { cause: error });
}
