import { createHash } from 'node:crypto';
import { createEmulator } from 'emulate';
import * as z from 'zod';
import { isDirectMessage } from './slack-access.ts';

export type Person = 'ada' | 'bob' | 'eve';
/** The emulator has no messages of other apps, so the member `apps` posts them. */
type Member = Person | 'mindmesh' | 'apps';
const MEMBERS: readonly Member[] = ['mindmesh', 'ada', 'bob', 'eve', 'apps'];

export type Args = Readonly<Record<string, string>>;
const MessageSchema = z.looseObject({ ts: z.string(), user: z.string().optional() });
export type Message = z.infer<typeof MessageSchema>;
const ReplySchema = z.looseObject({
  ok: z.boolean(),
  ts: z.string().optional(),
  message: MessageSchema.optional(),
  messages: z.array(MessageSchema).optional(),
  channels: z.array(z.looseObject({ id: z.string(), name: z.string() })).optional(),
});
export type Reply = z.infer<typeof ReplySchema>;
const IdentitySchema = z.object({ user_id: z.string(), team_id: z.string() });
const CreatedSchema = z.object({ channel: z.object({ id: z.string() }) });

/** The members, channels and messages, which the Slack of `emulate` stores. */
export interface Workspace {
  readonly teamId: string;
  readonly botUserId: string;
  readonly people: Readonly<Record<Person, string>>;
  /** Calls a method, by default as the bot. */
  call(method: string, args: Args, member?: Member): Promise<Reply>;
  /** Creates a channel with this id, or a direct message of `person` with the bot, unless it exists. */
  ensureChannel(id: string, person: Person): Promise<void>;
  close(): Promise<void>;
}

export async function startWorkspace(): Promise<Workspace> {
  const emulator = await createEmulator({ service: 'slack', port: 0, seed: SEED });
  /** The emulator's ids of the channels whose id a test has chosen. */
  const storedIds = new Map<string, string>();
  const ensured = new Map<string, Promise<void>>();

  async function request(method: string, args: Args, member: Member = 'mindmesh'): Promise<Reply> {
    const channel = storedIds.get(args.channel ?? '');
    const body = new URLSearchParams(channel === undefined ? args : { ...args, channel });
    const headers = { authorization: `Bearer token-of-${member}` };
    let text = await (await fetch(`${emulator.url}/api/${method}`, { method: 'POST', headers, body })).text();
    for (const [id, storedId] of storedIds) text = text.replaceAll(storedId, id);
    return ReplySchema.parse(JSON.parse(text));
  }

  const identify = async (member: Member) => IdentitySchema.parse(await request('auth.test', {}, member));
  const [bot, ada, bob, eve, apps] = await Promise.all([
    identify('mindmesh'),
    identify('ada'),
    identify('bob'),
    identify('eve'),
    identify('apps'),
  ]);
  const people = { ada: ada.user_id, bob: bob.user_id, eve: eve.user_id };

  function nameAuthor(message: Message): Message {
    const { user, ...rest } = message;
    if (user === bot.user_id) return { ...message, bot_id: botIdOf('mindmesh') };
    return user === apps.user_id ? { ...rest, subtype: 'bot_message', bot_id: botIdOf(rest.username) } : message;
  }

  async function call(method: string, args: Args, member: Member = 'mindmesh'): Promise<Reply> {
    const reply = await request(method, args, member);
    if (method === 'auth.test' && member === 'mindmesh') return { ...reply, bot_id: botIdOf(member) };
    return { ...reply, message: reply.message && nameAuthor(reply.message), messages: reply.messages?.map(nameAuthor) };
  }

  async function createChannel(id: string, person: Person): Promise<void> {
    if ((await request('conversations.info', { channel: id })).ok) return;
    const created = isDirectMessage(id)
      ? await request('conversations.open', { users: people[person] })
      : await request('conversations.create', { name: id.toLowerCase() });
    storedIds.set(id, CreatedSchema.parse(created).channel.id);
    if (!isDirectMessage(id))
      await request('conversations.invite', { channel: id, users: Object.values(people).join(',') });
  }

  return {
    teamId: bot.team_id,
    botUserId: bot.user_id,
    people,
    call,
    ensureChannel: (id, person) => {
      const pending = ensured.get(id) ?? createChannel(id, person);
      ensured.set(id, pending);
      return pending;
    },
    close: () => emulator.close(),
  };
}

const SEED = {
  slack: {
    users: MEMBERS.map((name) => ({ name, is_admin: name === 'ada' })),
    channels: [{ name: 'ops' }, { name: 'prs' }],
    tokens: MEMBERS.map((user) => ({ token: `token-of-${user}`, user })),
  },
};

function botIdOf(name: unknown): string {
  return `B${createHash('sha256').update(String(name)).digest('hex').slice(0, 9).toUpperCase()}`;
}
