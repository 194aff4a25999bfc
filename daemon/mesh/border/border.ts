import { isIPv6 } from 'node:net';
import type { Connection, PrivateKey, Stream } from '@libp2p/interface';
import type { BorderReply, BorderRequest } from '../../../protocols/border.ts';
import type { Credential, SignedRevocations } from '../../../protocols/credential.ts';
import { asMeshError, hasCode, MeshError, messageOf } from '../../../protocols/errors.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import { decodeHello, encodeHello } from '../../../protocols/wire/border-frames.ts';
import type { Border, Obstacle, PartnerState } from '../../../roles/ports/border.ts';
import type { Credentials, Holder } from '../../../roles/ports/credentials.ts';
import type { Link } from '../../../roles/ports/links.ts';
import type { KnownOrg, OrgPolicy } from '../../../roles/ports/org-policy.ts';
import type { Meter, Runtime } from '../../../roles/ports/runtime.ts';
import type { HostPort } from '../addresses.ts';
import { createNetworks, DEFAULT_NETWORKS } from '../networks.ts';
import { Caller } from './caller.ts';
import { BorderHost, type BorderHostParts, hostOf } from './host.ts';
import { LIMITS, MEMBER_LIMITS, STRANGER_LIMITS } from './limits.ts';
import { meet } from './meet.ts';
import { Obstacles } from './obstacles.ts';
import { OrgConnection } from './org-connection.ts';
import { type Answer, OrgShare } from './org-share.ts';
import { QuietLog } from './quiet-log.ts';

export interface BorderOptions {
  /** Address on which this node accepts other orgs. Port 0 picks a free one. */
  readonly listen: HostPort;
  /** Addresses to show to people instead of the one on which this node listens. */
  readonly announce?: readonly HostPort[];
  /** CIDR blocks from which other orgs may call. Default: the same as for peers of the own org. */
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
}

/** The border of this node. It is closed while the policy names no org or this node has no credential. */
export interface BorderNode extends Border {
  /** Opens the border if there is a reason to. @throws MeshError `port-in-use`, `address-unusable`. */
  start(): Promise<void>;
  /** Closes all connections. Takes about 3 s at most. */
  stop(): Promise<void>;
  /** HOST:PORT at which other orgs reach this node; empty while the border is closed. */
  addresses(): readonly string[];
  /** Number of open connections with each org that the policy names. */
  connections(): ReadonlyMap<string, number>;
  partners(): readonly PartnerState[];
}

export function createBorder(
  { listen, announce = [], networks = DEFAULT_NETWORKS, inboundPerSecond = 10 }: BorderOptions,
  { privateKey, ...parts }: BorderParts,
): BorderNode {
  const own = { privateKey, runtime: parts.runtime, networks: createNetworks(networks) };
  const openHost: OrgBorderParts['openHost'] = (hooks) =>
    BorderHost.open({ listen, inboundPerSecond }, { ...own, ...hooks });
  return new OrgBorder({ announce }, { ...parts, openHost });
}

export interface OrgBorderParts extends Omit<BorderParts, 'privateKey'> {
  /** Opens the port for other orgs. */
  readonly openHost: (hooks: Pick<BorderHostParts, 'called' | 'refused'>) => Promise<OpenHost>;
}

/** What this node has told another org on one connection. */
interface Shown {
  readonly credential: Credential;
  /** Whether this node opened the connection. */
  readonly hasCalled: boolean;
  /** Lists of revocations. */
  readonly told: Set<string>;
}

type OpenHost = Pick<BorderHost, 'addresses' | 'call' | 'forgetPeers' | 'close'>;

