import { EventEmitter, once } from 'node:events';
import { createServer, request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { type ModelReply, parseModelReply } from './model-reply.ts';
import { joinMessages, type ModelRequest, parseModelRequest } from './model-request.ts';

/** One request to a model, and what came back. */
export interface ModelCall extends ModelReply {
  readonly model: string;
  readonly request: ModelRequest;
  /** The text of all messages. */
  readonly prompt: string;
  /** When the whole request had arrived, by `performance.now()`. */
  readonly askedAt: number;
  /** 0: the server was not reached. */
  readonly status: number;
}

export interface Recorder {
  /** Base URL for a client. */
  readonly url: string;
  /** Returns the calls that have ended since it was last asked, in the order of their requests. */
  take(): readonly ModelCall[];
  /** Resolves with the `askedAt` of the next call. */
  waitForRequest(signal: AbortSignal): Promise<number>;
  stop(): void;
}

const FINISHED: ReadonlySet<string | undefined> = new Set(['stop', 'tool_calls', 'completed']);

/** Whether the model ended its answer by itself. */
export function isAnswered({ status, finishReason }: ModelCall): boolean {
  return status === 200 && FINISHED.has(finishReason);
}

/** Starts a relay that passes everything on unchanged, and records the calls. @param baseUrl an `http:` URL */
export async function startRecorder(baseUrl: string): Promise<Recorder> {
  const { origin, pathname } = new URL(baseUrl);
  const calls: ModelCall[] = [];
  const requests = new EventEmitter<{ asked: [at: number] }>();
  const server = createServer((request, response) => void relay(request, response).catch(() => response.destroy()));

  async function relay(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await buffer(request);
    const askedAt = performance.now();
    const asked = parseModelRequest(request.url ?? '', body.toString());
    if (asked !== undefined) requests.emit('asked', askedAt);
    const { host: _host, 'accept-encoding': _encoding, ...headers } = request.headers;
    const chunks: Buffer[] = [];
    let status = 0;
    const upstream = httpRequest(
      `${origin}${request.url}`,
      { method: request.method, headers, agent: false },
      (reply) => {
        status = reply.statusCode ?? 0;
        reply.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', () => response.destroy());
        reply.pipe(response.writeHead(status, reply.headers));
      },
    );
    upstream.on('error', () => response.destroy()).end(body);
    await once(response, 'close');
    upstream.destroy();
    if (asked === undefined) return;
    const reply = parseModelReply(Buffer.concat(chunks).toString());
    const prompt = joinMessages(asked.messages);
    calls.push({ model: asked.model, request: asked, prompt, askedAt, status, ...reply });
  }

  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${pathname}`,
    take: () => calls.splice(0).sort((a, b) => a.askedAt - b.askedAt),
    waitForRequest: async (signal) => Number((await once(requests, 'asked', { signal }))[0]),
    stop: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}
