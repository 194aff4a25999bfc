import type { Connection, PrivateKey } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p, type Libp2p } from 'libp2p';
import { withTimeout } from '#lib/timeout.ts';
import { errorMessage } from '#protocols/errors.ts';
import { type PeerId, parsePeerId } from '#protocols/ids.ts';
import { TOPICS } from '#protocols/names.ts';
import type { NodeCard, Presence } from '#protocols/presence.ts';
import type { Mesh } from '#roles/ports/mesh/links.ts';
import type { MemberCheck } from '#roles/ports/orgs/member-check.ts';
import type { Identity, Meter, Runtime } from '#roles/ports/runtime.ts';
import { type HostPort, isLoopback, isOwnAddress, toListenError, toListenMultiaddrs, withPeer } from './addresses.ts';
import { Admission, type ForeignPeer } from './admission.ts';
import { Connections } from './connections.ts';
import { dialPeer } from './dial.ts';
import { DialQueue } from './dial-queue.ts';
import { AddressBook } from './discovery/address-book.ts';
import { type AddressSource, createDnsSource } from './discovery/address-source.ts';
import { Contacts } from './discovery/contacts.ts';
import type { Discovery } from './discovery/discovery.ts';
import { type JoinProblem, PeerFinder } from './discovery/finder.ts';
import { Gossip } from './gossip/gossip.ts';
import { GossipRepair } from './gossip/repair.ts';
import { IdlePeers } from './idle.ts';
import { Keepalive, type KeepaliveParts } from './keepalive.ts';
import { buildLibp2pOptions, type MeshServices, REPEATED_IDENTIFY_TIMEOUT_MS, shouldFlood } from './libp2p-settings.ts';
import { Members } from './members.ts';
import { createNetworks, DEFAULT_NETWORKS, ROUTABLE } from './networks.ts';
import { hasOnlyLoopback, OwnAddresses } from './own-addresses.ts';
import { PeerConnector, type PeerConnectorParts } from './peer-connector.ts';
import { PeerOrgs } from './peer-orgs.ts';
import { PeerVersions } from './peer-versions.ts';
import { pingPeer } from './ping.ts';
import { Streams } from './streams.ts';

export interface MeshNodeOptions {
  /** Address on which this node accepts peers. Port 0 picks a free one. */
  readonly listen: { readonly host: string; readonly port: number };
  /** Multiaddrs to announce to peers instead of those of the interfaces. */
  readonly announce?: readonly string[];
  /** An address that this node may share with others, e.g. of a load balancer. It is announced last. */
  readonly expose?: HostPort;
  /** Org of this node. Peers that name another one are refused (T0). Default: the org does not matter. */
  readonly org?: string;
  /** Name of the mesh. Handshakes between nodes of different networks fail. Default `mindmesh`. */
  readonly network?: string;
  /**
   * Secret of the mesh. A node that knows it is a peer without being listed. Either all nodes of the network have it,
   * or none.
   */
  readonly secret?: string;
  /** Names that resolve to peers. */
  readonly join?: readonly HostPort[];
  /**
   * CIDR blocks from which peers may connect and in which they are dialled. Default: loopback, private networks and the
   * overlay block 100.64.0.0/10.
   */
  readonly networks?: readonly string[];
  /** Directions in which every routable address is allowed instead. */
  readonly publicPeers?: { readonly accepts: boolean; readonly dials: boolean };
  /**
   * Connections that one address may open per second. Default 50; with more, one machine can keep this one busy with
   * handshakes.
   */
  readonly inboundPerSecond?: number;
}

export interface MeshNodeParts {
  readonly privateKey: PrivateKey;
  readonly identity: Identity;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** The peers that belong to the mesh; all others are refused (T0). */
  readonly discovery: Discovery;
  /** Discovery sources in addition to `join`. */
  readonly sources?: readonly AddressSource[];
  /** Returns the card of a peer in the logs. */
  readonly findCard?: (peer: PeerId) => NodeCard | undefined;
  /** Checks the credentials of peers. Default: the org requires none. */
  readonly members?: MemberCheck;
}

