import type { Connection, Libp2p, Stream } from '@libp2p/interface';
import { NODE_REVOKED } from '#protocols/api/operator.ts';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { type PeerId, parsePeerId } from '#protocols/ids.ts';
import type { SignedRevocations } from '#protocols/orgs/credential.ts';
import {
  decodeMemberFrame,
  encodeMemberFrame,
  MEMBER_FRAME_BYTES,
  MEMBER_PROTOCOL,
  type MemberFrame,
} from '#protocols/wire/member-frames.ts';
import type { CredentialHolder } from '#roles/ports/orgs/credentials.ts';
import type { MemberCheck } from '#roles/ports/orgs/member-check.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Connections } from './connections.ts';
import { StreamLink } from './link.ts';

export interface MembersParts {
  /** Undefined if credentials are not required. */
  readonly check: MemberCheck | undefined;
  readonly connections: Pick<Connections, 'onEvent' | 'peers' | 'preferred' | 'isAdmitted' | 'hangUp'>;
  readonly runtime: Pick<Runtime, 'after' | 'monotonic' | 'log'>;
  /** Called when a peer has presented a valid credential. */
  readonly proven: (peer: PeerId) => void;
  /** Called when a peer is refused. */
  readonly refused: (peer: PeerId, problem: string) => void;
}

/** Credentials are checked again this often: a revocation must end connections within a minute. */
const CHECK_INTERVAL_MS = 5_000;
const REQUEST_TIMEOUT_MS = 5_000;
/** A busy peer may miss a request. */
const MAX_MISSED_REQUESTS = 6;
const FRAME_LIMITS = { frameBytes: MEMBER_FRAME_BYTES, bufferedBytes: 4 * MEMBER_FRAME_BYTES };
/** The same refusal by several peers is logged once in this time. Refused nodes redial much sooner. */
const LOG_THROTTLE_MS = 60_000;
const NO_CREDENTIAL = 'the node presented no credential';
const REVOKED_FIX =
  'Run `mindmesh org nodes` on an issuer. If it lists this node as revoked, stop the node: a new credential will not help.';

/**
 * Disconnects revoked nodes. Requests a credential from each node that needs one, and disconnects those without a valid
 * one.
 */
export class Members {
  readonly #parts: MembersParts;
  readonly #holders = new Map<PeerId, CredentialHolder>();
  readonly #verifying = new Set<PeerId>();
  readonly #missed = new Map<PeerId, number>();
  #loggedAt = Number.NEGATIVE_INFINITY;
  #refusal: { readonly at: number; readonly error: MeshError; readonly shown?: string } | undefined;
  #cancel = () => {};

