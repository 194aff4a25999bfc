import assert from 'node:assert/strict';
import { Notices } from '../../operator/notices/notices.ts';
import { type Notice, NoticeSchema } from '../../protocols/effects/notice.ts';
import { MeshError } from '../../protocols/errors.ts';
import { MINUTE_MS } from '../../protocols/time.ts';
import { assembleEffects } from '../../roles/effects/assemble.ts';
import type { NoticeChannel } from '../../roles/ports/notice-channel.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import type { Tables } from '../../roles/ports/store/tables.ts';
import { type Door, OutsideWorld } from './effect-world.ts';
import { countingMeter } from './manual-runtime.ts';
import type { SimNode } from './sim-mesh.ts';

export const OPS: NoticeChannel = {
  effect: 'slack-notice',
  name: 'slack #ops',
  id: 'ops',
  target: { channel: '#ops' },
  events: ['needs_attention'],
  results: ['needs_attention'],
  schedules: [],
  waiting: true,
};

/** Slack's limits: https://docs.slack.dev/apis/web-api/rate-limits */
const POST_INTERVAL_MS = 1_000;
const EDITS_PER_MINUTE = 50;
const MAX_TEXT_CHARACTERS = 4_000;

export interface ChatMessage extends Notice {
  readonly id: string;
  readonly thread?: string;
}

interface Posters {
  node(name: string): Pick<SimNode, 'card' | 'isCut'> & {
    readonly runtime: Runtime;
    readonly disk: Tables;
    readonly boot: Pick<SimNode['boot'], 'replica' | 'roster'>;
  };
}

/** A chat channel with Slack's limits, to which the aggregators of a simulated mesh post. */
export class SimChat {
  readonly world = new OutsideWorld();
  isDown = false;
  /** Raised to simulate a limit that the nodes do not expect. */
  postIntervalMs = POST_INTERVAL_MS;
  /** Number of requests that exceeded a rate limit. */
  rejected = 0;
  /** Called when a post has arrived, before its sender learns of that. */
  onPost: (by: string) => void = () => {};
  onEdit: () => void = () => {};
  readonly #mesh: Posters;
  readonly #channel: NoticeChannel;
  #nextPostAt = 0;
  readonly #editedAt: number[] = [];

  constructor(mesh: Posters, channel = OPS) {
    this.#mesh = mesh;
    this.#channel = channel;
  }

  /** Lets the current boot of a node post, until the node is cut off. */
  async attach(name: string): Promise<void> {
    const { card, runtime, disk, boot } = this.#mesh.node(name);
    const adapter = this.world.adapter(this.#openDoor(name));
    const parts = { journal: boot.replica, tables: disk, runtime, meter: countingMeter() };
    const effects = assembleEffects({ self: card.peer, tries: 1 }, { ...parts, adapters: { 'slack-notice': adapter } });
    const options = {
      self: card.peer,
      channel: this.#channel,
      postIntervalMs: POST_INTERVAL_MS,
      needsApproval: () => true,
    };
    await effects.start();
    new Notices(options, { ...parts, roster: boot.roster, adapter, service: effects.service }).start();
  }

  /** Returns the messages as they read now, oldest first. */
  messages(): ChatMessage[] {
    return this.world.items.map(({ id, target, body }) => {
      const notice = NoticeSchema.parse(body);
      assert.ok(notice.text.length < MAX_TEXT_CHARACTERS, notice.title);
      return { ...notice, id: String(id), thread: JSON.parse(target).thread };
    });
  }

  roots(): ChatMessage[] {
    return this.messages().filter(({ thread }) => thread === undefined);
  }

  #openDoor(name: string): Door {
    const node = this.#mesh.node(name);
    const { boot } = node;
    const hangIfDead = () => (node.isCut || node.boot !== boot ? new Promise(() => {}) : undefined);
    return {
      pass: async (what, act) => {
        await hangIfDead();
        this.#admit(what, node.runtime.wall());
        const result = act();
        if (what === 'write') this.onPost(name);
        if (what === 'rewrite') this.onEdit();
        await hangIfDead();
        return result;
      },
    };
  }

  #admit(request: string, now: number): void {
    const reject = (retryAt?: number) => {
      if (retryAt !== undefined) this.rejected += 1;
      return new MeshError('slack-unavailable', { request, problem: 'no' }, { retryAt });
    };
    if (this.isDown) throw reject();
    if (request === 'write') {
      if (now < this.#nextPostAt) throw reject(this.#nextPostAt);
      this.#nextPostAt = now + this.postIntervalMs;
    }
    if (request !== 'rewrite') return;
    const freeAt = (this.#editedAt.at(-EDITS_PER_MINUTE) ?? Number.NEGATIVE_INFINITY) + MINUTE_MS;
    if (now < freeAt) throw reject(freeAt);
    this.#editedAt.push(now);
  }
}