/** The connection state of a known peer, for `mindmesh peers` and `status`. */
interface PeerLink {
  readonly peer: PeerId;
  readonly connected: boolean;
  /** Multiaddr of the open connection, if there is one. */
  readonly address?: string;
  /** Round trip of that connection, measured at least every 5 min. */
  readonly rttMs?: number;
  /** The reason why the last dial failed. */
  readonly problem?: string;
  /** Since when work cannot be delivered to this peer, in monotonic milliseconds. */
  readonly unreachedSince?: number;
}

export interface MeshNode extends Mesh {
  /** Listens, then dials. Handlers must be set before. @throws MeshError `port-in-use`, `address-unusable`. */
  start(): Promise<void>;
  /** Closes all connections. Takes about 3 s at most, even if peers do not respond. */
  stop(): Promise<void>;
  /** Multiaddrs with `/p2p/<peer>`, as peers list them; empty before the start. */
  addresses(): readonly string[];
  /** Returns the round trip time in milliseconds. @throws MeshError `peer-unreachable`, `request-timeout`. */
  ping(peer: PeerId): Promise<number>;
  links(): readonly PeerLink[];
  /** Milliseconds since this node started to listen; 0 before. */
  listeningMs(): number;
  /** Nodes whose gossip members forward but which this node does not list. */
  strangers(): readonly NodeCard[];
  /** Peers that tried to connect recently, and are refused because they are not listed. */
  refusedUnlisted(): readonly PeerId[];
  /** Sets the secret of a node that has neither a secret nor peers. */
  adoptSecret(secret: string): void;
  /** Peers that are refused because they named another org. */
  foreign(): readonly ForeignPeer[];
  /** Running nodes that are refused because their version is too old. */
  tooOld(): readonly NodeCard[];
  /** Why another node refuses the credential of this one; undefined if none did in the last minute. */
  refusal(): { readonly message: string; readonly fix: string } | undefined;
  /** Why this node refuses the credential of a peer; undefined if it does not. */
  refusalOf(peer: PeerId): { readonly problem: string; readonly isRecent: boolean } | undefined;
  /** Names of the sources that are queried for unlisted peers. */
  sources(): readonly string[];
  /** Sources and addresses at which no peer was found, with the reason. */
  joinProblems(): readonly JoinProblem[];
  /** The fields of this node's presence that list its addresses and the peers that should dial it. */
  reachability(): Pick<Presence, 'addresses' | 'seeks'>;
}

const STOP_DEADLINE_MS = 3_000;
/** Time for a rejected peer to receive the reason, so that it stops dialling. Nothing else is sent. */
const DISCONNECT_DELAY_MS = 1_000;
/** Peers that one presence asks to dial this node. The number is small because each presence reaches every node. */
const MAX_DIAL_BACK_PEERS = 16;

export function createMeshNode(options: MeshNodeOptions, parts: MeshNodeParts): MeshNode {
  return new Libp2pNode(options, parts);
}

class Libp2pNode implements MeshNode {
  readonly #options: MeshNodeOptions;
  readonly #parts: MeshNodeParts;
  readonly #admission: Admission;
  readonly #orgs: PeerOrgs;
  readonly #versions: PeerVersions;
  readonly #connections: Connections;
  readonly #streams: Streams;
  readonly #gossip: Gossip;
  readonly #members: Members;
  readonly #repair: GossipRepair;
  readonly #connector: PeerConnector;
  readonly #finder: PeerFinder;
  readonly #ownAddresses: OwnAddresses;
  readonly #idle: IdlePeers;
  readonly #keepalive: Keepalive;
  #libp2p: Libp2p<MeshServices> | undefined;
  #startedAt: number | undefined;
  #floods = false;
  #secret: string | undefined;

