import { setImmediate } from 'node:timers/promises';
import { type GossipSub, type Message, TopicValidatorResult } from '@libp2p/gossipsub';
import type { Stream } from '@libp2p/interface';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { type PeerId, parsePeerId } from '#protocols/ids.ts';
import { LIMITS, PROTOCOLS, TOPICS, type Topic } from '#protocols/names.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { isTooOld } from '#protocols/presence.ts';
import { decodeFrame } from '#protocols/wire/frames.ts';
import { type GossipMessages, type GossipVerdict, validateGossip } from '#protocols/wire/gossip-validation.ts';
import type { Mesh } from '#roles/ports/mesh/links.ts';
import type { Meter, Runtime } from '#roles/ports/runtime.ts';
import type { Admission } from '../admission.ts';
import { DirectReach } from '../direct-reach.ts';
import { GRAYLIST_SCORE, setHeartbeat } from '../libp2p-settings.ts';
import type { PeerOrgs } from '../peer-orgs.ts';
import type { PeerVersions } from '../peer-versions.ts';
import { UnknownPeers } from '../unknown-peers.ts';
import { packGossip, unpackGossip } from './encoding.ts';
import { PresenceLinks } from './presence-links.ts';
import { createPresenceValidator } from './presence-validator.ts';

type Listeners = { readonly [T in Topic]: ((from: PeerId, message: GossipMessages[T]) => void)[] };

type TopicVerdict<T extends Topic> = GossipVerdict<GossipMessages[T]>;
type Validator<T extends Topic> = (json: Uint8Array) => TopicVerdict<T>;

const FOREIGN_VERDICT = { verdict: 'ignore', reason: 'the author belongs to another org' } as const;
const TOO_OLD_VERDICT = { verdict: 'ignore', reason: 'the version of the author is too old' } as const;

export interface GossipParts {
  readonly admission: Admission;
  readonly orgs: PeerOrgs;
  readonly versions: PeerVersions;
  readonly isRevoked: (peer: PeerId) => boolean;
  readonly streams: Pick<Mesh, 'open' | 'serve'>;
  readonly runtime: Runtime;
  readonly meter: Meter;
}

/**
 * Sends and receives hints among all nodes of the org. Messages are not stored, repeated or repaired: the log repairs
 * what is lost.
 */
export class Gossip {
  readonly #self: PeerId;
  readonly #parts: GossipParts;
  readonly #listeners: Listeners = { [TOPICS.heads]: [], [TOPICS.presence]: [] };
  readonly #unknownPeers: UnknownPeers;
  readonly #reach: DirectReach;
  readonly #links: PresenceLinks;
  readonly #floods: () => boolean;
  readonly #sending = new Set<Promise<void>>();
  #service: GossipSub | undefined;

  /** @param options.floods whether this node sends its messages to all of its peers */
  constructor(options: { readonly self: PeerId; readonly floods: () => boolean }, parts: GossipParts) {
    this.#floods = options.floods;
    this.#reach = new DirectReach(options.self, () => parts.runtime.monotonic());
    this.#self = options.self;
    this.#parts = parts;
    this.#unknownPeers = new UnknownPeers(parts.runtime);
    this.#links = new PresenceLinks(parts);
    parts.streams.serve(PROTOCOLS.presence, ({ peer }) => {
      const validate = createPresenceValidator(peer);
      return { frame: (bytes) => this.#handleDirect(peer, bytes, validate), closed: () => {} };
    });
  }

  on<T extends Topic>(topic: T, listener: (from: PeerId, message: GossipMessages[T]) => void): void {
    this.#listeners[topic].push(listener);
  }

  /** Sets the validators. gossipsub requires them before the node starts, and subscriptions afterwards. */
  prepare(service: GossipSub): void {
    for (const topic of Object.values(TOPICS)) {
      service.topicValidators.set(topic, (source, message) => this.#validate(topic, source.toString(), message));
    }
  }

  start(service: GossipSub): void {
    for (const topic of Object.values(TOPICS)) service.subscribe(topic);
    this.#service = service;
  }

  /** Waits until everything published has been sent: a node announces its shutdown right before it stops. */
  async stop(): Promise<void> {
    this.#service = undefined;
    await Promise.all(this.#sending);
    // Streams write at the end of a turn of the event loop.
    await setImmediate();
  }

  /** Cards of nodes whose gossip arrives through members but which are not members for this node. */
  strangers(): readonly NodeCard[] {
    return this.#unknownPeers.cards().filter(({ peer }) => !this.#parts.admission.mayBelong(peer));
  }

  isGossip(stream: Stream): boolean {
    return this.#service?.protocols.includes(stream.protocol) === true;
  }

  /** Whether gossipsub ignores the peer because of its score, which gossipsub's types do not expose. */
  isGraylisted(peer: PeerId): boolean {
    const service = this.#service;
    if (service === undefined || !('getScore' in service) || typeof service.getScore !== 'function') return false;
    const score: unknown = service.getScore(peer);
    return typeof score === 'number' && score < GRAYLIST_SCORE;
  }

  /** Drops messages above `LIMITS.gossipBytes` with a warning: they would break the gossip stream of every receiver. */
  publish<T extends Topic>(topic: T, message: GossipMessages[T]): void {
    const { runtime } = this.#parts;
    const neighbours = topic === TOPICS.presence ? this.#neighbours() : [];
    const reach = topic === TOPICS.presence && this.#floods() ? this.#reach.claim(neighbours) : undefined;
    const json = Buffer.from(JSON.stringify({ ...message, reach }));
    if (json.length > LIMITS.gossipBytes) {
      runtime.log.warn(
        { topic, bytes: json.length, limit: LIMITS.gossipBytes },
        'gossip too large to publish; the message is dropped',
      );
      return;
    }
    const service = this.#service;
    if (service === undefined) return;
    // A shutdown announcement goes by gossip, which `stop` waits for.
    const canSendDirect = reach !== undefined && 'card' in message && !message.draining;
    const isDirect = canSendDirect && this.#reach.isShared(reach, neighbours) && this.#links.send(neighbours, json);
    if (reach !== undefined) setHeartbeat(service, isDirect && neighbours.length > 0 ? 'slow' : 'normal');
    if (!isDirect) void this.#send(service, topic, json);
  }

  /** @throws MeshError `frame-malformed`, `version-unknown`, which close the link. */
  #handleDirect(peer: PeerId, bytes: Uint8Array, validate: Validator<typeof TOPICS.presence>): void {
    const [json = new Uint8Array()] = decodeFrame(bytes, peer).parts;
    const verdict = this.#applyVerdict(
      TOPICS.presence,
      peer,
      peer,
      this.#evaluate(TOPICS.presence, peer, json, validate),
    );
    if (verdict.verdict === 'reject') throw new MeshError('frame-malformed', { peer, problem: verdict.reason });
  }

  async #send(service: GossipSub, topic: Topic, json: Uint8Array): Promise<void> {
    const sent = service.publish(topic, packGossip(this.#self, json)).then(
      () => {},
      (error: unknown) => this.#parts.runtime.log.debug({ topic, problem: errorMessage(error) }, 'gossip lost'),
    );
    this.#sending.add(sent);
    await sent;
    this.#sending.delete(sent);
  }

  #validate(topic: Topic, source: string, message: Message): TopicValidatorResult {
    const author = message.type === 'signed' ? message.from.toString() : '';
    const verdict = this.#applyVerdict(topic, source, author, this.#evaluate(topic, author, message.data));
    if (verdict.verdict === 'reject') return TopicValidatorResult.Reject;
    const hasReachedAll = verdict.verdict === 'accept' && source === author && this.#hasReachedAll(verdict.message);
    // An ignored message is not forwarded, and its sender is not penalised.
    return verdict.verdict === 'ignore' || hasReachedAll ? TopicValidatorResult.Ignore : TopicValidatorResult.Accept;
  }

