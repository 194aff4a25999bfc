import { once } from 'node:events';
import { createServer, request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

/** One request for a chat completion, and what came back. */
export interface ModelCall {
  /** The text of all messages. */
  readonly prompt: string;
  /** 0: the server was not reached. */
  readonly status: number;
  /** Text and tool calls, or the error. */
  readonly answer: string;
  /** Absent if the answer broke off. */
  readonly finishReason?: string;
}

export interface Recorder {
  /** Base URL for a node. */
  readonly url: string;
  /** Returns the calls that have ended since it was last asked. */
  take(): readonly ModelCall[];
  stop(): void;
}

interface ChatMessage {
  readonly content?: string | readonly { readonly text?: string }[] | null;
  readonly tool_calls?: readonly { readonly function?: { readonly name?: string; readonly arguments?: string } }[];
}

interface Choice {
  readonly message?: ChatMessage;
  readonly delta?: ChatMessage;
  readonly finish_reason?: string | null;
}

/** Whether the model ended its answer by itself. */
export function isAnswered({ status, finishReason }: ModelCall): boolean {
  return status === 200 && (finishReason === 'stop' || finishReason === 'tool_calls');
}

/** Starts a relay that passes everything on unchanged, and records the calls. @param baseUrl an `http:` URL */
export async function startRecorder(baseUrl: string): Promise<Recorder> {
  const { origin, pathname } = new URL(baseUrl);
  const calls: ModelCall[] = [];
  const server = createServer((request, response) => void relay(request, response).catch(() => response.destroy()));

  async function relay(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await buffer(request);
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
    if (!request.url?.endsWith('/chat/completions')) return;
    const { messages } = JSON.parse(body.toString()) as { readonly messages: readonly ChatMessage[] };
    const reply = Buffer.concat(chunks).toString();
    calls.push({ prompt: messages.map(textOf).join('\n'), status, ...answerOf(reply) });
  }

  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${pathname}`,
    take: () => calls.splice(0),
    stop: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

/** Reads a whole or a streamed completion. */
function answerOf(reply: string): Pick<ModelCall, 'answer' | 'finishReason'> {
  const events = [...reply.matchAll(/^data: ?(\{.*\})\r?\n/gm)].map(([, json = '']) => json);
  const choices = (events.length > 0 ? events : [reply]).flatMap(choicesOf);
  if (choices.length === 0) return { answer: reply };
  const finishReason = choices.findLast((choice) => choice.finish_reason)?.finish_reason;
  const answer = choices.map(({ message, delta }) => textOf(message ?? delta ?? {})).join('');
  return { answer, ...(finishReason && { finishReason }) };
}

function choicesOf(json: string): readonly Choice[] {
  try {
    return (JSON.parse(json) as { readonly choices?: readonly Choice[] }).choices ?? [];
  } catch {
    return [];
  }
}

function textOf({ content, tool_calls: calls = [] }: ChatMessage): string {
  const text = typeof content === 'string' ? content : (content ?? []).map((part) => part.text ?? '').join('');
  return text + calls.map((call) => `${call.function?.name ?? ''}${call.function?.arguments ?? ''}`).join('');
}
