import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { readBounded } from '#lib/read-bounded.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { PrometheusReader } from '#roles/ports/node-tools.ts';
import type { Secret } from '../../node/config/secret.ts';
import { deadlineSignal } from '../network/timers.ts';

export interface PrometheusOptions {
  /** Without `/api/v1`. */
  readonly url: string;
  /** With a username, the token is its password. */
  readonly username?: string;
  readonly token?: Secret;
  readonly headers: Readonly<Record<string, string>>;
}

const ResponseSchema = z.union([
  z.object({
    status: z.literal('success'),
    data: z.record(z.string(), z.unknown()),
    warnings: z.array(z.string()).default([]),
    infos: z.array(z.string()).catch([]),
    /** From VictoriaMetrics. */
    isPartial: z.boolean().catch(false),
  }),
  z.object({ status: z.literal('error'), error: z.string() }),
]);

/** Shorter than the client's timeout, so that the server can report the reason. */
const QUERY_TIMEOUT = '15s';
export const TIMEOUT_MS = 20_000;
export const MAX_RESPONSE_BYTES = 8_000_000;

/** Reads from a server with the HTTP API of Prometheus. */
export function createPrometheusReader(options: PrometheusOptions): PrometheusReader {
  return {
    get: async (endpoint, parameters, signal) => {
      const url = new URL(options.url);
      url.pathname = `${url.pathname.replace(/\/+$/, '')}/api/v1/${endpoint}`;
      const query = endpoint === 'rules' ? parameters : { ...parameters, timeout: QUERY_TIMEOUT };
      for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
      try {
        const response = await fetch(url, {
          headers: { ...options.headers, ...buildAuthorization(options) },
          // A redirect usually leads to a login page, which must not receive the headers.
          redirect: 'manual',
          signal: deadlineSignal(TIMEOUT_MS, signal),
        });
        const text = (await readBounded(response.body, MAX_RESPONSE_BYTES))?.toString();
        if (text === undefined)
          throw new Error(
            `the result exceeds 8 MB: ${endpoint === 'rules' ? 'give the exact name of a rule' : 'select fewer series, or aggregate them'}`,
          );
        const body = ResponseSchema.safeParse(parseJson(text)).data;
        if (body === undefined)
          throw new Error(`HTTP ${response.status}, not a Prometheus API response${quoteStart(text, options)}`);
        if (body.status === 'error') throw new Error(body.error);
        const partial = body.isPartial ? ['the result is incomplete, because part of the storage did not respond'] : [];
        return { data: body.data, warnings: [...partial, ...body.warnings, ...body.infos] };
      } catch (cause) {
        // The error of fetch only says that it failed.
        const problem = errorMessage(cause instanceof TypeError ? (cause.cause ?? cause) : cause);
        throw new MeshError('tool-failed', { service: 'Prometheus', key: 'tools.prometheus', problem }, { cause });
      }
    },
  };
}

function buildAuthorization({ username, token }: PrometheusOptions): Record<string, string> {
  if (token === undefined) return {};
  if (username === undefined) return { authorization: `Bearer ${token.reveal()}` };
  return { authorization: `Basic ${Buffer.from(`${username}:${token.reveal()}`).toString('base64')}` };
}

/** Quotes a proxy's reason, but no HTML. It ends with a whole word, because part of a secret would not be masked. */
function quoteStart(body: string, options: PrometheusOptions): string {
  const start = /^[^<\s].{0,199}(?=\s|$)/.exec(body.trim())?.[0];
  if (start === undefined) return '';
  const credentials = buildAuthorization(options).authorization?.split(' ')[1];
  return `: ${credentials ? start.replaceAll(credentials, '[credentials]') : start}`;
}
