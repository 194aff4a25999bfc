import type * as z from 'zod';
import type { OPERATOR_API } from '#protocols/api/operator-api.ts';
import type { NEXT_CURSOR } from '#protocols/api/page.ts';
import { PAGE_HEADER } from '#protocols/api/page-header.ts';
import type { ErrorCode } from '#protocols/errors.ts';
import { ROOT } from './root.ts';

type Api = typeof OPERATOR_API;

/** Endpoints of the operator API that the page uses. Schemas would triple its size, so only their types are used. */
const ENDPOINTS = {
  status: ['GET', '/v1/status'],
  config: ['GET', '/v1/config'],
  doctor: ['GET', '/v1/doctor'],
  peers: ['GET', '/v1/peers'],
  generals: ['GET', '/v1/generals'],
  routing: ['GET', '/v1/routing'],
  automations: ['GET', '/v1/automations'],
  runGeneral: ['POST', '/v1/generals/run'],
  events: ['GET', '/v1/events'],
  overview: ['GET', '/v1/overview'],
  repositories: ['GET', '/v1/repositories'],
  subjects: ['GET', '/v1/subjects'],
  subject: ['GET', '/v1/subjects/show'],
  explain: ['GET', '/v1/explain'],
  ask: ['POST', '/v1/ask'],
  incidents: ['GET', '/v1/incidents'],
  incident: ['GET', '/v1/incidents/show'],
  revert: ['POST', '/v1/incidents/revert'],
  issue: ['POST', '/v1/incidents/issue'],
  investigate: ['POST', '/v1/incidents/investigate'],
  replay: ['POST', '/v1/replay'],
  tasks: ['GET', '/v1/tasks'],
  deadLetters: ['GET', '/v1/dlq'],
  retry: ['POST', '/v1/dlq/retry'],
  drop: ['POST', '/v1/dlq/drop'],
  retryAll: ['POST', '/v1/dlq/retry-all'],
  dropAll: ['POST', '/v1/dlq/drop-all'],
  stalledReviews: ['GET', '/v1/reviews/stalled'],
  retryReview: ['POST', '/v1/reviews/retry'],
  sessions: ['GET', '/v1/sessions'],
  session: ['GET', '/v1/sessions/show'],
  orderSession: ['POST', '/v1/sessions/order'],
  approvals: ['GET', '/v1/approvals'],
  approve: ['POST', '/v1/approvals/say'],
  conversations: ['GET', '/v1/conversations'],
  runs: ['GET', '/v1/runs'],
  effects: ['GET', '/v1/effects'],
  checkSchedule: ['GET', '/v1/schedule/check'],
  schedule: ['POST', '/v1/schedule'],
  usage: ['GET', '/v1/usage'],
  partners: ['GET', '/v1/partners'],
  outcomes: ['GET', '/v1/outcomes'],
  experiments: ['GET', '/v1/experiments'],
  lessons: ['GET', '/v1/lessons'],
  forgetLesson: ['POST', '/v1/lessons/forget'],
  audit: ['GET', '/v1/audit'],
} as const satisfies { readonly [N in keyof Api]?: readonly [Api[N]['method'], Api[N]['path']] };

export type EndpointName = keyof typeof ENDPOINTS;
export type ApiResponse<N extends EndpointName> = z.output<Api[N]['response']>;
export type ApiRequest<N extends EndpointName> = Api[N] extends { readonly request: infer S extends z.ZodType }
  ? z.input<S>
  : Readonly<Record<string, never>>;

/** The node's fixes for these errors address the author of a script. */
const PAGE_FIXES: Readonly<Record<string, string>> = {
  'request-invalid': 'Correct that field, and try again.',
  'route-unknown': 'Reload the page, because the node may have been upgraded.',
} satisfies Partial<Record<ErrorCode, string>>;

/** An error response of the node, with its message and fix. */
export class ApiError extends Error {
  readonly status: number;
  readonly fix: string;
  /** A decision was refused because its object has changed. */
  readonly isStateChanged: boolean;
  /** The `seen` with which to decide anyway; undefined if nothing is left to decide. */
  readonly current: string | undefined;

