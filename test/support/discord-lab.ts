import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';

export const BOT_TOKEN = 'a-token-of-a-bot';
const BOT = { id: '1000' };

export interface Message {
  readonly id: string;
  readonly channel: string;
  readonly author: { readonly id: string };
  readonly nonce?: string;
  readonly allowed_mentions?: unknown;
  readonly message_reference?: { readonly message_id: string; readonly fail_if_not_exists?: boolean };
  readonly embeds: readonly Readonly<Record<string, unknown>>[];
}

export interface DiscordLab {
  /** Base URL of the API. */
  readonly url: string;
  /** Channels of the only server. */
  readonly channels: { readonly id: string; readonly name: string }[];
  /** Messages of all channels, oldest first. */
  readonly messages: Message[];
  /** Called with each accepted message, before its sender gets the answer. */
  onMessage: (message: Message) => void;
  /** Number of further requests to answer with 429. */
  limited: number;
  /** Simulates a few minutes passing: a message sent again is then a new one. */
  forgetNonces(): void;
  close(): Promise<void>;
}

interface Answer {
  readonly status: number;
  readonly body?: unknown;
}

const UNKNOWN_MESSAGE = { status: 404, body: { message: 'Unknown Message', code: 10_008 } };
const UNKNOWN_CHANNEL = { status: 404, body: { message: 'Unknown Channel', code: 10_003 } };
const INVALID_BODY = { status: 400, body: { message: 'Invalid Form Body', code: 50_035 } };
const NO_ACCESS = { status: 403, body: { message: 'Missing Access', code: 50_001 } };

/**
 * Starts a stand-in for Discord's REST API that follows its documentation, with one server and the channels `general`
 * (10), `prs` (11) and `ops` (12). The real one needs an account. https://discord.com/developers/docs/resources/message
 */
export async function startDiscordLab(): Promise<DiscordLab> {
  const messages: Message[] = [];
  /** Nonce → its message, as long as Discord remembers the nonce. */
  const nonces = new Map<string, Message>();
  let count = 0;
  const channels = [
    { id: '10', name: 'general' },
    { id: '11', name: 'prs' },
    { id: '12', name: 'ops' },
  ];
  /** The initial channels: a missing one has been removed. */
  const firstOnes = new Set(channels.map(({ id }) => id));

  function post(
    channel: string,
    body: Omit<Message, 'id' | 'channel' | 'author'> & { enforce_nonce?: boolean },
  ): Answer {
    const { enforce_nonce: isEnforced, ...fields } = body;
    const { nonce = '', message_reference: reference, embeds } = fields;
    const isOrphan = reference !== undefined && !messages.some(({ id }) => id === reference.message_id);
    const isTooLong = embeds.some(({ description }) => String(description).length > 4_096);
    if (isTooLong || (isOrphan && reference.fail_if_not_exists !== false)) return INVALID_BODY;
    const first = isEnforced === true ? nonces.get(nonce) : undefined;
    if (first?.channel === channel) return { status: 200, body: first };
    // The tenth id has one digit more than the first ones.
    const message = { id: String(950 + 5 * count++), channel, author: BOT, ...fields };
    messages.push(message);
    nonces.set(nonce, message);
    lab.onMessage(message);
    return { status: 200, body: message };
  }

  function edit(id: string | undefined, fields: Partial<Message>): Answer {
    const message = messages.find((each) => each.id === id);
    return message === undefined ? UNKNOWN_MESSAGE : { status: 200, body: Object.assign(message, fields) };
  }

  function remove(id: string | undefined): Answer {
    const at = messages.findIndex((message) => message.id === id);
    if (at === -1) return UNKNOWN_MESSAGE;
    messages.splice(at, 1);
    return { status: 204 };
  }

  async function answer(request: IncomingMessage): Promise<Answer> {
    if (request.headers.authorization !== `Bot ${BOT_TOKEN}`)
      return { status: 401, body: { message: '401: Unauthorized' } };
    if (lab.limited > 0) {
      lab.limited -= 1;
      return { status: 429, body: { message: 'You are being rate limited.', retry_after: 0.05, global: false } };
    }
    const { pathname } = new URL(request.url ?? '', 'http://lab');
    if (pathname === '/v10/users/@me') return { status: 200, body: BOT };
    if (pathname === '/v10/users/@me/guilds') return { status: 200, body: [{ id: '1', name: 'acme' }] };
    if (pathname === '/v10/guilds/1/channels') return { status: 200, body: channels };
    const [, channel = '', id] = /^\/v10\/channels\/(\d+)\/messages(?:\/(\d+))?$/.exec(pathname) ?? [];
    if (!channels.some((each) => each.id === channel)) return firstOnes.has(channel) ? UNKNOWN_CHANNEL : NO_ACCESS;
    if (request.method === 'DELETE') return remove(id);
    if (request.method === 'PATCH') return edit(id, (await json(request)) as Message);
    if (request.method === 'POST') return post(channel, (await json(request)) as Message);
    return { status: 200, body: messages.filter((message) => message.channel === channel).reverse() };
  }

  const server = createServer((request, response) => {
    void answer(request).then((made) => respond(response, made));
  });
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  const lab: DiscordLab = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    channels,
    messages,
    onMessage: () => {},
    limited: 0,
    forgetNonces: () => nonces.clear(),
    close: () => {
      server.closeAllConnections();
      return new Promise((done) => server.close(() => done()));
    },
  };
  return lab;
}

function respond(response: ServerResponse, { status, body }: Answer): void {
  const wait = status === 429 ? { 'retry-after': '1', 'x-ratelimit-scope': 'user' } : {};
  response.writeHead(status, { ...(body !== undefined && { 'content-type': 'application/json' }), ...wait });
  response.end(body === undefined ? undefined : JSON.stringify(body));
}