  constructor(parts: MembersParts) {
    this.#parts = parts;
    parts.connections.onEvent(({ kind, peer }) => {
      if (kind === 'opened') this.#checkPeer(peer);
      if (kind === 'lost') for (const map of [this.#holders, this.#missed]) map.delete(peer);
    });
  }

  /** Must be called before the node listens. */
  async start(libp2p: Libp2p): Promise<void> {
    const { check } = this.#parts;
    if (check === undefined) return;
    await libp2p.handle(MEMBER_PROTOCOL, (stream, { remotePeer }) =>
      this.#serveCredential(stream, parsePeerId(String(remotePeer))),
    );
    check.onChange(() => this.#checkAll());
    this.#checkAll();
  }

  stop(): void {
    this.#cancel();
  }

  /** Nodes that were already connected when credentials became required get a few seconds to present theirs. */
  isProven(peer: PeerId): boolean {
    const { check, connections } = this.#parts;
    if (check?.revocationOf(peer) !== undefined) return false;
    return check?.isRequiredOf(peer) !== true || this.#holders.has(peer) || connections.isAdmitted(peer);
  }

  /** Returns why another node rejects this one, or undefined if none has recently rejected its current credential. */
  refusal(): MeshError | undefined {
    const { at = Number.NEGATIVE_INFINITY, error, shown } = this.#refusal ?? {};
    const { runtime, check } = this.#parts;
    return runtime.monotonic() - at < LOG_THROTTLE_MS && shown === check?.own()?.node ? error : undefined;
  }

  #checkAll(): void {
    this.#cancel();
    for (const peer of this.#parts.connections.peers()) this.#checkPeer(peer);
    this.#cancel = this.#parts.runtime.after(CHECK_INTERVAL_MS, () => this.#checkAll(), 'poll');
  }

  #checkPeer(peer: PeerId): void {
    const { check, connections } = this.#parts;
    const revocation = check?.revocationOf(peer);
    if (revocation !== undefined) return void this.#expel(peer, revocation);
    if (check?.isRequiredOf(peer) !== true || this.#verifying.has(peer)) return;
    const holder = this.#holders.get(peer);
    if (holder !== undefined && check.problemOf(holder) === undefined) return;
    const connection = connections.preferred(peer);
    if (connection === undefined) return;
    this.#verifying.add(peer);
    void this.#requestCredential(peer, connection, check).finally(() => this.#verifying.delete(peer));
  }

  /** Rejects a revoked node at once, and sends it the reason so that it stops working. Never throws. */
  async #expel(peer: PeerId, revocation: SignedRevocations): Promise<void> {
    const { connections, runtime, refused } = this.#parts;
    const connection = connections.preferred(peer);
    this.#holders.delete(peer);
    refused(peer, NODE_REVOKED);
    if (connection === undefined) return;
    const refusal = { type: 'refused', problem: NODE_REVOKED } as const;
    const fullFrame = encodeMemberFrame({ ...refusal, revocation });
    try {
      const link = await this.#open(peer, connection);
      link.attach({ frame: () => {}, closed: () => {} });
      await link.send(fullFrame.length <= MEMBER_FRAME_BYTES ? fullFrame : encodeMemberFrame(refusal));
    } catch (error) {
      runtime.log.debug({ peer, problem: errorMessage(error) }, 'cannot send the revocation');
    }
  }

  async #open(peer: PeerId, connection: Connection): Promise<StreamLink> {
    const stream = await connection.newStream(MEMBER_PROTOCOL, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    return new StreamLink({ peer, limits: FRAME_LIMITS }, { stream, log: this.#parts.runtime.log });
  }

  /** Never rejects. */
  async #requestCredential(peer: PeerId, connection: Connection, check: MemberCheck): Promise<void> {
    let link: StreamLink | undefined;
    try {
      link = await this.#open(peer, connection);
      const reply = await this.#readFirstFrame(link);
      this.#holders.set(peer, await check.check(reply.type === 'shown' ? reply.credential : undefined, peer));
      this.#missed.delete(peer);
      this.#parts.proven(peer);
    } catch (error) {
      await this.#handleFailure(error, peer, link);
    } finally {
      link?.close('answered');
    }
  }

  /** @throws MeshError `request-timeout`, `peer-unreachable`, `frame-malformed` */
  #readFirstFrame(link: StreamLink): Promise<MemberFrame> {
    const { peer } = link;
    return new Promise((resolve, reject) => {
      const onTimeout = () => reject(new MeshError('request-timeout', { peer, ms: REQUEST_TIMEOUT_MS }));
      const cancel = this.#parts.runtime.after(REQUEST_TIMEOUT_MS, onTimeout);
      link.attach({
        frame: (bytes) => {
          cancel();
          resolve(decodeMemberFrame(bytes, peer));
        },
        closed: () => {
          cancel();
          reject(new MeshError('peer-unreachable', { peer, problem: 'the peer closed the stream' }));
        },
      });
    });
  }

  async #handleFailure(error: unknown, peer: PeerId, link: StreamLink | undefined): Promise<void> {
    const isRefused = hasCode(error, 'credential-refused');
    // A node that checks no credentials does not serve the protocol.
    const isUnsupported = error instanceof Error && error.name === 'UnsupportedProtocolError';
    const missed = (this.#missed.get(peer) ?? 0) + 1;
    this.#missed.set(peer, missed);
    if (!isRefused && !isUnsupported && missed < MAX_MISSED_REQUESTS) return;
    const problem = isRefused ? String(error.facts.problem) : NO_CREDENTIAL;
    await link?.send(encodeMemberFrame({ type: 'refused', problem: problem.slice(0, 1_024) })).catch(() => {});
    this.#holders.delete(peer);
    this.#parts.refused(peer, problem);
  }

  #serveCredential(stream: Stream, peer: PeerId): void {
    const { check, runtime } = this.#parts;
    const link = new StreamLink({ peer, limits: FRAME_LIMITS }, { stream, log: runtime.log });
    const own = check?.own();
    link.attach({
      frame: (bytes) => this.#handleRefusal(decodeMemberFrame(bytes, peer), peer, own?.node),
      closed: () => {},
    });
    link.send(encodeMemberFrame({ type: 'shown', credential: own })).catch((error: unknown) => {
      runtime.log.debug({ peer, problem: errorMessage(error) }, 'cannot send the credential');
    });
  }

  /** Handles another node's refusal of this one. */
  #handleRefusal(frame: MemberFrame, sender: PeerId, shown: string | undefined): void {
    const { check, runtime } = this.#parts;
    if (frame.type !== 'refused' || check?.revocationOf(sender) !== undefined) return;
    if (frame.revocation !== undefined) {
      const warn = (error: unknown) =>
        runtime.log.warn(
          { problem: errorMessage(error) },
          'cannot store the revocation; check with `mindmesh org nodes` on an issuer whether this node is revoked',
        );
      check?.learn(frame.revocation).catch(warn);
    }
    // A node without its org's keys cannot verify the list, so it only reports the peer's reason.
    // Nodes send and compare this exact text, so it is part of the protocol.
    const fix = frame.problem === NODE_REVOKED ? { fix: REVOKED_FIX } : {};
    const error = new MeshError('member-refused', { peer: sender, problem: frame.problem }, fix);
    const at = runtime.monotonic();
    this.#refusal = { at, error, shown };
    if (at - this.#loggedAt < LOG_THROTTLE_MS) return;
    this.#loggedAt = at;
    runtime.log.error({ peer: sender, problem: error.message, fix: error.fix }, 'a peer rejected this node');
  }
}