/** Decides who may stay connected, over any host. */
export class OrgBorder implements BorderNode {
  readonly #options: Required<Pick<BorderOptions, 'announce'>>;
  readonly #parts: OrgBorderParts;
  readonly #quiet: QuietLog;
  readonly #caller: Caller;
  readonly #obstacles: Obstacles;
  /** When each org was last connected, or first named by the policy. */
  #seenAt = new Map<string, number>();
  /** Why the port could not be opened. */
  #closedBy: string | undefined;
  readonly #shares = new Map<string, OrgShare>();
  readonly #open = new Set<OrgConnection>();
  readonly #shown = new WeakMap<OrgConnection, Shown>();
  #answer: Answer = async () => ({ type: 'busy', retryAfterMs: 60_000 });
  #host: OpenHost | undefined;
  #running = false;
  /** How often the policy has changed. */
  #policies = 0;
  #cancelCheck: (() => void) | undefined;
  /** Opening and closing take turns. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(options: Required<Pick<BorderOptions, 'announce'>>, parts: OrgBorderParts) {
    const { runtime, policy, credentials } = parts;
    this.#options = options;
    this.#parts = parts;
    this.#quiet = new QuietLog(runtime);
    this.#obstacles = new Obstacles(runtime);
    this.#caller = new Caller({ runtime, connect: (org, address) => this.#call(org, address) });
    policy.onChange(() => {
      this.#policies++;
      this.#dropUnsent();
      this.#caller.retrySoon();
      this.#check();
    });
    credentials.onChange(() => this.#check());
  }

  serve(answer: Answer): void {
    if (this.#running) throw new MeshError('internal', { problem: 'the border has started' });
    this.#answer = answer;
  }

  async ask(org: string, request: BorderRequest, signal: AbortSignal): Promise<BorderReply> {
    const known = this.#parts.policy.orgs().find(({ name }) => name === org);
    if (known === undefined) throw new MeshError('org-unknown', { org });
    const count = (outcome: string) =>
      this.#parts.meter.count('mindmesh_border_requests_total', { org, direction: 'out', outcome });
    const policy = this.#policies;
    try {
      const connection = this.#idlest(org) ?? (await this.#reach(known, signal));
      // The request may contain what the policy no longer shares.
      if (policy !== this.#policies) throw new MeshError('org-unreachable', { org, problem: POLICY_CHANGED });
      const reply = await connection.ask(request, signal);
      count(reply.type);
      return reply;
    } catch (error) {
      count(signal.aborted ? 'aborted' : hasCode(error, 'org-unreachable') ? 'unreachable' : 'error');
      throw error;
    }
  }

  async start(): Promise<void> {
    this.#running = true;
    await this.#review();
  }

  async stop(): Promise<void> {
    this.#running = false;
    await this.#review();
  }

  addresses(): readonly string[] {
    if (this.#host === undefined) return [];
    const { announce } = this.#options;
    const places = announce.length > 0 ? announce : this.#host.addresses();
    return places.map(({ host, port }) => `${isIPv6(host) ? `[${host}]` : host}:${port}`);
  }

  connections(): ReadonlyMap<string, number> {
    return new Map(this.#parts.policy.orgs().map(({ name }) => [name, this.#of(name).length]));
  }

  partners(): readonly PartnerState[] {
    const now = this.#parts.runtime.monotonic();
    return this.#parts.policy.orgs().map((org) => ({
      name: org.name,
      connections: this.#of(org.name).length,
      absentMs: now - (this.#seenAt.get(org.name) ?? now),
      hasAddresses: org.addresses.length > 0,
      obstacles: this.#obstaclesOf(org),
    }));
  }

  #obstaclesOf(org: KnownOrg): Obstacle[] {
    if (this.#parts.credentials.own() === undefined) return [{ cause: 'no-credential', detail: '' }];
    if (this.#host === undefined && this.#closedBy !== undefined) return [{ cause: 'closed', detail: this.#closedBy }];
    return [...this.#obstacles.of(org.name), ...this.#caller.obstacles(org)];
  }

  #of(org: string): readonly OrgConnection[] {
    return [...this.#open].filter(({ holder }) => holder.org === org);
  }

  #idlest(org: string): OrgConnection | undefined {
    return this.#of(org).toSorted((a, b) => a.load - b.load)[0];
  }

  async #reach(org: KnownOrg, signal: AbortSignal): Promise<OrgConnection> {
    const unreachable = (problem: string) => new MeshError('org-unreachable', { org: org.name, problem });
    if (this.#host === undefined) throw unreachable('the border of this node is closed, for lack of a credential');
    await unlessAborted(this.#caller.reach(org), signal);
    const found = this.#idlest(org.name);
    if (found === undefined) throw unreachable('it closed the connection');
    return found;
  }

  /** Requests that have not left yet may contain what the policy no longer shares. Their senders decide again. */
  #dropUnsent(): void {
    for (const connection of this.#open) if (connection.isHeldUp) connection.close(POLICY_CHANGED);
  }

