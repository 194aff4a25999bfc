import type { PeerId } from '#protocols/ids.ts';
import { TOPICS } from '#protocols/names.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { validateGossip } from '#protocols/wire/gossip-validation.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { unpackGossip } from './gossip/encoding.ts';

const MAX_STRANGERS = 32;
/** An unknown peer's presence is decoded at most once per interval. Its entry expires after three intervals. */
const REREAD_INTERVAL_MS = 60_000;

/**
 * Collects the cards of unknown peers: nodes that are not in this node's peer list, but whose gossip members forward.
 * They are only displayed, as a hint that the list may be incomplete.
 */
export class UnknownPeers {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #entries = new Map<PeerId, { readonly at: number; readonly card: NodeCard | undefined }>();

  constructor(runtime: Pick<Runtime, 'monotonic'>) {
    this.#runtime = runtime;
  }

  /** Reads a packed presence whose author has been verified. */
  record(author: PeerId, bytes: Uint8Array): void {
    const now = this.#runtime.monotonic();
    const previous = this.#entries.get(author);
    if (previous !== undefined && now - previous.at < REREAD_INTERVAL_MS) return;
    if (previous === undefined && this.#entries.size >= MAX_STRANGERS) return;
    const json = unpackGossip(author, bytes);
    const verdict = json && validateGossip(TOPICS.presence, author, json);
    this.#entries.set(author, { at: now, card: verdict?.verdict === 'accept' ? verdict.message.card : undefined });
  }

  cards(): readonly NodeCard[] {
    const now = this.#runtime.monotonic();
    for (const [peer, { at }] of this.#entries) if (now - at > 3 * REREAD_INTERVAL_MS) this.#entries.delete(peer);
    return [...this.#entries.values()].flatMap(({ card }) => card ?? []);
  }
}
