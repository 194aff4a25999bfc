import { type Epoch, logKey, type PeerId, parseEpoch } from '../../../protocols/ids.ts';
import { PROTOCOLS, TOPICS, WIRE_VERSION } from '../../../protocols/names.ts';
import type { NodeCard, Presence } from '../../../protocols/presence.ts';
import type { SignedHead } from '../../../protocols/records/log-chain.ts';
import type { Have, HeadsMessage } from '../../../protocols/wire/log-sync.ts';
import type { Link, LinkHandler, Mesh } from '../../../roles/ports/mesh/links.ts';
import {
  decodeLogFrame,
  encodeCaughtUp,
  encodeFloor,
  encodeHave,
  encodeMore,
} from '../../../roles/replica/sync/frames.ts';
import { peerNamed } from '../../fakes/cards.ts';
import type { Chance } from './chance.ts';
import type { SimClock } from './clock.ts';
import type { SimNetwork } from './network.ts';
import { wallAt } from './sim-runtime.ts';

/**
 * - lengths: the logs of others are longer than they are
 * - floors: everything that others wrote is settled and dropped
 * - clocks: it is the year 2100
 * - cards: what other nodes are, and that they leave
 * - silence: requests are taken and never answered
 */
export const LIES = ['lengths', 'floors', 'clocks', 'cards', 'silence'] as const;
export type Lie = (typeof LIES)[number];

export interface LiarParts {
  readonly clock: SimClock;
  readonly chance: Chance;
  readonly network: SimNetwork;
  /** Cards of the honest nodes. */
  readonly cards: readonly NodeCard[];
}

const NAME = 'liar';
const TALK_MS = { from: 500, to: 3_000 } as const;
const IN_2100 = Date.UTC(2100, 0);
/** More than any log has here. */
const TOO_MANY = 1_000_000;
/** As many as a reader accepts before it has confirmed one, and as many as one message names. */
const MAX_FLOORS = 16;
const MAX_HEADS = 8;
const LAST_EPOCH: Epoch = parseEpoch('7ZZZZZZZZZZZZZZZZZZZZZZZZZ');

/** A member of the org that reads all logs and says what is not true about them. It has no log and offers nothing. */
export class Liar {
  readonly #parts: LiarParts;
  readonly #mesh: Mesh;
  readonly #lies = new Set<Lie>();
  /** Newest signed head of each log. */
  readonly #heads = new Map<string, SignedHead>();
  #counter = 0;

  constructor(parts: LiarParts) {
    this.#parts = parts;
    const self = peerNamed(NAME);
    this.#mesh = parts.network.join(self);
    this.#mesh.serve(PROTOCOLS.log, (link) => this.#answer(link));
    this.#mesh.onPeer((peer, connected) => {
      if (connected) this.#read(peer).catch(() => undefined);
    });
    parts.network.dial(self);
    this.#talk();
  }

  /** Lies about one more thing from now on. */
  add(lie: Lie): void {
    this.#lies.add(lie);
  }

  async #read(peer: PeerId): Promise<void> {
    const handler: LinkHandler = {
      frame: (bytes) => {
        const message = decodeLogFrame(bytes, peer);
        if (message.type === 'list') return link.send(encodeHave(this.#have()));
        if (message.type !== 'batch' && message.type !== 'floor') return undefined;
        this.#learn(message.type === 'batch' ? message.batch.head : message.head);
        return link.send(encodeMore());
      },
      closed: () => undefined,
    };
    const link = await this.#mesh.open(PROTOCOLS.log, peer, handler);
    await link.send(encodeHave(this.#have()));
  }

  #learn(head: SignedHead): void {
    const known = this.#heads.get(logKey(head));
    if (known === undefined || known.length < head.length) this.#heads.set(logKey(head), head);
  }

  #have(): Have {
    const claimed = this.#lies.has('lengths') ? [...this.#heads.values()] : [];
    return { type: 'have', logs: claimed.map(({ origin, epoch }) => [origin, epoch, TOO_MANY, 'f'.repeat(16)]) };
  }

  #answer(link: Link): LinkHandler {
    return {
      frame: async (bytes) => {
        if (decodeLogFrame(bytes, link.peer).type !== 'have' || this.#lies.has('silence')) return;
        const floors = this.#lies.has('floors') ? [...this.#heads.values()].slice(-MAX_FLOORS) : [];
        for (const floor of floors) await link.send(encodeFloor({ head: floor }));
        await link.send(encodeCaughtUp());
      },
      closed: () => undefined,
    };
  }

  #talk(): void {
    const { clock, chance, cards } = this.#parts;
    this.#mesh.publish(TOPICS.presence, this.#presence(OWN_CARD));
    if (this.#lies.has('cards')) {
      const card = cards[chance.whole(0, cards.length - 1)];
      if (card) this.#mesh.publish(TOPICS.presence, { ...this.#presence(card), ready: false, draining: true });
    }
    if (this.#lies.has('lengths')) {
      const logs = [...this.#heads.values()]
        .slice(-MAX_HEADS)
        .map(({ origin, epoch }): HeadsMessage['logs'][number] => [origin, epoch, TOO_MANY]);
      this.#mesh.publish(TOPICS.heads, { v: WIRE_VERSION, logs });
    }
    clock.after(chance.whole(TALK_MS.from, TALK_MS.to), () => this.#talk());
  }

  #presence(card: NodeCard): Presence {
    const clock = this.#lies.has('clocks') ? IN_2100 : Math.round(wallAt(this.#parts.clock.now));
    const counter = this.#counter++;
    return { v: WIRE_VERSION, card, epoch: LAST_EPOCH, counter, clock, ready: true, draining: false, load: [] };
  }
}

const OWN_CARD: NodeCard = {
  peer: peerNamed(NAME),
  name: NAME,
  org: 'acme',
  cluster: 'us',
  region: 'us',
  roles: ['general'],
  generals: [],
  version: '0.1.0',
};