  constructor(options: MeshNodeOptions, parts: MeshNodeParts) {
    const { runtime, meter, discovery, identity } = parts;
    const self = { self: identity.peer };
    this.#options = options;
    this.#parts = parts;
    this.#secret = options.secret;
    const networks = createNetworks(options.networks ?? DEFAULT_NETWORKS);
    const inbound = options.publicPeers?.accepts ? ROUTABLE : networks;
    const outbound = options.publicPeers?.dials ? ROUTABLE : networks;
    const membership = { ...self, hasSecret: () => this.#secret !== undefined };
    const admission = new Admission(membership, { inbound, outbound, discovery, runtime, meter });
    const isProven = (peer: PeerId) => this.#members.isProven(peer);
    const orgs = new PeerOrgs({ org: options.org }, { isProven });
    const versions = new PeerVersions(parts);
    const connections = new Connections(self, {
      runtime,
      versions,
      orgs: options.org === undefined ? undefined : orgs,
    });
    orgs.onNamed((peer, org) => {
      if (orgs.isOwn(org)) return admission.admitAgain(peer);
      admission.refuseForeign(peer, org);
      const disconnect = () => admission.isMember(peer) || connections.hangUp(peer, `the peer belongs to ${org}`);
      if (connections.isAdmitted(peer)) disconnect();
      else runtime.after(DISCONNECT_DELAY_MS, disconnect);
    });
    this.#members = new Members({
      connections,
      runtime,
      check: parts.members,
      proven: (peer) => {
        admission.admitProven(peer);
        orgs.markProven(peer);
      },
      refused: (peer, problem) => {
        admission.refuseUnproven(peer, problem);
        connections.reject(peer);
        this.#streams.closeAll(peer, 'credential rejected');
        runtime.after(DISCONNECT_DELAY_MS, () => connections.hangUp(peer, 'credential rejected'));
      },
    });
    this.#orgs = orgs;
    this.#versions = versions;
    this.#admission = admission;
    this.#connections = connections;
    const reach = (peer: PeerId) => this.#connector.reach(peer);
    this.#streams = new Streams({ connections, log: runtime.log, reach });
    const floods = () => this.#floods;
    const isRevoked = (peer: PeerId) => parts.members?.revocationOf(peer) !== undefined;
    this.#gossip = new Gossip(
      { ...self, floods },
      { admission, orgs, versions, isRevoked, streams: this.#streams, runtime, meter },
    );
    const identify = (connection: Connection) => this.#identify(connection);
    this.#repair = new GossipRepair({ connections, admission, runtime, meter, identify, gossip: this.#gossip });
    const onLoopback = isLoopback(options.listen.host);
    // An announced loopback address would lead back to this machine.
    const mayDial = (address: string) =>
      outbound.contain(address) && (onLoopback || !isLoopback(address) || hasOnlyLoopback());
    const addressBook = new AddressBook(self, { mayDial, runtime });
    const contacts = new Contacts({ discovery, book: addressBook });
    const queue = new DialQueue(runtime);
    const dial: PeerConnectorParts['dial'] = (contact, signal, onConnect) =>
      dialPeer(contact, signal, {
        mayDial,
        dial: (address) => this.#dial(withPeer(address, contact.peer), signal, onConnect),
      });
    this.#connector = new PeerConnector(self, { contacts, connections, admission, queue, runtime, meter, dial });
    discovery.onChange(() => this.#connector.reconcile());
    const idle = new IdlePeers({ connections, contacts, runtime });
    this.onFrame((peer) => idle.markUsed(peer));
    this.#idle = idle;
    const ping: KeepaliveParts['ping'] = (peer, connection, ms) => pingPeer(peer, connection, runtime, ms);
    this.#keepalive = new Keepalive({ connections, ping, runtime });
    this.onFrame((peer) => this.#keepalive.markHeard(peer));
    this.onGossip(TOPICS.presence, (_from, presence) => {
      if (addressBook.record(presence)) this.#connector.reconcile();
      if (presence.seeks?.includes(identity.peer)) this.#connector.dialBack(presence.card.peer);
    });
    const listen = () => ({ host: options.listen.host, port: this.#port() });
    this.#ownAddresses = new OwnAddresses({ announce: options.announce ?? [], expose: options.expose, listen });
    const isOwn = (address: HostPort) => isOwnAddress(address, listen());
    const call = async (address: string, signal: AbortSignal, onConnect: () => void) =>
      parsePeerId(String((await this.#dial(address, signal, onConnect))?.remotePeer));
    const isOfConnectedPeer = (address: string) =>
      connections.peers().some((peer) => addressBook.addressesOf(peer).includes(address));
    const isRefused = (peer: PeerId) => admission.dialBlockRemainingMs(peer) > 0;
    const sources = [...(options.join ?? []).map(createDnsSource), ...(parts.sources ?? [])];
    this.#finder = new PeerFinder(sources, { connections, queue, runtime, isOwn, isRefused, isOfConnectedPeer, call });
  }

  readonly open: Mesh['open'] = (protocol, peer, handler) => this.#streams.open(protocol, peer, handler);
  readonly serve: Mesh['serve'] = (protocol, accept) => this.#streams.serve(protocol, accept);
  readonly onFrame: NonNullable<Mesh['onFrame']> = (listener) => this.#streams.onFrame(listener);
  readonly publish: Mesh['publish'] = (topic, message) => this.#gossip.publish(topic, message);
  readonly onGossip: Mesh['onGossip'] = (topic, listener) => this.#gossip.on(topic, listener);

  connected(): readonly PeerId[] {
    return this.#connections.peers().filter((peer) => this.#connections.isAdmitted(peer));
  }

  onPeer(listener: (peer: PeerId, connected: boolean) => void): void {
    this.#connections.onEvent((event) => {
      if (event.kind === 'admitted') listener(event.peer, true);
      if (event.kind === 'lost' && event.admitted) listener(event.peer, false);
    });
  }

  onDialFailure(listener: (peer: PeerId, problem: string) => void): void {
    this.#connector.onFailure(listener);
  }

  async start(): Promise<void> {
    const { identity, runtime } = this.#parts;
    this.#floods = shouldFlood(this.#parts.discovery.peers().length);
    const libp2p = await createLibp2p(this.#buildLibp2pOptions());
    this.#libp2p = libp2p;
    await this.#streams.start(libp2p);
    await this.#members.start(libp2p);
    this.#connections.watch(libp2p);
    libp2p.addEventListener('peer:identify', ({ detail }) => this.#ownAddresses.identified(detail));
    this.#gossip.prepare(libp2p.services.gossip);
    try {
      await libp2p.start();
    } catch (error) {
      throw toListenError(this.#options.listen, error);
    }
    this.#startedAt = runtime.monotonic();
    this.#gossip.start(libp2p.services.gossip);
    this.#repair.start();
    this.#connector.start();
    this.#idle.start();
    this.#keepalive.start();
    this.#finder.start();
    runtime.log.info({ peer: identity.peer, addresses: this.addresses() }, 'mesh is listening');
  }

  async stop(): Promise<void> {
    this.#finder.stop();
    this.#idle.stop();
    this.#keepalive.stop();
    this.#connector.stop();
    this.#repair.stop();
    this.#streams.stop();
    this.#members.stop();
    const { runtime } = this.#parts;
    await withTimeout(runtime, STOP_DEADLINE_MS, this.#stopLibp2p(), () => {
      runtime.log.warn({ afterMs: STOP_DEADLINE_MS }, 'mesh did not stop in time; continuing the shutdown');
    });
  }

  addresses(): readonly string[] {
    return (this.#libp2p?.getMultiaddrs() ?? []).map(String);
  }

  ping(peer: PeerId): Promise<number> {
    return pingPeer(peer, this.#connections.preferred(peer), this.#parts.runtime);
  }

  links(): readonly PeerLink[] {
    const unreached = new Map(this.#connector.unreached().map(({ peer, since }) => [peer, since]));
    const listed = this.#parts.discovery.peers().map(({ peer }) => peer);
    const foreign = new Map(this.foreign().map(({ peer, org }) => [peer, org]));
    const known = new Set([...listed, ...this.#connections.peers(), ...unreached.keys(), ...foreign.keys()]);
    known.delete(this.#parts.identity.peer);
    return [...known].map((peer) => {
      const connection = this.#connections.preferred(peer);
      const address = connection?.remoteAddr.toString();
      const org = foreign.get(peer);
      const unproven = this.refusalOf(peer)?.problem;
      const refusal =
        unproven === undefined ? this.#connector.lastDialProblem(peer) : `credential rejected: ${unproven}`;
      const problem = org === undefined ? refusal : describeForeignPeer(org);
      const unreachedSince = unreached.get(peer);
      return {
        peer,
        connected: this.#connections.isAdmitted(peer),
        address,
        rttMs: connection?.rtt,
        problem,
        unreachedSince,
      };
    });
  }

  listeningMs(): number {
    return this.#startedAt === undefined ? 0 : this.#parts.runtime.monotonic() - this.#startedAt;
  }

  strangers(): readonly NodeCard[] {
    return this.#gossip.strangers();
  }

  refusedUnlisted(): readonly PeerId[] {
    return this.#admission.unlisted();
  }

  adoptSecret(secret: string): void {
    this.#secret = secret;
  }

  foreign(): readonly ForeignPeer[] {
    return this.#admission.foreign();
  }

  tooOld(): readonly NodeCard[] {
    return this.#versions.listRefused();
  }

  refusal() {
    return this.#members.refusal();
  }

  refusalOf(peer: PeerId) {
    return this.#admission.findCredentialRefusal(peer);
  }

  sources(): readonly string[] {
    return this.#finder.sources();
  }

  joinProblems(): readonly JoinProblem[] {
    return this.#finder.problems();
  }

  reachability(): Pick<Presence, 'addresses' | 'seeks'> {
    const seeks = this.#connector.unreached().slice(0, MAX_DIAL_BACK_PEERS);
    return {
      addresses: [...this.#ownAddresses.list()],
      ...(seeks.length > 0 && { seeks: seeks.map(({ peer }) => peer) }),
    };
  }

  #buildLibp2pOptions() {
    const { org, listen, announce = [], network = 'mindmesh', inboundPerSecond = 50 } = this.#options;
    const { privateKey, runtime } = this.#parts;
    const isOfOrg = (peer: string) => this.#orgs.getStatus(parsePeerId(peer)) === 'own';
    const parts = { privateKey, gater: this.#admission.gater, isOfOrg, log: runtime.log };
    return buildLibp2pOptions(
      {
        listen: toListenMultiaddrs(listen),
        announce,
        network,
        getSecret: () => this.#secret,
        inboundPerSecond,
        listed: this.#parts.discovery.peers().length,
        org,
      },
      parts,
    );
  }

  async #stopLibp2p(): Promise<void> {
    try {
      await this.#gossip.stop();
      await this.#libp2p?.stop();
    } catch (error) {
      this.#parts.runtime.log.warn(
        { problem: errorMessage(error) },
        'mesh did not stop cleanly; continuing the shutdown',
      );
    }
  }

  async #identify(connection: Connection): Promise<void> {
    const signal = AbortSignal.timeout(REPEATED_IDENTIFY_TIMEOUT_MS);
    await this.#libp2p?.services.identify.identify(connection, { signal });
  }

  /** Returns the port on which this node listens; the announced one may differ. */
  #port(): number {
    const { port } = this.#options.listen;
    return port === 0 ? Number(/\/tcp\/(\d+)/.exec(this.addresses()[0] ?? '')?.[1]) : port;
  }

  async #dial(address: string, signal: AbortSignal, onConnect?: () => void): Promise<Connection | undefined> {
    const onProgress = ({ type }: { readonly type: string }) => {
      if (type === 'upgrader:encrypt-outbound-connection') onConnect?.();
    };
    return this.#libp2p?.dial(multiaddr(address), { signal, onProgress });
  }
}

function describeForeignPeer(org: string): string {
  return `the peer belongs to the org ${org}. Connect organisations through border.port (docs/organisations.md)`;
}
