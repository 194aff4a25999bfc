import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { createEmulator } from 'emulate';
import * as z from 'zod';

export const SLACK_TOKEN = 'a-token-of-a-slack-bot';
const PERSON_TOKEN = 'a-token-of-a-person';

/** A message as a person reads it. */
export interface SlackMessage {
  readonly channel: string;
  readonly ts: string;
  readonly threadTs?: string;
  /** Set for a reply that the channel shows too. */
  readonly isBroadcast?: true;
  readonly title: string;
  readonly text: string;
  /** The parts of the text that are formatted as code. */
  readonly code: readonly string[];
  /** Addresses that can be clicked. */
  readonly links: readonly string[];
  /** Whom Slack notifies because of it, such as `!channel`. */
  readonly mentions: readonly string[];
  /** Whether Slack fetches its links for a preview. */
  readonly unfurls: boolean;
}

/** An answer in place of Slack's. `isLost`: the request is carried out first. */
export interface SlackFault {
  readonly method: string;
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: object | string;
  readonly isLost?: true;
}

export interface SlackLab {
  readonly baseUrl: string;
  readonly token: string;
  /** Id of `#ops`. */
  readonly channelId: string;
  /** Each is used up by the next request for its method. */
  readonly faults: SlackFault[];
  /** The methods that were called, with the status of each answer. */
  readonly calls: string[];
  /** Called with each accepted post. Its sender gets the answer after that. */
  onMessage: (message: SlackMessage) => unknown;
  onEdit: (message: SlackMessage) => void;
  /** The bot's messages in all channels, oldest first. */
  messages(): SlackMessage[];
  /** Calls a method as a member of the workspace. */
  actAsPerson(method: string, args: Args): Promise<Reply>;
  stop(): Promise<void>;
}

type Args = Readonly<Record<string, string>>;
const ReplySchema = z.looseObject({
  ok: z.boolean(),
  ts: z.string().optional(),
  messages: z.array(z.looseObject({ ts: z.string() })).optional(),
  channels: z.array(z.looseObject({ id: z.string(), name: z.string() })).optional(),
});
type Reply = z.infer<typeof ReplySchema>;
type SlackResponse = Omit<SlackFault, 'method'>;

/** "Fewer than the requested number of items may be returned." Apps outside the Marketplace may get 15. */
const MAX_PAGE_SIZE = 15;

/**
 * Starts the Slack of `emulate` with the channels `general`, `random`, `ops` and `prs`, behind a front that adds the
 * documented limits and habits that it lacks. The real one needs an account.
 * @param postIntervalMs a channel takes one post in this time, and answers 429 to others
 */
