import { createServer, type IncomingHttpHeaders } from 'node:http';
import { EventStream, streamOf } from './streams.ts';

/** A request to a model, independent of the protocol. */
export interface Asked {
  /** All messages, including prompts. */
  readonly text: string;
  readonly tools: readonly string[];
  /** JSON schema of the answer, if one is requested. */
  readonly schema?: Json | undefined;
  /** Whether the request contains results of earlier tool calls. */
  readonly isToldResults: boolean;
}

export type Said = { readonly calls: readonly Called[] } | { readonly value: unknown };

export interface Called {
  readonly name: string;
  readonly arguments: string;
}

/** Decides what the model says; servers differ in how they must be asked. */
export type Mind = (asked: Asked) => Said | Promise<Said>;

export type Json = Readonly<Record<string, unknown>>;

export interface ModelRequest {
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Json;
}

/** Answers like one provider. A whole answer is streamed in the usual way if the request asks for that. @throws Refusal */
export type Dialect = (request: ModelRequest, mind: Mind) => Promise<Json | EventStream>;

export class Refusal extends Error {
  readonly status: number;
  readonly body: unknown;
  readonly headers: Readonly<Record<string, string>>;

  constructor(status: number, body: unknown, headers: Refusal['headers'] = {}) {
    super(JSON.stringify(body));
    this.status = status;
    this.body = body;
    this.headers = headers;
  }
}

/** Rejects one request, counted from 1, whatever it contains. */
export function failingOnce(dialect: Dialect, refusal: Refusal, position = 1): Dialect {
  let count = 0;
  return (request, mind) => (++count === position ? Promise.reject(refusal) : dialect(request, mind));
}

export interface ModelServer {
  /** Ends with `/v1`. */
  readonly url: string;
  /** Answered and refused requests, in order. */
  readonly requests: readonly (ModelRequest & { readonly status: number })[];
  close(): Promise<void>;
}

/** OpenAI's list of models: https://developers.openai.com/api/reference/resources/models/methods/list */
const MODELS = {
  object: 'list',
  data: [{ id: 'gpt-5.6-luna', object: 'model', created: 0, owned_by: 'system', shutdown_date: '2023-12-01' }],
};

/** https://platform.claude.com/docs/en/api/models/list */
const ANTHROPIC_MODELS = {
  data: [
    { id: 'claude-opus-5-5', type: 'model', lifecycle: 'active', retires_at: null, max_tokens: 128_000 },
    { id: 'claude-old', type: 'model', lifecycle: 'deprecated', retires_at: '2023-12-02T00:00:00Z', max_tokens: 4_096 },
  ],
  has_more: false,
};

export async function startModelServer(dialect: Dialect, mind: Mind): Promise<ModelServer> {
  const requests: (ModelRequest & { status: number })[] = [];
  const server = createServer(async (request, response) => {
    if (request.method === 'GET') {
      const list = 'anthropic-version' in request.headers ? ANTHROPIC_MODELS : MODELS;
      response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(list));
      return;
    }
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const text = Buffer.concat(chunks).toString();
    const asked = { path: request.url ?? '', headers: request.headers, body: text === '' ? {} : JSON.parse(text) };
    const reply = await dialect(asked, mind).then(
      (answer) => {
        const isWhole = answer instanceof EventStream || asked.body.stream !== true;
        return { status: 200, body: isWhole ? answer : streamOf(answer, asked.body) };
      },
      (error: unknown) =>
        error instanceof Refusal ? error : { status: 500, body: { error: { message: String(error) } } },
    );
    const { status, body } = reply;
    if (reply instanceof Refusal) response.setHeaders(new Headers(reply.headers));
    requests.push({ ...asked, status });
    if (body instanceof EventStream) {
      response.writeHead(status, { 'content-type': 'text/event-stream' });
      for (const event of body.events) response.write(event);
      response.end();
    } else response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  const close = () => {
    server.closeAllConnections();
    return new Promise<void>((resolve) => server.close(() => resolve()));
  };
  return { url: `http://127.0.0.1:${port}/v1`, requests, close };
}

export const listOf = (value: unknown): readonly Json[] => (Array.isArray(value) ? value : []);

/** Returns the first keyword that a strict schema must not contain, or what an object lacks. */
export function schemaProblem(
  schema: unknown,
  rules: { readonly unknown: readonly string[]; readonly isEachRequired: boolean },
): string | undefined {
  if (typeof schema !== 'object' || schema === null) return undefined;
  const at = schema as Json;
  const refused = Object.keys(at).find((keyword) => rules.unknown.includes(keyword));
  if (refused !== undefined) return `'${refused}' is not permitted`;
  const properties = Object.values((at.properties ?? {}) as Json);
  if (at.type === 'object' && at.additionalProperties !== false) return "'additionalProperties' must be false";
  const isWhole = listOf(at.required).length === properties.length;
  if (rules.isEachRequired && at.type === 'object' && !isWhole) return "'required' must name every property";
  const inner = [...properties, at.items, ...listOf(at.anyOf)];
  return inner.map((each) => schemaProblem(each, rules)).find((problem) => problem !== undefined);
}