  constructor(
    status: number,
    { code = '', detail = '', fix = '', current }: Partial<Record<'code' | 'detail' | 'fix' | 'current', string>>,
  ) {
    super(detail || `the node returned HTTP ${status}`);
    this.status = status;
    this.fix = PAGE_FIXES[code] ?? fix;
    this.isStateChanged = code === 'state-changed';
    this.current = current;
  }
}

/** The message and the fix, as sentences. */
export function describeError(error: unknown): string {
  return error instanceof ApiError ? formatSentences(error.message, error.fix) : formatSentences(String(error));
}

export function formatSentences(...parts: readonly string[]): string {
  return parts
    .filter(Boolean)
    .map((part) => part.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase()).replace(/\.?$/, '.'))
    .join(' ');
}

let handleUnauthenticated: (() => void) | undefined;

/** Sets the function that is called for every response with status 401. */
export function onUnauthenticated(handler: () => void): void {
  handleUnauthenticated = handler;
}

/** Calls an endpoint. @throws ApiError */
export function call<N extends EndpointName>(name: N, request: ApiRequest<N>): Promise<ApiResponse<N>> {
  const [method, path] = ENDPOINTS[name];
  return method === 'GET' ? send(method, `${path}${toQueryString(request ?? {})}`) : send(method, path, request);
}

/** Repeated here, because importing `protocols/api/page.ts` would bundle its schemas. */
const NEXT_CURSOR_HEADER: typeof NEXT_CURSOR = 'x-mindmesh-next-cursor';

export interface PagedResponse<T> {
  readonly answer: T;
  /** Cursor of the next page, if the response is a truncated list. */
  readonly next?: string;
}

/** Calls a GET endpoint. For a list, concatenates up to `pages` pages. @throws ApiError */
export async function read<N extends EndpointName>(
  name: N,
  request?: ApiRequest<N>,
  { pages = 1, signal }: { readonly pages?: number; readonly signal?: AbortSignal } = {},
): Promise<PagedResponse<ApiResponse<N>>> {
  const response = await open(`${ENDPOINTS[name][1]}${toQueryString(request ?? {})}`, { signal });
  const [answer, next] = [await response.json(), response.headers.get(NEXT_CURSOR_HEADER)];
  if (next === null) return { answer };
  if (pages <= 1) return { answer, next };
  const remaining = await read(name, Object.assign({}, request, { cursor: next }), {
    pages: pages - 1,
    signal,
  });
  return { ...remaining, answer: answer.concat(remaining.answer) };
}

function toQueryString(request: object): string {
  const params = Object.entries(request).filter(([, value]) => value !== undefined && value !== '');
  return params.length === 0 ? '' : `?${new URLSearchParams(params.map(([name, value]) => [name, String(value)]))}`;
}

/** @throws ApiError */
export async function send<T>(method: string, path: string, body?: unknown): Promise<T> {
  const response = await fetchResponse(path, {
    method,
    ...(body !== undefined && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
  });
  return response.status === 204 ? (undefined as T) : response.json();
}

/** Sends a GET request. @throws ApiError */
export function open(path: string, { signal }: Pick<RequestInit, 'signal'>): Promise<Response> {
  return fetchResponse(path, { signal });
}

async function fetchResponse(path: string, init: RequestInit): Promise<Response> {
  const headers = new Headers(init.headers);
  headers.set(PAGE_HEADER, '1');
  const response = await fetch(`${ROOT}${path}`, { ...init, headers }).catch((error: unknown) => {
    if (init.signal?.aborted) throw error;
    // The node may have got the request before the connection broke.
    const fix = init.method
      ? 'When it is back, check whether this took effect, and if not, try again.'
      : 'The page retries automatically.';
    throw new ApiError(0, { detail: 'the node is unreachable', fix });
  });
  if (response.ok) return response;
  if (response.status === 401) handleUnauthenticated?.();
  throw new ApiError(response.status, await response.json().catch(() => ({})));
}