export async function startSlackLab({ postIntervalMs = 1_000 } = {}): Promise<SlackLab> {
  const emulator = await createEmulator({ service: 'slack', port: 0, seed: SEED });
  const forward = async (method: string, args: Args, token = SLACK_TOKEN) => {
    const request = { method: 'POST', headers: { authorization: `Bearer ${token}` }, body: new URLSearchParams(args) };
    return ReplySchema.parse(await (await fetch(`${emulator.url}/api/${method}`, request)).json());
  };
  const messages = new Map<string, SlackMessage>();
  const postedAt = new Map<string, number>();
  const exists = async ({ channel = '' }: Args, ts = '') =>
    (await forward('conversations.replies', { channel, ts })).messages?.some((each) => each.ts === ts) === true;

  async function post({ thread_ts: thread, ...args }: Args): Promise<SlackResponse> {
    const { channel = '' } = args;
    if (performance.now() - (postedAt.get(channel) ?? -Infinity) < postIntervalMs)
      return { status: 429, headers: { 'retry-after': '1' }, body: { ok: false, error: 'ratelimited' } };
    const placed = thread !== undefined && (await exists(args, thread)) ? { ...args, thread_ts: thread } : args;
    const reply = await forward('chat.postMessage', placed);
    if (reply.ts === undefined) return { body: reply };
    postedAt.set(channel, performance.now());
    const message = readMessage({ ...placed, ts: reply.ts });
    messages.set(reply.ts, message);
    await lab.onMessage(message);
    return { body: reply };
  }

  async function readThread(args: Args): Promise<SlackResponse> {
    if (!(await exists(args, args.ts))) return refuse('thread_not_found');
    const [root, ...replies] = (await forward('conversations.replies', args)).messages ?? [];
    const end = Number(args.cursor ?? 0) + MAX_PAGE_SIZE;
    const metadata = end < replies.length ? { response_metadata: { next_cursor: String(end) } } : {};
    return { body: { ok: true, messages: [root, ...replies.slice(end - MAX_PAGE_SIZE, end)], ...metadata } };
  }

  async function change(method: string, args: Args, token?: string): Promise<Reply> {
    const reply = await forward(method, args, token);
    const known = reply.ok ? messages.get(args.ts ?? '') : undefined;
    if (known === undefined) return reply;
    if (method === 'chat.delete') messages.delete(known.ts);
    if (method !== 'chat.update') return reply;
    const edited = { ...known, ...readMessage(args), unfurls: known.unfurls };
    messages.set(known.ts, edited);
    lab.onEdit(edited);
    return reply;
  }

  async function carryOut(method: string, args: Args): Promise<SlackResponse> {
    const problem = method.startsWith('chat.') ? findProblem(method, args) : undefined;
    if (problem !== undefined) return refuse(problem);
    if (method === 'chat.postMessage') return post(args);
    if (method === 'conversations.replies') return readThread(args);
    const limit = method === 'conversations.list' ? 2 : MAX_PAGE_SIZE;
    return { body: await change(method, 'limit' in args ? { ...args, limit: String(limit) } : args) };
  }

  async function answer(method: string, request: IncomingMessage): Promise<SlackResponse> {
    const args = Object.fromEntries(new URLSearchParams(await readText(request)));
    if (request.headers.authorization !== `Bearer ${SLACK_TOKEN}`) return refuse('invalid_auth');
    const at = lab.faults.findIndex((fault) => fault.method === method);
    const [fault] = at === -1 ? [] : lab.faults.splice(at, 1);
    if (fault?.isLost) await carryOut(method, args);
    return fault ?? carryOut(method, args);
  }

  const server = createServer(async (request, response) => {
    const method = (request.url ?? '').replace('/api/', '');
    // The sender may be killed in the middle of its request.
    const { status = 200, headers, body } = await answer(method, request).catch(() => refuse('fatal_error'));
    lab.calls.push(`${method} ${status}`);
    const isJson = typeof body !== 'string';
    response.writeHead(status, { 'content-type': isJson ? 'application/json' : 'text/html', ...headers });
    response.end(isJson ? JSON.stringify(body) : body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { channels = [] } = await forward('conversations.list', {});
  const lab: SlackLab = {
    baseUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}/api`,
    token: SLACK_TOKEN,
    channelId: channels.find(({ name }) => name === 'ops')?.id ?? '',
    faults: [],
    calls: [],
    onMessage: () => {},
    onEdit: () => {},
    messages: () => [...messages.values()],
    // An admin may delete any message, which the emulator allows only its author.
    actAsPerson: (method, args) => change(method, args, method === 'chat.delete' ? SLACK_TOKEN : PERSON_TOKEN),
    stop: async () => {
      server.close().closeAllConnections();
      await emulator.close();
    },
  };
  return lab;
}

const SEED = {
  slack: {
    users: [{ name: 'mindmesh' }, { name: 'ada', is_admin: true }],
    channels: [{ name: 'ops' }, { name: 'prs' }],
    tokens: [
      { token: SLACK_TOKEN, user: 'mindmesh' },
      { token: PERSON_TOKEN, user: 'ada' },
    ],
  },
};

/** A refusal has status 200. */
function refuse(error: string): SlackResponse {
  return { body: { ok: false, error } };
}

const ElementSchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('text'),
    text: z.string().min(1),
    style: z.object({ code: z.boolean().optional() }).optional(),
  }),
  z.object({ type: z.literal('link'), url: z.url().max(3_000), text: z.string().min(1).optional() }),
]);
const SectionSchema = z.object({ type: z.literal('rich_text_section'), elements: z.array(ElementSchema).min(1) });
const PlainTextSchema = z.object({ type: z.literal('plain_text'), text: z.string().min(1).max(3_000) });
/** Only blocks that cannot mention anybody. https://docs.slack.dev/reference/block-kit/blocks */
const BlocksSchema = z
  .array(
    z.discriminatedUnion('type', [
      z.object({ type: z.literal('rich_text'), elements: z.array(SectionSchema).min(1) }),
      z.object({ type: z.literal('context'), elements: z.array(PlainTextSchema).min(1).max(10) }),
    ]),
  )
  .max(50);

function findProblem(method: string, { text = '', blocks = '[]' }: Args): string | undefined {
  if (method === 'chat.update' && text.length > 4_000) return 'msg_too_long';
  // Slack documents the error, but not the length.
  if (blocks.length > 12_000) return 'msg_blocks_too_long';
  return BlocksSchema.safeParse(JSON.parse(blocks)).success ? undefined : 'invalid_blocks';
}

function readMessage(args: Args): SlackMessage {
  const { channel = '', ts = '', thread_ts: threadTs, text = '', blocks = '[]' } = args;
  const elements = BlocksSchema.parse(JSON.parse(blocks))
    .flatMap((block) => (block.type === 'rich_text' ? block.elements : []))
    .flatMap((section) => section.elements);
  const [title = '', ...rest] = elements.map((each) => each.text ?? ('url' in each ? each.url : ''));
  const linksNames = args.link_names === 'true' || args.parse === 'full';
  const mentions = [...text.matchAll(/<([!@][^>]+)>/g), ...(linksNames ? text.matchAll(/(@\w+)/g) : [])];
  return {
    channel,
    ts,
    ...(threadTs !== undefined && { threadTs }),
    ...(args.reply_broadcast === 'true' && { isBroadcast: true }),
    title,
    text: rest.join('').trim(),
    code: elements.flatMap((each) => (each.type === 'text' && each.style?.code === true ? [each.text] : [])),
    links: elements.flatMap((each) => ('url' in each ? [each.url] : [])),
    mentions: mentions.map(([, name = '']) => name),
    unfurls: args.unfurl_links !== 'false' || args.unfurl_media !== 'false',
  };
}
