import type * as z from 'zod';
import type { OPERATOR_API } from '../../../protocols/api/operator-api.ts';
import type { NEXT_CURSOR } from '../../../protocols/api/page.ts';
import { PAGE_HEADER } from '../../../protocols/api/page-header.ts';
import { ROOT } from './root.ts';

type Api = typeof OPERATOR_API;

/** Endpoints of the operator API that the page uses. Schemas would triple its size, so only their types are used. */
const ENDPOINTS = {
  status: ['GET', '/v1/status'],
  config: ['GET', '/v1/config'],
  doctor: ['GET', '/v1/doctor'],
  peers: ['GET', '/v1/peers'],
  generals: ['GET', '/v1/generals'],
  events: ['GET', '/v1/events'],
  explain: ['GET', '/v1/explain'],
  replay: ['POST', '/v1/replay'],
  tasks: ['GET', '/v1/tasks'],
  deadLetters: ['GET', '/v1/dlq'],
  retry: ['POST', '/v1/dlq/retry'],
  drop: ['POST', '/v1/dlq/drop'],
  retryAll: ['POST', '/v1/dlq/retry-all'],
  dropAll: ['POST', '/v1/dlq/drop-all'],
  sessions: ['GET', '/v1/sessions'],
  session: ['GET', '/v1/sessions/show'],
  orderSession: ['POST', '/v1/sessions/order'],
  approvals: ['GET', '/v1/approvals'],
  approve: ['POST', '/v1/approvals/say'],
  conversations: ['GET', '/v1/conversations'],
  runs: ['GET', '/v1/runs'],
  effects: ['GET', '/v1/effects'],
  schedule: ['POST', '/v1/schedule'],
  usage: ['GET', '/v1/usage'],
  audit: ['GET', '/v1/audit'],
} as const satisfies { readonly [N in keyof Api]?: readonly [Api[N]['method'], Api[N]['path']] };

export type EndpointName = keyof typeof ENDPOINTS;
export type Answer<N extends EndpointName> = z.output<Api[N]['response']>;
export type Request<N extends EndpointName> = Api[N] extends { readonly request: infer S extends z.ZodType }
  ? z.input<S>
  : Readonly<Record<string, never>>;

/** A refusal of the node, in its own words. */
export class Refusal extends Error {
  readonly status: number;
  readonly fix: string;

  constructor(status: number, { detail = '', fix = '' }: { readonly detail?: string; readonly fix?: string }) {
    super(detail || `the node returned HTTP ${status}`);
    this.status = status;
    this.fix = fix;
  }
}

/** Sends an order. @throws Refusal */
export function call<N extends EndpointName>(name: N, request: Request<N>): Promise<Answer<N>> {
  const [method, path] = ENDPOINTS[name];
  return method === 'GET' ? send(method, `${path}${searchOf(request ?? {})}`) : send(method, path, request);
}

/** The page does without the schemas that `protocols/api/page.ts` would bring. */
const NEXT: typeof NEXT_CURSOR = 'x-mindmesh-next-cursor';

export interface Read<T> {
  readonly answer: T;
  /** The cursor of what follows, if the answer is a list that was cut. */
  readonly next?: string;
}

/** Asks an endpoint that answers a GET. Of a list it joins up to `pages` pages. @throws Refusal */
export async function read<N extends EndpointName>(
  name: N,
  request?: Request<N>,
  { pages = 1, signal }: { readonly pages?: number; readonly signal?: AbortSignal } = {},
): Promise<Read<Answer<N>>> {
  const response = await open(`${ENDPOINTS[name][1]}${searchOf(request ?? {})}`, { ...(signal && { signal }) });
  const [answer, next] = [await response.json(), response.headers.get(NEXT)];
  if (next === null) return { answer };
  if (pages <= 1) return { answer, next };
  const rest = await read(name, Object.assign({}, request, { cursor: next }), {
    pages: pages - 1,
    ...(signal && { signal }),
  });
  return { ...rest, answer: answer.concat(rest.answer) };
}

function searchOf(request: object): string {
  const given = Object.entries(request).filter(([, value]) => value !== undefined && value !== '');
  return given.length === 0 ? '' : `?${new URLSearchParams(given.map(([name, value]) => [name, String(value)]))}`;
}

/** @throws Refusal */
export async function send<T>(method: string, path: string, body?: unknown): Promise<T> {
  const response = await open(path, {
    method,
    ...(body !== undefined && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
  });
  return response.status === 204 ? (undefined as T) : response.json();
}

/** @throws Refusal */
export async function open(path: string, init: RequestInit): Promise<Response> {
  const headers = new Headers(init.headers);
  headers.set(PAGE_HEADER, '1');
  const response = await fetch(`${ROOT}${path}`, { ...init, headers }).catch((error: unknown) => {
    if (init.signal?.aborted) throw error;
    throw new Refusal(0, { detail: 'the node is unreachable', fix: 'The page retries automatically.' });
  });
  if (response.ok) return response;
  throw new Refusal(response.status, await response.json().catch(() => ({})));
}
