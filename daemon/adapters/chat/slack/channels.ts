import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import { MAX_PAGE_SIZE, PageSchema, readPages } from './pages.ts';
import type { Slack } from './slack.ts';

const ChannelsSchema = PageSchema.extend({ channels: z.array(z.object({ id: z.string(), name: z.string() })) });

/** Finds the ids of channels. Only `chat.postMessage` would accept a name. */
export class SlackChannels {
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
    const args = { exclude_archived: true, limit: MAX_PAGE_SIZE };
    for await (const { channels } of readPages(this.#slack, 'conversations.list', args, ChannelsSchema, signal)) {
      const id = channels.find(({ name }) => `#${name}` === channel.toLowerCase())?.id;
      if (id === undefined) continue;
      this.#ids.set(channel, id);
      return id;
    }
    throw new MeshError('slack-channel-unknown', { channel });
  }

  /** Returns false if the name was not known. */
  forget(channel: string): boolean {
    return this.#ids.delete(channel);
  }
}
