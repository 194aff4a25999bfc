import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import * as z from 'zod';
import { createCallLimiter, DEFAULT_SCOPES, findScope } from './slack-access.ts';
import { createPeople, type SlackPeople } from './slack-people.ts';
import { type RetryOptions, type SlackSocket, SocketModeServer } from './slack-socket.ts';
import { type Args, type Message, type Person, type Reply, startWorkspace } from './slack-workspace.ts';

export const SLACK_TOKEN = 'a-token-of-a-slack-bot';
const APP_TOKEN = 'xapp-a-token-of-a-slack-app';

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
  /** What a phone's notification shows. */
  readonly notification: string;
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

/** A message that only `user` sees. */
interface SlackEphemeral {
  readonly channel: string;
  readonly user: string;
  readonly text: string;
  readonly threadTs?: string;
}

interface SlackLabOptions extends Partial<RetryOptions> {
  /** A channel takes one post in this time, and answers 429 to others. */
  readonly postIntervalMs?: number;
  /** The address on which the Web API and the socket listen. */
  readonly host?: string;
  /** The bot's scopes. */
  readonly scopes?: readonly string[];
  /** Whether methods answer 429 beyond their documented calls per minute. */
  readonly limitsCalls?: boolean;
}

export interface SlackLab extends SlackPeople {
  readonly baseUrl: string;
  /** Where clients are told to connect. A test may put TLS in front. */
  socketOrigin: string;
  readonly token: string;
  /** The app-level token, which only opens connections. */
  readonly appToken: string;
  readonly botUserId: string;
  /** Member ids. */
  readonly people: Readonly<Record<Person, string>>;
  /** The member ids of each user group, by its id. */
  readonly groups: Map<string, string[]>;
  readonly socket: SlackSocket;
  /** Those that were shown. Slack accepts one for the thread of a message without replies, but does not show it. */
  readonly ephemerals: SlackEphemeral[];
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
  /** The names of the bot's reactions to a message. */
  reactions(ts: string): string[];
  /** Sends a retry of the latest event about a message, even if it was acknowledged. */
  redeliver(ts: string): void;
  /** Calls a method as a member of the workspace. */
  actAsPerson(method: string, args: Args): Promise<Reply>;
  stop(): Promise<void>;
}

type SlackResponse = Omit<SlackFault, 'method'>;

/** "Fewer than the requested number of items may be returned." Apps outside the Marketplace may get 15. */
const MAX_PAGE_SIZE = 15;

/**
 * Starts the Slack of `emulate` with the channels `general`, `random`, `ops` and `prs`, behind a front that adds the
 * documented limits and habits that it lacks. The real one needs an account.
 */