  /** Delivers an accepted message as soon as it is validated, so that each is decoded only once. */
  #applyVerdict<T extends Topic>(topic: T, source: string, author: string, verdict: TopicVerdict<T>): TopicVerdict<T> {
    const { runtime, meter } = this.#parts;
    meter.count('mindmesh_gossip_messages_total', { topic, verdict: verdict.verdict });
    if (verdict.verdict === 'accept') {
      if ('card' in verdict.message && source === author) this.#reach.recordDirect(author, verdict.message.reach);
      this.#deliver(topic, parsePeerId(author), verdict.message);
    } else {
      const { reason } = verdict;
      runtime.log.debug({ topic, source, author, reason, verdict: verdict.verdict }, 'gossip not accepted');
    }
    return verdict;
  }

  /** Whether this is a presence that has reached every peer of this node straight from its author. */
  #hasReachedAll(message: GossipMessages[Topic]): boolean {
    const claim = 'card' in message ? message.reach : undefined;
    return claim !== undefined && this.#reach.hasReached(claim, this.#neighbours());
  }

  #neighbours(): readonly PeerId[] {
    return this.#service?.getSubscribers(TOPICS.presence).map((peer) => parsePeerId(peer.toString())) ?? [];
  }

  /**
   * Ignores unknown authors instead of rejecting them, because rejection penalises the peer that forwarded the message,
   * and the peer lists of two nodes may differ for a while.
   */
  #evaluate<T extends Topic>(
    topic: T,
    author: string,
    bytes: Uint8Array,
    validate: Validator<T> = (json) => validateGossip(topic, author, json),
  ): TopicVerdict<T> {
    if (author === this.#self) return { verdict: 'ignore', reason: 'own message' };
    const { admission, orgs, versions, isRevoked } = this.#parts;
    if (!admission.mayBelong(author)) {
      if (topic === TOPICS.presence && author !== '') this.#unknownPeers.record(parsePeerId(author), bytes);
      return { verdict: 'ignore', reason: 'the author is not a member' };
    }
    if (isRevoked(author as PeerId)) return { verdict: 'ignore', reason: 'the author is revoked' };
    // From a node of another org, only presences are read, in case it has switched to this org.
    if (topic !== TOPICS.presence && !admission.isMember(author)) return FOREIGN_VERDICT;
    if (topic !== TOPICS.presence && versions.isRefused(author as PeerId)) return TOO_OLD_VERDICT;
    const json = unpackGossip(parsePeerId(author), bytes);
    if (json === undefined) return { verdict: 'reject', reason: 'the message cannot be unpacked' };
    const verdict = validate(json);
    if (verdict.verdict !== 'accept' || !('card' in verdict.message)) return verdict;
    const { card } = verdict.message;
    if (orgs.isOwn(card.org)) versions.record(card);
    orgs.record(card.peer, card.org);
    if (!orgs.isOwn(card.org)) return FOREIGN_VERDICT;
    return isTooOld(card) ? TOO_OLD_VERDICT : verdict;
  }

  #deliver<T extends Topic>(topic: T, from: PeerId, message: GossipMessages[T]): void {
    for (const listener of this.#listeners[topic]) {
      try {
        listener(from, message);
      } catch (error) {
        // gossipsub would swallow the error and count the message as ignored.
        this.#parts.runtime.log.error({ topic, from, error }, 'gossip listener failed; please report this bug');
      }
    }
  }
}
