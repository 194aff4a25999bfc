import type { PeerId } from '../../protocols/ids.ts';
import { TOPICS } from '../../protocols/names.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import { judge } from '../../protocols/wire/verdicts.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import { unpackGossip } from './gossip/encoding.ts';

const MAX_STRANGERS = 32;
/**
 * A stranger's presence is read at most once in this time. After three times as long without one the stranger is
 * forgotten.
 */
const REREAD_MS = 60_000;

/**
 * Collects the cards of nodes whose gossip members forward but which are not in this node's peer list. They are only
 * shown to people, as a hint that the list may be incomplete.
 */
export class Strangers {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #heard = new Map<PeerId, { readonly at: number; readonly card: NodeCard | undefined }>();

  constructor(runtime: Pick<Runtime, 'monotonic'>) {
    this.#runtime = runtime;
  }

  /** Reads a packed presence whose author has been verified. */
  note(author: PeerId, bytes: Uint8Array): void {
    const now = this.#runtime.monotonic();
    const before = this.#heard.get(author);
    if (before !== undefined && now - before.at < REREAD_MS) return;
    if (before === undefined && this.#heard.size >= MAX_STRANGERS) return;
    const json = unpackGossip(author, bytes);
    const verdict = json && judge(TOPICS.presence, author, json);
    this.#heard.set(author, { at: now, card: verdict?.verdict === 'accept' ? verdict.message.card : undefined });
  }

  cards(): readonly NodeCard[] {
    const now = this.#runtime.monotonic();
    for (const [peer, { at }] of this.#heard) if (now - at > 3 * REREAD_MS) this.#heard.delete(peer);
    return [...this.#heard.values()].flatMap(({ card }) => card ?? []);
  }
}
