import { sumBy } from '#lib/sum.ts';
import type { PeerState, PeerView } from '#protocols/api/operator.ts';
import { compareText, type PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';

/** @param now monotonic milliseconds. This node first, then by name. */
export function buildPeerViews(members: readonly Member[], self: PeerId, now: number): PeerView[] {
  const byName = [...members].sort((a, b) => compareText(a.presence.card.name, b.presence.card.name));
  const [own, others] = [byName.filter(({ peer }) => peer === self), byName.filter(({ peer }) => peer !== self)];
  const liveNames = new Set(members.filter(({ live }) => live).map(qualifiedName));
  return [...own, ...others].map((member) => ({
    ...toPeerView(member, self, now),
    state: derivePeerState(member, liveNames.has(qualifiedName(member))),
  }));
}

/** @param isReplaced a live node has its name: a node without its old disk starts with a new key */
function derivePeerState({ presence, live, quiet, dialProblem }: Member, isReplaced: boolean): PeerState {
  // It stays up, but cannot write (L11, L12).
  if (live && presence.draining && !presence.ready) return 'suspect';
  if (presence.draining || (!live && isReplaced)) return 'left';
  if (!live) return 'offline';
  if (quiet || dialProblem !== undefined) return 'suspect';
  return presence.ready ? 'online' : 'joining';
}

function qualifiedName({ presence: { card } }: Member): string {
  return JSON.stringify([card.org, card.cluster, card.name]);
}

function toPeerView({ peer, presence, live, connected, heardAt, driftMs }: Member, self: PeerId, now: number) {
  const { card, load, definitions } = presence;
  const isSelf = peer === self;
  return {
    ...toCardView({ ...card, peer }),
    self: isSelf,
    live,
    connected,
    heardAgoMs: isSelf ? 0 : Math.max(0, Math.round(now - heardAt)),
    driftMs,
    running: sumBy(load, ({ running }) => running),
    queued: sumBy(load, ({ queued }) => queued),
    capacity: sumBy(load, ({ capacity }) => capacity),
    ...(definitions && { definitions }),
  };
}

function toCardView({ peer, name, org, cluster, region, roles, generals, version, commit }: NodeCard) {
  return {
    peer,
    name,
    org,
    cluster,
    region,
    roles: [...roles],
    generals: generals.map((general) => general.name),
    version,
    commit,
  };
}

/** What is shown of a node without a presence. */
const ABSENT_DEFAULTS = { self: false, live: false, connected: false, driftMs: 0, running: 0, queued: 0, capacity: 0 };

/** Returns the view of a node that is known only from the store. */
export function toAbsentView(card: NodeCard, heardAgoMs: number, hasLeft: boolean): PeerView {
  return { ...toCardView(card), ...ABSENT_DEFAULTS, state: hasLeft ? 'left' : 'offline', heardAgoMs };
}

/** The connection to a peer, or why there is none. */
export interface LinkFacts extends Pick<PeerView, 'way' | 'relay'> {
  readonly peer: PeerId;
  readonly address?: string;
  readonly rttMs?: number;
  readonly problem?: string;
}

/** Adds to each peer what is known of its connection, or the reason why there is none. */
export function attachLinks(peers: readonly PeerView[], links: readonly LinkFacts[]): PeerView[] {
  const byPeer = new Map(links.map((link) => [link.peer, link]));
  return peers.map((view) => {
    const { address, rttMs, way, relay, problem } = byPeer.get(view.peer) ?? {};
    return {
      ...view,
      address,
      rttMs,
      way,
      relay,
      problem,
    };
  });
}

/** A peer that is rejected because it named another org. */
interface ForeignFacts {
  readonly peer: PeerId;
  readonly org: string;
  /** Time of its last attempt, in monotonic milliseconds. */
  readonly at: number;
}

/** A rejected node's name is unknown, so this many characters of its peer id are shown instead. */
const SHORT_ID_LENGTH = 8;

/** @param now monotonic milliseconds */
export function buildForeignViews(foreign: readonly ForeignFacts[], now: number): PeerView[] {
  const unknown = { cluster: '', region: '', roles: [], generals: [], version: '' };
  return foreign.map(({ peer, org, at }) => ({
    peer,
    name: peer.slice(-SHORT_ID_LENGTH),
    org,
    ...unknown,
    ...ABSENT_DEFAULTS,
    refused: true,
    heardAgoMs: Math.round(now - at),
  }));
}