export async function startSlackLab({
  postIntervalMs = 1_000,
  host = '127.0.0.1',
  retryDelaysMs = [0, 60_000, 300_000],
  ackTimeoutMs = 3_000,
  scopes = DEFAULT_SCOPES,
  limitsCalls = false,
}: SlackLabOptions = {}): Promise<SlackLab> {
  const workspace = await startWorkspace();
  const forward = workspace.call;
  const countCall = createCallLimiter();
  const reactions = new Map<string, string[]>();
  const messages = new Map<string, SlackMessage>();
  const postedAt = new Map<string, number>();
  const exists = async ({ channel = '' }: Args, ts = '') =>
    (await forward('conversations.replies', { channel, ts })).messages?.some((each) => each.ts === ts) === true;

  async function post({ thread_ts: thread, ...args }: Args): Promise<SlackResponse> {
    const { channel = '' } = args;
    if (performance.now() - (postedAt.get(channel) ?? -Infinity) < postIntervalMs) return throttle(1);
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
    const [root, ...all] = (await forward('conversations.replies', args)).messages ?? [];
    const replies = all.filter((reply) => isInRange(reply, args));
    const first = all.length > 0 ? { ...root, thread_ts: root?.ts } : root;
    const end = Number(args.cursor ?? 0) + MAX_PAGE_SIZE;
    const metadata = end < replies.length ? { response_metadata: { next_cursor: String(end) } } : {};
    const page = [first, ...replies.slice(end - MAX_PAGE_SIZE, end)];
    return { body: { ok: true, messages: page, has_more: end < replies.length, ...metadata } };
  }

  async function postEphemeral(args: Args): Promise<SlackResponse> {
    const { channel = '', user = '', text = '', thread_ts: threadTs } = args;
    const reply = await forward('chat.postEphemeral', args);
    const isShown =
      threadTs === undefined ||
      ((await forward('conversations.replies', { channel, ts: threadTs })).messages ?? []).length > 1;
    if (reply.ok && isShown) lab.ephemerals.push({ channel, user, text, ...(threadTs !== undefined && { threadTs }) });
    return { body: reply };
  }

  async function react(method: string, args: Args): Promise<SlackResponse> {
    const { timestamp = '', name = '' } = args;
    const reply = await forward(method, args);
    const others = lab.reactions(timestamp).filter((each) => each !== name);
    if (reply.ok) reactions.set(timestamp, method === 'reactions.add' ? [...others, name] : others);
    return { body: reply };
  }

  function listGroup({ usergroup = '' }: Args): SlackResponse {
    const users = lab.groups.get(usergroup);
    return users === undefined ? refuse('no_such_subteam') : { body: { ok: true, users } };
  }

  async function change(method: string, args: Args, person?: Person): Promise<Reply> {
    const reply = await forward(method, args, person);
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
    if (method === 'chat.postEphemeral') return postEphemeral(args);
    if (method === 'reactions.add' || method === 'reactions.remove') return react(method, args);
    if (method === 'usergroups.users.list') return listGroup(args);
    if (method === 'apps.connections.open') return { body: { ok: true, url: lab.socketOrigin + socket.issuePath() } };
    const limit = method === 'conversations.list' ? 2 : MAX_PAGE_SIZE;
    return { body: await change(method, 'limit' in args ? { ...args, limit: String(limit) } : args) };
  }

  /** Returns the scopes of a valid token. */
  function findScopes(token: string | undefined): readonly string[] | undefined {
    if (token === APP_TOKEN && !socket.isRevoked) return ['connections:write'];
    return token === SLACK_TOKEN ? scopes : undefined;
  }

  function checkAccess(method: string, { channel }: Args, token: string | undefined): SlackResponse | undefined {
    const granted = findScopes(token);
    if (granted === undefined) return refuse(token === APP_TOKEN ? 'token_revoked' : 'invalid_auth');
    if ((token === APP_TOKEN) !== (method === 'apps.connections.open')) return refuse('not_allowed_token_type');
    const needed = findScope(method, channel);
    if (needed !== undefined && !granted.includes(needed))
      return { body: { ok: false, error: 'missing_scope', needed, provided: granted.join(',') } };
    const waitSeconds = limitsCalls ? countCall(method) : undefined;
    return waitSeconds === undefined ? undefined : throttle(waitSeconds);
  }

  async function answer(method: string, token: string | undefined, request: IncomingMessage): Promise<SlackResponse> {
    const args = Object.fromEntries(new URLSearchParams(await readText(request)));
    const refusal = checkAccess(method, args, token);
    if (refusal !== undefined) return refusal;
    const at = lab.faults.findIndex((fault) => fault.method === method);
    const [fault] = at === -1 ? [] : lab.faults.splice(at, 1);
    if (fault?.isLost) await carryOut(method, args);
    return fault ?? carryOut(method, args);
  }

  const server = createServer(async (request, response) => {
    const method = (request.url ?? '').replace('/api/', '');
    const token = request.headers.authorization?.match(/^Bearer (.+)$/)?.[1];
    // The sender may be killed in the middle of its request.
    const { status = 200, headers, body } = await answer(method, token, request).catch(() => refuse('fatal_error'));
    lab.calls.push(`${method} ${status}`);
    const isJson = typeof body !== 'string';
    const granted = findScopes(token);
    if (granted !== undefined) response.setHeader('x-oauth-scopes', granted.join(','));
    response.writeHead(status, { 'content-type': isJson ? 'application/json' : 'text/html', ...headers });
    response.end(isJson ? JSON.stringify(body) : body);
  });
  await once(server.listen(0, host), 'listening');
  const address = `${host}:${(server.address() as AddressInfo).port}`;
  const socket = new SocketModeServer(server, { retryDelaysMs, ackTimeoutMs });
  const { channels = [] } = await forward('conversations.list', {});
  const channelId = channels.find(({ name }) => name === 'ops')?.id ?? '';
  const lab: SlackLab = {
    ...createPeople(workspace, socket, channelId),
    baseUrl: `http://${address}/api`,
    socketOrigin: `ws://${address}`,
    token: SLACK_TOKEN,
    appToken: APP_TOKEN,
    botUserId: workspace.botUserId,
    people: workspace.people,
    groups: new Map(),
    socket,
    ephemerals: [],
    channelId,
    faults: [],
    calls: [],
    onMessage: () => {},
    onEdit: () => {},
    messages: () => [...messages.values()],
    reactions: (ts) => [...(reactions.get(ts) ?? [])],
    redeliver: (ts) => socket.redeliver(ts),
    // An admin may delete any message, which the emulator allows only its author.
    actAsPerson: (method, args) => change(method, args, method === 'chat.delete' ? undefined : 'ada'),
    stop: async () => {
      socket.stop();
      server.close().closeAllConnections();
      await workspace.close();
    },
  };
  return lab;
}

/** A refusal has status 200. */
function refuse(error: string): SlackResponse {
  return { body: { ok: false, error } };
}

function throttle(seconds: number): SlackResponse {
  return { status: 429, headers: { 'retry-after': String(seconds) }, body: { ok: false, error: 'ratelimited' } };
}

function isInRange({ ts }: Message, { oldest, latest, inclusive }: Args): boolean {
  const [at, from, to] = [Number(ts), Number(oldest || 0), Number(latest || Infinity)];
  return inclusive === 'true' || inclusive === '1' ? from <= at && at <= to : from < at && at < to;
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
const PreformattedSchema = SectionSchema.extend({ type: z.literal('rich_text_preformatted') });
const PlainTextSchema = z.object({ type: z.literal('plain_text'), text: z.string().min(1).max(3_000) });
/** Only blocks that cannot mention anybody. https://docs.slack.dev/reference/block-kit/blocks */
const BlocksSchema = z
  .array(
    z.discriminatedUnion('type', [
      z.object({
        type: z.literal('rich_text'),
        elements: z.array(z.union([SectionSchema, PreformattedSchema])).min(1),
      }),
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
    .flatMap(({ type, elements }, i): z.infer<typeof ElementSchema>[] => [
      // Each section starts a line.
      ...(i > 0 ? [{ type: 'text' as const, text: '\n' }] : []),
      ...(type === 'rich_text_section' ? elements : elements.map((each) => ({ ...each, style: { code: true } }))),
    ]);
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
    notification: text,
    links: elements.flatMap((each) => ('url' in each ? [each.url] : [])),
    mentions: mentions.map(([, name = '']) => name),
    unfurls: args.unfurl_links !== 'false' || args.unfurl_media !== 'false',
  };
}