  /** Ends what is no longer valid, then opens or closes the border. */
  #check(): void {
    if (!this.#running) return;
    this.#review().catch((error: unknown) => {
      const { code, message } = asMeshError(error);
      this.#closedBy = message;
      this.#quiet.warn('border', { code, problem: message }, 'border is closed');
    });
  }

  #review(): Promise<void> {
    this.#cancelCheck?.();
    if (this.#running) this.#cancelCheck = this.#parts.runtime.after(LIMITS.checkMs, () => this.#check());
    const { policy, runtime } = this.#parts;
    this.#seenAt = new Map(policy.orgs().map(({ name }) => [name, this.#seenAt.get(name) ?? runtime.monotonic()]));
    this.#endInvalid();
    this.#tellRevoked();
    const done = this.#turn.then(() => this.#openOrClose());
    this.#turn = done.catch(() => undefined);
    return done;
  }

  #endInvalid(): void {
    const { credentials, runtime } = this.#parts;
    for (const connection of this.#open) {
      const { holder } = connection;
      const problem = this.#isKnown(holder.org) ? credentials.problemOf(holder) : 'the policy no longer names its org';
      if (problem === undefined) continue;
      runtime.log.info({ org: holder.org, peer: holder.peer, problem }, 'connection with another org ended');
      connection.close(problem);
    }
  }

  async #openOrClose(): Promise<void> {
    const { credentials, policy, runtime } = this.#parts;
    const orgs = policy.orgs();
    if (!this.#running || orgs.length === 0 || credentials.own() === undefined) {
      const host = this.#host;
      this.#host = undefined;
      for (const connection of this.#open) connection.close('the border closes');
      await host?.close();
      return;
    }
    if (this.#host === undefined) {
      this.#host = await this.#listen();
      runtime.log.info({ addresses: this.addresses() }, 'border is open');
    }
    await this.#host.forgetPeers();
    this.#closeOutdated();
    this.#caller.keep(orgs);
  }

  /**
   * Ends connections that this node opened with an older credential; it then calls again. This waits until nobody expects
   * a reply: the older credential is still valid for hours.
   */
  #closeOutdated(): void {
    const own = this.#parts.credentials.own();
    for (const connection of this.#open) {
      const shown = this.#shown.get(connection);
      const isRenewed = shown?.hasCalled && shown.credential.node !== own?.node;
      if (isRenewed && connection.isIdle) connection.close('this node has a newer credential');
    }
  }

  /** Tells other orgs what this one has revoked since the last time. */
  #tellRevoked(): void {
    const revocations = this.#parts.credentials.revocations();
    for (const connection of this.#open) {
      const told = this.#shown.get(connection)?.told;
      for (const signed of revocations) {
        if (told === undefined || told.has(signed.list)) continue;
        told.add(signed.list);
        connection.tell(signed);
      }
    }
  }

  #listen(): Promise<OpenHost> {
    return this.#parts.openHost({
      called: (connection, stream, admitted) => this.#called(connection, stream, admitted),
      refused: (address, reason) => {
        if (reason === 'outside') this.#obstacles.note({ cause: 'outside', detail: address });
        this.#refuse(address, reason, { address });
      },
    });
  }

  /** A caller learns nothing, not even the name of this org, before its credential is accepted. */
  #called(connection: Connection, stream: Stream, admitted: () => void): void {
    const { credentials, runtime } = this.#parts;
    const meeting = meet(
      { first: STRANGER_LIMITS },
      {
        ...this.#meetingOn(connection, stream),
        judge: (hello, peer) => this.#judge(hello, peer),
        admit: (holder, link) => {
          const own = credentials.own();
          if (own === undefined) throw refusal(holder.peer, 'this node has no credential');
          const admittedOne = this.#admit(holder, link);
          admitted();
          link.send(encodeHello(own)).catch((error: unknown) => link.close(asMeshError(error).message));
          this.#hasShown(admittedOne, { credential: own, hasCalled: false });
          return admittedOne;
        },
      },
    );
    meeting.admitted.catch((error: unknown) => {
      runtime.log.debug({ problem: asMeshError(error).message }, 'caller not admitted');
    });
  }

  /** @throws what went wrong */
  async #call(org: string, address: HostPort): Promise<OrgConnection> {
    const late = new AbortController();
    const giveUp = () => late.abort(new DOMException('no answer in time', 'TimeoutError'));
    const cancel = this.#parts.runtime.after(LIMITS.callMs, giveUp);
    try {
      return await this.#connect(org, address, late.signal);
    } finally {
      cancel();
    }
  }

  async #connect(org: string, address: HostPort, signal: AbortSignal): Promise<OrgConnection> {
    const own = this.#parts.credentials.own();
    const host = this.#host;
    if (own === undefined || host === undefined) {
      throw new MeshError('org-unreachable', { org, problem: 'the border of this node is closed' });
    }
    const { connection, stream } = await host.call(address, signal);
    const { link, admitted } = meet(
      { first: MEMBER_LIMITS },
      {
        ...this.#meetingOn(connection, stream),
        judge: async (hello, peer) => {
          const holder = await this.#judge(hello, peer);
          if (holder.org !== org) throw refusal(peer, `it belongs to the org ${holder.org}, not to ${org}`);
          return holder;
        },
        admit: (holder, itsLink) => this.#admit(holder, itsLink),
      },
    );
    try {
      // Both can fail at the same moment.
      const [connectionOfOrg] = await unlessAborted(Promise.all([admitted, link.send(encodeHello(own))]), signal);
      this.#hasShown(connectionOfOrg, { credential: own, hasCalled: true });
      return connectionOfOrg;
    } catch (error) {
      link.close(asMeshError(error).message);
      throw error;
    }
  }

  #hasShown(connection: OrgConnection, shown: Omit<Shown, 'told'>): void {
    this.#shown.set(connection, { ...shown, told: new Set() });
    this.#tellRevoked();
  }

  #meetingOn(connection: Connection, stream: Stream) {
    const address = hostOf(connection.remoteAddr);
    const peer = connection.remotePeer.toString();
    return {
      connection,
      stream,
      log: this.#parts.runtime.log,
      // Keys cost nothing, so strangers are told apart by their address.
      failed: ({ code, message }: MeshError, holder: Holder | undefined) =>
        this.#refuse(holder?.peer ?? address, code, { address, peer, org: holder?.org, problem: message }),
    };
  }

  /** @throws MeshError */
  async #judge(hello: Uint8Array, peer: PeerId): Promise<Holder> {
    const credential = decodeHello(hello, peer);
    const holder = await this.#parts.credentials.check(credential, peer, 'orchestrator').catch((error: unknown) => {
      if (hasCode(error, 'credential-refused') && this.#isKnown(String(error.facts.claimedOrg))) {
        this.#obstacles.note(
          { cause: 'credential', detail: String(error.facts.problem) },
          String(error.facts.claimedOrg),
        );
      }
      throw error;
    });
    if (!this.#isKnown(holder.org)) throw new MeshError('org-unknown', { org: holder.org });
    return holder;
  }

  /** @throws MeshError `border-refused` */
  #admit(holder: Holder, link: Link): OrgConnection {
    const { runtime, policy, credentials } = this.#parts;
    const fairShare = Math.floor(LIMITS.connections / policy.orgs().length);
    const most = Math.max(1, Math.min(LIMITS.connectionsOfOrg, fairShare));
    if (this.#of(holder.org).length >= most) throw refusal(holder.peer, `its org has ${most} connections already`);
    const share = this.#shares.get(holder.org) ?? new OrgShare(this.#answer, this.#parts);
    this.#shares.set(holder.org, share);
    const admittedAt = runtime.monotonic();
    this.#obstacles.forget(holder.org);
    const ended = () => {
      this.#open.delete(connection);
      // A caller sees the credential of this node last, and hangs up at once if it refuses that.
      const isRefused =
        this.#shown.get(connection)?.hasCalled === false && runtime.monotonic() - admittedAt < HUNG_UP_MS;
      if (isRefused) this.#obstacles.note({ cause: 'refused', detail: 'it called, and hung up at once' }, holder.org);
      else this.#seenAt.set(holder.org, runtime.monotonic());
    };
    const learn = async (signed: SignedRevocations) => {
      const problem = await credentials.learn(signed, holder.org).catch(messageOf);
      if (problem !== undefined) runtime.log.warn({ org: holder.org, problem }, 'a list of revocations is refused');
    };
    const connection: OrgConnection = new OrgConnection(holder, { link, share, runtime, learn, ended });
    this.#open.add(connection);
    return connection;
  }

  #isKnown(org: string): boolean {
    return this.#parts.policy.orgs().some(({ name }) => name === org);
  }

  #refuse(who: string, reason: string, facts: object): void {
    this.#parts.meter.count('mindmesh_border_refused_total', { reason });
    this.#quiet.warn(who, { reason, ...facts }, 'connection with another org refused');
  }
}

const HUNG_UP_MS = 2_000;

const POLICY_CHANGED = 'the policy has changed before the request left';

function refusal(peer: PeerId, problem: string): MeshError {
  return new MeshError('border-refused', { peer, problem });
}

/** Rejects with the reason of the signal as soon as that aborts. */
async function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  signal.throwIfAborted();
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const abort = () => reject(signal.reason);
  signal.addEventListener('abort', abort, { once: true });
  try {
    return await Promise.race([work, aborted]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}
