import { isIPv6 } from 'node:net';
import type { Connection, PrivateKey, Stream } from '@libp2p/interface';
import { ThrottledLog } from '#lib/throttled-log.ts';
import { abortable } from '#lib/timeout.ts';
import { asMeshError, errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { type BorderReply, type BorderRequest, ENDED_REPLY, FAREWELL } from '#protocols/orgs/border.ts';
import type { Credential, SignedRevocations } from '#protocols/orgs/credential.ts';
import { CREDENTIAL_REJECTIONS } from '#protocols/orgs/credential.ts';
import { decodeHello, encodeHello } from '#protocols/wire/border-frames.ts';
import type { Link } from '#roles/ports/mesh/links.ts';
import type { Border, ConnectionProblem, PartnerState } from '#roles/ports/orgs/border.ts';
import type { CredentialHolder, Credentials } from '#roles/ports/orgs/credentials.ts';
import type { KnownOrg, OrgPolicy } from '#roles/ports/orgs/org-policy.ts';
import type { Meter, Runtime } from '#roles/ports/runtime.ts';
import type { HostPort } from '../addresses.ts';
import { createNetworks, DEFAULT_NETWORKS } from '../networks.ts';
import { BorderDialer } from './dialer.ts';
import { startHandshake } from './handshake.ts';
import { BorderHost, type BorderHostParts, extractHost } from './host.ts';
import { LIMITS, MEMBER_LIMITS, UNAUTHENTICATED_LIMITS } from './limits.ts';
import { Obstacles } from './obstacles.ts';
import { OrgConnection } from './org-connection.ts';
import { type BorderRequestHandler, OrgLimiter } from './org-limiter.ts';

export interface BorderOptions {
  /** Address on which this node accepts other orgs. Port 0 picks a free one. */
  readonly listen: HostPort;
  /** Addresses to show to people instead of the one on which this node listens. */
  readonly announce?: readonly HostPort[];
  /** CIDR blocks from which other orgs may connect. Default: the same as for peers of this org. */
  readonly networks?: readonly string[];
  /**
   * Connections that one address may open per second. Default 10, enough for the nodes of an org behind one address. A
   * handshake costs about a millisecond of CPU time.
   */
  readonly inboundPerSecond?: number;
}

export interface BorderParts {
  readonly privateKey: PrivateKey;
  readonly credentials: Pick<Credentials, 'own' | 'check' | 'problemOf' | 'revocations' | 'learn' | 'onChange'>;
  readonly policy: Pick<OrgPolicy, 'orgs' | 'onChange'>;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** Called when a partner reports that it has ended the partnership. */
  readonly left?: (org: string) => void;
}

/** The border of this node. It is closed while the policy names no org or this node has no credential. */
export interface BorderNode extends Border {
  /** Opens the border if it is needed. @throws MeshError `port-in-use`, `address-unusable`. */
  start(): Promise<void>;
  /** Closes all connections. Takes about 3 s at most. */
  stop(): Promise<void>;
  /** HOST:PORT at which other orgs reach this node; empty while the border is closed. */
  addresses(): readonly string[];
  /** Number of open connections with each org that the policy names. */
  connections(): ReadonlyMap<string, number>;
  partners(): readonly PartnerState[];
  /** Call when the tasks of removed partners are cancelled. Sends those partners the last message, and disconnects them. */
  releaseRemoved(): void;
}

export function createBorder(
  { listen, announce = [], networks = DEFAULT_NETWORKS, inboundPerSecond = 10 }: BorderOptions,
  { privateKey, ...parts }: BorderParts,
): BorderNode {
  const hostParts = { privateKey, runtime: parts.runtime, networks: createNetworks(networks) };
  const openHost: OrgBorderParts['openHost'] = (hooks) =>
    BorderHost.open({ listen, inboundPerSecond }, { ...hostParts, ...hooks });
  return new OrgBorder({ announce }, { ...parts, openHost });
}

export interface OrgBorderParts extends Omit<BorderParts, 'privateKey'> {
  /** Opens the port for other orgs. */
  readonly openHost: (hooks: Pick<BorderHostParts, 'called' | 'refused'>) => Promise<OpenHost>;
}

/** What this node has sent to another org on one connection. */
interface HandshakeState {
  readonly credential: Credential;
  /** Whether this node opened the connection. */
  readonly isOutbound: boolean;
  /** Revocation lists already sent. */
  readonly sentRevocations: Set<string>;
}

type OpenHost = Pick<BorderHost, 'addresses' | 'call' | 'forgetPeers' | 'close'>;

/** Manages the connections with other orgs, independently of the transport. */
export class OrgBorder implements BorderNode {
  readonly #options: Required<Pick<BorderOptions, 'announce'>>;
  readonly #parts: OrgBorderParts;
  readonly #throttledLog: ThrottledLog;
  readonly #dialer: BorderDialer;
  readonly #obstacles: Obstacles;
  /** When each org was last connected, or first named by the policy. */
  #seenAt = new Map<string, number>();
  /** Why the port could not be opened. */
  #listenProblem: string | undefined;
  readonly #limiters = new Map<string, OrgLimiter>();
  readonly #open = new Set<OrgConnection>();
  readonly #handshakes = new WeakMap<OrgConnection, HandshakeState>();
  /** When each connection with a removed partner is closed, in monotonic milliseconds. */
  readonly #closesAt = new Map<OrgConnection, number>();
  /** Partners that have ended the partnership, until they connect again. */
  readonly #left = new Set<string>();
  #handler: BorderRequestHandler = async () => ({ type: 'busy', retryAfterMs: 60_000 });
  #host: OpenHost | undefined;
  #running = false;
  /** Incremented on every policy change. */
  #policyVersion = 0;
  #cancelCheck: (() => void) | undefined;
  /** Serializes opening and closing. */
  #transition: Promise<unknown> = Promise.resolve();

  constructor(options: Required<Pick<BorderOptions, 'announce'>>, parts: OrgBorderParts) {
    const { runtime, policy, credentials } = parts;
    this.#options = options;
    this.#parts = parts;
    this.#throttledLog = new ThrottledLog(runtime);
    this.#obstacles = new Obstacles(runtime);
    this.#dialer = new BorderDialer({ runtime, connect: (org, address) => this.#dial(org, address) });
    policy.onChange(() => {
      this.#policyVersion++;
      this.#dropUnsent();
      this.#dialer.retrySoon();
      this.#check();
    });
    credentials.onChange(() => this.#check());
  }

  serve(handler: BorderRequestHandler): void {
    if (this.#running) throw new MeshError('internal', { problem: 'the border has started' });
    this.#handler = handler;
  }

  async ask(org: string, request: BorderRequest, signal: AbortSignal): Promise<BorderReply> {
    const knownOrg = this.#parts.policy.orgs().find(({ name }) => name === org);
    if (knownOrg === undefined) {
      const connection = request.type === 'cancel' ? this.#findLeastLoaded(org) : undefined;
      if (connection === undefined) throw new MeshError('org-unknown', { org });
      return connection.ask(request, signal);
    }
    const count = (outcome: string) =>
      this.#parts.meter.count('mindmesh_border_requests_total', { org, direction: 'out', outcome });
    const policyVersion = this.#policyVersion;
    try {
      const connection = this.#findLeastLoaded(org) ?? (await this.#reach(knownOrg, signal));
      // The request may contain data that the policy no longer shares.
      if (policyVersion !== this.#policyVersion)
        throw new MeshError(
          'org-unreachable',
          { org, problem: POLICY_CHANGED },
          { fix: 'No action is needed: the request is retried under the new policy.' },
        );
      const reply = await connection.ask(request, signal);
      count(reply.type);
      return reply;
    } catch (error) {
      count(signal.aborted ? 'aborted' : hasCode(error, 'org-unreachable') ? 'unreachable' : 'error');
      // The partner is still dialled first, because it may have resumed the partnership.
      if (this.#left.has(org) && hasCode(error, 'org-unreachable')) return ENDED_REPLY;
      throw error;
    }
  }

  async start(): Promise<void> {
    this.#running = true;
    await this.#reconcile();
  }

  async stop(): Promise<void> {
    this.#running = false;
    await this.#reconcile();
  }

  addresses(): readonly string[] {
    if (this.#host === undefined) return [];
    const { announce } = this.#options;
    const endpoints = announce.length > 0 ? announce : this.#host.addresses();
    return endpoints.map(({ host, port }) => `${isIPv6(host) ? `[${host}]` : host}:${port}`);
  }

  connections(): ReadonlyMap<string, number> {
    return new Map(this.#parts.policy.orgs().map(({ name }) => [name, this.#listConnections(name).length]));
  }

  partners(): readonly PartnerState[] {
    const now = this.#parts.runtime.monotonic();
    return this.#parts.policy.orgs().map((org) => ({
      name: org.name,
      connections: this.#listConnections(org.name).length,
      absentMs: now - (this.#seenAt.get(org.name) ?? now),
      hasAddresses: org.addresses.length > 0,
      obstacles: this.#listObstacles(org),
    }));
  }

  releaseRemoved(): void {
    const latest = this.#parts.runtime.monotonic() + LIMITS.farewellMs;
    for (const [connection, at] of this.#closesAt) {
      this.#closesAt.set(connection, Math.min(at, latest));
      void this.#sendFarewell(connection);
    }
    this.#check();
  }

  /** A partner that does not confirm is disconnected when its time is up. */
  async #sendFarewell(connection: OrgConnection): Promise<void> {
    const reply = await connection.ask(FAREWELL, new AbortController().signal).catch(() => undefined);
    if (reply?.type !== 'refused' || !reply.ended) return;
    const { org, peer } = connection.holder;
    this.#parts.runtime.log.info({ org, peer }, 'the removed partner confirmed the end of the partnership');
    connection.close('the partnership has ended');
    this.#check();
  }

  async #answer(from: CredentialHolder, request: BorderRequest, signal: AbortSignal): Promise<BorderReply> {
    if (request.type !== 'cancel' || !request.ended) return this.#handler(from, request, signal);
    if (this.#isKnown(from.org) && !this.#left.has(from.org)) {
      this.#left.add(from.org);
      this.#parts.left?.(from.org);
    }
    return ENDED_REPLY;
  }

  #listObstacles(org: KnownOrg): ConnectionProblem[] {
    if (this.#left.has(org.name)) return [{ cause: 'ended', detail: '' }];
    if (this.#parts.credentials.own() === undefined) return [{ cause: 'no-credential', detail: '' }];
    if (this.#host === undefined && this.#listenProblem !== undefined)
      return [{ cause: 'closed', detail: this.#listenProblem }];
    return [...this.#obstacles.list(org.name), ...this.#dialer.obstacles(org)];
  }

  #listConnections(org: string): readonly OrgConnection[] {
    return [...this.#open].filter(({ holder }) => holder.org === org);
  }

  #findLeastLoaded(org: string): OrgConnection | undefined {
    return this.#listConnections(org).toSorted((a, b) => a.load - b.load)[0];
  }

  async #reach(org: KnownOrg, signal: AbortSignal): Promise<OrgConnection> {
    const unreachable = (problem: string, fix?: string) =>
      new MeshError('org-unreachable', { org: org.name, problem }, { fix });
    if (this.#host === undefined) {
      const fix = 'Run `mindmesh org nodes` to see how this node gets a credential.';
      throw unreachable('this node has no credential, so its port for partner orgs is closed', fix);
    }
    await abortable(this.#dialer.reach(org), signal);
    const connection = this.#findLeastLoaded(org.name);
    if (connection === undefined) throw unreachable('it closed the connection');
    return connection;
  }

  /** Unsent requests may contain data that the policy no longer shares. Their senders decide again. */
  #dropUnsent(): void {
    for (const connection of this.#open) if (connection.hasUnsentRequests) connection.close(POLICY_CHANGED);
  }

  /** Closes connections that are no longer valid, then opens or closes the border. */
  #check(): void {
    if (!this.#running) return;
    this.#reconcile().catch((error: unknown) => {
      const { code, message } = asMeshError(error);
      this.#listenProblem = message;
      this.#throttledLog.warn(
        'border',
        { code, problem: message },
        'the port for partner orgs (border.port) is closed; will retry',
      );
    });
  }

  #reconcile(): Promise<void> {
    this.#cancelCheck?.();
    const { policy, runtime } = this.#parts;
    this.#seenAt = new Map(policy.orgs().map(({ name }) => [name, this.#seenAt.get(name) ?? runtime.monotonic()]));
    for (const org of this.#left) if (!this.#isKnown(org)) this.#left.delete(org);
    this.#closeInvalid();
    const delayMs = Math.min(LIMITS.checkMs, ...[...this.#closesAt.values()].map((at) => at - runtime.monotonic()));
    if (this.#running) this.#cancelCheck = runtime.after(delayMs, () => this.#check());
    this.#sendRevocations();
    const done = this.#transition.then(() => this.#openOrClose());
    this.#transition = done.catch(() => undefined);
    return done;
  }

  #closeInvalid(): void {
    const { credentials, runtime } = this.#parts;
    for (const connection of this.#open) {
      const { holder } = connection;
      const closesAt = this.#closesAt.get(connection) ?? runtime.monotonic() + LIMITS.removalMs;
      const isKnown = this.#isKnown(holder.org);
      if (!isKnown && closesAt > runtime.monotonic()) {
        this.#closesAt.set(connection, closesAt);
        continue;
      }
      this.#closesAt.delete(connection);
      const problem = isKnown ? credentials.problemOf(holder) : 'the policy no longer lists its org';
      if (problem === undefined) continue;
      runtime.log.info({ org: holder.org, peer: holder.peer, problem }, 'connection with another org ended');
      connection.close(problem);
    }
  }

  async #openOrClose(): Promise<void> {
    const { credentials, policy, runtime } = this.#parts;
    const orgs = policy.orgs();
    if (!this.#running || orgs.length + this.#closesAt.size === 0 || credentials.own() === undefined) {
      const host = this.#host;
      this.#host = undefined;
      for (const connection of this.#open) connection.close('the port for partner orgs is closing');
      await host?.close();
      return;
    }
    if (this.#host === undefined) {
      this.#host = await this.#listen();
      runtime.log.info({ addresses: this.addresses() }, 'the port for partner orgs is open');
    }
    await this.#host.forgetPeers();
    this.#closeOutdated();
    this.#dialer.keep(orgs);
  }

  /**
   * Closes connections that this node opened with an older credential, so that it redials. Waits until no reply is
   * pending: the older credential is still valid for hours.
   */
  #closeOutdated(): void {
    const own = this.#parts.credentials.own();
    for (const connection of this.#open) {
      const handshake = this.#handshakes.get(connection);
      const isRenewed = handshake?.isOutbound && handshake.credential.node !== own?.node;
      if (isRenewed && connection.isIdle) connection.close('this node has a newer credential');
    }
  }

  /** Sends other orgs the revocation lists that they have not received yet. */
  #sendRevocations(): void {
    const revocations = this.#parts.credentials.revocations();
    for (const connection of this.#open) {
      if (!this.#isKnown(connection.holder.org)) continue;
      const sentRevocations = this.#handshakes.get(connection)?.sentRevocations;
      for (const signed of revocations) {
        if (sentRevocations === undefined || sentRevocations.has(signed.list)) continue;
        sentRevocations.add(signed.list);
        connection.sendRevocations(signed);
      }
    }
  }

  #listen(): Promise<OpenHost> {
    return this.#parts.openHost({
      called: (connection, stream, admitted) => this.#onInbound(connection, stream, admitted),
      refused: (address, reason) => {
        if (reason === 'outside') this.#obstacles.record({ cause: 'outside', detail: address });
        this.#refuse(address, reason, { address });
      },
    });
  }

  /** A caller learns nothing, not even the name of this org, before its credential is accepted. */
  #onInbound(connection: Connection, stream: Stream, admitted: () => void): void {
    const { credentials, runtime } = this.#parts;
    const handshake = startHandshake(
      { first: UNAUTHENTICATED_LIMITS },
      {
        ...this.#buildHandshakeParts(connection, stream),
        verify: (hello, peer) => this.#verifyHello(hello, peer),
        admit: (holder, link) => {
          const own = credentials.own();
          if (own === undefined) throw borderRefusedError(holder.peer, 'this node has no credential');
          const orgConnection = this.#admit(holder, link);
          admitted();
          link.send(encodeHello(own)).catch((error: unknown) => link.close(asMeshError(error).message));
          this.#recordHandshake(orgConnection, { credential: own, isOutbound: false });
          return orgConnection;
        },
      },
    );
    handshake.admitted.catch((error: unknown) => {
      runtime.log.debug({ problem: asMeshError(error).message }, 'rejected an inbound border connection');
    });
  }

  async #dial(org: string, address: HostPort): Promise<OrgConnection> {
    const timeout = new AbortController();
    const onTimeout = () => timeout.abort(new DOMException('the connection timed out', 'TimeoutError'));
    const cancel = this.#parts.runtime.after(LIMITS.callMs, onTimeout);
    try {
      return await this.#connect(org, address, timeout.signal);
    } finally {
      cancel();
    }
  }

  async #connect(org: string, address: HostPort, signal: AbortSignal): Promise<OrgConnection> {
    const own = this.#parts.credentials.own();
    const host = this.#host;
    if (own === undefined || host === undefined) {
      throw new MeshError(
        'org-unreachable',
        { org, problem: 'the port for partner orgs is closed on this node' },
        { fix: 'Run `mindmesh status` on this node to see why.' },
      );
    }
    const { connection, stream } = await host.call(address, signal);
    const { link, admitted } = startHandshake(
      { first: MEMBER_LIMITS },
      {
        ...this.#buildHandshakeParts(connection, stream),
        verify: async (hello, peer) => {
          const holder = await this.#verifyHello(hello, peer);
          if (holder.org !== org) throw borderRefusedError(peer, `it belongs to the org ${holder.org}, not to ${org}`);
          return holder;
        },
        admit: (holder, peerLink) => this.#admit(holder, peerLink),
      },
    );
    try {
      // Both can fail at the same moment.
      const [orgConnection] = await abortable(Promise.all([admitted, link.send(encodeHello(own))]), signal);
      this.#recordHandshake(orgConnection, { credential: own, isOutbound: true });
      return orgConnection;
    } catch (error) {
      link.close(asMeshError(error).message);
      throw error;
    }
  }

  #recordHandshake(connection: OrgConnection, handshake: Omit<HandshakeState, 'sentRevocations'>): void {
    this.#handshakes.set(connection, { ...handshake, sentRevocations: new Set() });
    this.#sendRevocations();
  }

  #buildHandshakeParts(connection: Connection, stream: Stream) {
    const address = extractHost(connection.remoteAddr);
    const peer = connection.remotePeer.toString();
    return {
      connection,
      stream,
      log: this.#parts.runtime.log,
      // Keys are free to generate, so unauthenticated callers are identified by their address.
      failed: ({ code, message }: MeshError, holder: CredentialHolder | undefined) =>
        this.#refuse(holder?.peer ?? address, code, { address, peer, org: holder?.org, problem: message }),
    };
  }

  /** @throws MeshError */
  async #verifyHello(hello: Uint8Array, peer: PeerId): Promise<CredentialHolder> {
    const credential = decodeHello(hello, peer);
    const holder = await this.#parts.credentials.check(credential, peer, 'orchestrator').catch((error: unknown) => {
      if (hasCode(error, 'credential-refused') && this.#isKnown(String(error.facts.claimedOrg))) {
        const { problem, reason, network, claimedOrg } = error.facts;
        const obstacle: ConnectionProblem = {
          cause: 'credential',
          detail: String(problem),
          reason: CREDENTIAL_REJECTIONS.find((each) => each === reason),
          network: network?.toString(),
        };
        this.#obstacles.record(obstacle, String(claimedOrg));
      }
      throw error;
    });
    if (!this.#isKnown(holder.org)) throw new MeshError('org-unknown', { org: holder.org });
    return holder;
  }

  /** @throws MeshError `border-refused` */
  #admit(holder: CredentialHolder, link: Link): OrgConnection {
    const { runtime, policy, credentials } = this.#parts;
    const fairShare = Math.floor(LIMITS.connections / policy.orgs().length);
    const maxConnections = Math.max(1, Math.min(LIMITS.connectionsOfOrg, fairShare));
    if (this.#listConnections(holder.org).length >= maxConnections)
      throw borderRefusedError(holder.peer, `its org has reached the limit of ${maxConnections} connections`);
    const share = this.#limiters.getOrInsertComputed(
      holder.org,
      () => new OrgLimiter((...request) => this.#answer(...request), this.#parts),
    );
    const admittedAt = runtime.monotonic();
    this.#obstacles.forget(holder.org);
    this.#left.delete(holder.org);
    const ended = () => {
      this.#open.delete(connection);
      this.#closesAt.delete(connection);
      // A caller receives the credential of this node last, and disconnects at once if it rejects it.
      const isRefused =
        this.#handshakes.get(connection)?.isOutbound === false && runtime.monotonic() - admittedAt < EARLY_CLOSE_MS;
      if (isRefused)
        this.#obstacles.record({ cause: 'refused', detail: 'it connected and disconnected immediately' }, holder.org);
      else this.#seenAt.set(holder.org, runtime.monotonic());
    };
    const learn = async (signed: SignedRevocations) => {
      const problem = await credentials.learn(signed, holder.org).catch(errorMessage);
      if (problem !== undefined)
        runtime.log.warn(
          { org: holder.org, problem },
          'rejected a revocation list; the previous list of that org still applies. Notify its operators, and compare its keys in orgs.yaml',
        );
    };
    const connection: OrgConnection = new OrgConnection(holder, { link, share, runtime, learn, ended });
    this.#open.add(connection);
    return connection;
  }

  #isKnown(org: string): boolean {
    return this.#parts.policy.orgs().some(({ name }) => name === org);
  }

  #refuse(remote: string, reason: string, facts: object): void {
    this.#parts.meter.count('mindmesh_border_refused_total', { reason });
    this.#throttledLog.warn(
      remote,
      { reason, ...facts },
      'rejected a connection with another org; if it is a partner, `mindmesh doctor` shows the fix',
    );
  }
}

const EARLY_CLOSE_MS = 2_000;

const POLICY_CHANGED = 'the policy changed before the request was sent';

function borderRefusedError(peer: PeerId, problem: string): MeshError {
  return new MeshError('border-refused', { peer, problem });
}
