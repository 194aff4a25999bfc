import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import type { ChatChannels } from '#roles/ports/chat-channels.ts';
import { MAX_PAGE_SIZE, PageSchema, readPages } from './pages.ts';
import type { Slack } from './slack.ts';

const ChannelSchema = z.object({
  id: z.string(),
  name: z.string(),
  is_member: z.boolean().optional(),
  is_archived: z.boolean().optional(),
  is_ext_shared: z.boolean().optional(),
  is_pending_ext_shared: z.boolean().optional(),
});
export type SlackChannel = z.infer<typeof ChannelSchema>;
const ChannelsSchema = PageSchema.extend({ channels: z.array(ChannelSchema) });

/** Finds the ids and names of channels. Only `chat.postMessage` would accept a name. */
export class SlackChannels implements ChatChannels {
  readonly #slack: Slack;
  /** Name → id. */
  readonly #ids = new Map<string, string>();

  constructor(slack: Slack) {
    this.#slack = slack;
  }

  /** @param channel an id, or a name such as `#ops` */
  async resolve(channel: string, signal: AbortSignal): Promise<string> {
    const known = channel.startsWith('#') ? this.#ids.get(channel) : channel;
    if (known !== undefined) return known;
    const id = (await this.findPublic([channel], signal)).get(channel)?.id;
    if (id === undefined) throw new MeshError('slack-channel-unknown', { channel });
    this.#ids.set(channel, id);
    return id;
  }

  /** Looks up all names in one pass, because Slack allows few requests for its list. */
  async findPublic(names: readonly string[], signal: AbortSignal): Promise<Map<string, SlackChannel>> {
    const found = new Map<string, SlackChannel>();
    if (names.length === 0) return found;
    const args = { exclude_archived: true, limit: MAX_PAGE_SIZE };
    for await (const { channels } of readPages(this.#slack, 'conversations.list', args, ChannelsSchema, signal)) {
      for (const wanted of names) {
        const channel = channels.find(({ name }) => `#${name}` === wanted.toLowerCase());
        if (channel !== undefined) found.set(wanted, channel);
      }
      if (names.every((name) => found.has(name))) break;
    }
    return found;
  }

  /** For a private channel, this requires the scope `groups:read`. */
  async get(channel: string, signal: AbortSignal): Promise<SlackChannel> {
    const schema = z.object({ channel: ChannelSchema });
    return (await this.#slack.call('conversations.info', { channel }, schema, signal)).channel;
  }

  async getName(id: string, signal: AbortSignal): Promise<string> {
    return `#${(await this.get(id, signal)).name}`;
  }

  /** Returns false if the name was not known. */
  forget(channel: string): boolean {
    return this.#ids.delete(channel);
  }
}
