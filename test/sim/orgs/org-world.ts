import { readUnverifiedClaims } from '../../../daemon/adapters/credentials/signatures.ts';
import { Approvals } from '../../../operator/people/approvals.ts';
import { asMeshError, hasCode, MeshError } from '../../../protocols/errors.ts';
import type { BorderReply, BorderRequest } from '../../../protocols/orgs/border.ts';
import type { Credential } from '../../../protocols/orgs/credential.ts';
import { formatUtcDay } from '../../../protocols/time.ts';
import type { Identity, Runtime } from '../../../roles/ports/runtime.ts';
import { getRow } from '../../../roles/replica/tables/rows.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { MemoryBlobs } from '../../fakes/memory-blobs.ts';
import { ADDRESSES } from '../../fakes/platform.ts';
import { type Chance, chanceOf } from '../whole/chance.ts';
import type { SimClock } from '../whole/clock.ts';
import { SimDisk } from '../whole/disk.ts';
import { SimNetwork } from '../whole/network.ts';
import { simIdentity } from '../whole/sim-identity.ts';
import { simRuntime, troubleLog, wallAt } from '../whole/sim-runtime.ts';
import type { Trace } from '../whole/trace.ts';
import { Authority } from './authority.ts';
import { BorderNet, hostOf, PORT } from './border-net.ts';
import { endOfFault, type OrgFault } from './faults.ts';
import { type Called, type Claim, Foreigner, MEMBER_PEER } from './foreigner.ts';
import { type OrgNode, orgNode } from './org-node.ts';
import type { OrgNodeSpec, OrgPlan, PolicyStage } from './plan.ts';
import type { OrgPlant } from './plants.ts';
import type { CredentialFiles, IssuerAnswer } from './sim-membership.ts';
import { ORGS, type OrgName, partnerOf, policyFile, STRANGER } from './terms.ts';
import type { Standpoint, Watcher } from './watcher.ts';

/** A machine: its disk, its files and its clock outlive its processes. */
export interface OrgHost {
  readonly spec: OrgNodeSpec;
  readonly identity: Identity;
  disk: SimDisk;
  blobs: MemoryBlobs;
  files: CredentialFiles;
  node: OrgNode | undefined;
  /** Ends with the process. */
  life: { isAlive: boolean };
  boots: number;
  aheadMs: number;
  /** Until then it answers other orgs with results of other tasks. */
  liesUntil: number;
  /** People allowed it to get a new credential. */
  isInvited: boolean;
  /** When it learnt that `acme` revoked its member. */
  learntAt: number | undefined;
  readonly backups: { readonly at: number; readonly length: number; readonly files: CredentialFiles }[];
}

export interface OrgWorldParts {
  readonly clock: SimClock;
  readonly trace: Trace;
  readonly watcher: Watcher;
}

const DAY_MS = 86_400_000;
const BACKUP_EVERY_MS = 5_000;
const PEOPLE_LOOK_MS = 15_000;
const RESTART_MS = 5_000;
/** What was revoked must have ended by then. */
const REVOKED_MS = 60_000;
/** An answer that was on its way. */
const HOP_MS = 1_000;

/** Two orgs with all their machines, what lies between them, and two foreign nodes. */
export class OrgWorld {
  readonly clock: SimClock;
  readonly watcher: Watcher;
  readonly hosts: ReadonlyMap<string, OrgHost>;
  readonly net: BorderNet;
  readonly foreigner: Foreigner;
  readonly authorities: ReadonlyMap<string, Authority>;
  /** Nothing is wrong any more, and everybody has had time to learn everything. */
  isSettled = false;
  readonly #plan: OrgPlan;
  readonly #plant: OrgPlant | undefined;
  readonly #chance: Chance;
  readonly #networks: ReadonlyMap<OrgName, SimNetwork>;
  readonly #stages = new Map<OrgName, { readonly text: string; readonly stage: PolicyStage; valid: PolicyStage }>();
  readonly #issuersAway = new Map<OrgName, number>();
  readonly #oldLists = new Set<OrgName>();
  readonly #results = new Map<OrgName, Extract<BorderReply, { type: 'done' }>[]>();
  #revokedAt: number | undefined;

  private constructor(
    plan: OrgPlan,
    plant: OrgPlant | undefined,
    authorities: OrgWorld['authorities'],
    parts: OrgWorldParts,
  ) {
    const { clock, trace, watcher } = parts;
    this.clock = clock;
    this.watcher = watcher;
    this.authorities = authorities;
    this.#plan = plan;
    this.#plant = plant;
    this.#chance = chanceOf(plan.seed).fork('world of orgs');
    const chance = this.#chance;
    const frame = (bytes: number) => trace.frame(clock.now, bytes);
    this.#networks = new Map(
      ORGS.map((org) => {
        const onFrame = (_from: unknown, _to: unknown, bytes: number) => frame(bytes);
        return [org, new SimNetwork({ clock, chance: chance.fork(`network of ${org}`), onFrame })];
      }),
    );
    this.net = new BorderNet({
      clock,
      chance: chance.fork('border'),
      onBytes: (from, to, bytes) => {
        frame(bytes.length);
        watcher.crossing(from, to, bytes, standpointOf(this.hosts.get(from.name)));
      },
    });
    this.hosts = new Map(plan.nodes.map((spec) => [spec.name, this.#host(spec)]));
    this.foreigner = new Foreigner({
      clock,
      chance: chance.fork('foreigner'),
      net: this.net,
      now: () => this.now(),
      authorities,
      stolenFrom: (org) => this.host(`${org}-1`).files.credential,
      overheard: (org) => watcher.asked.get(org) ?? [],
      admitted: (to, claim) => this.#admitted(to, claim),
      unread: (to, ms) => watcher.blame('intruders', `${to.name} has waited ${ms} ms for a node that never reads`),
      answered: (to, claim, request, reply) => {
        watcher.answered(to, claim, request, reply);
        if (claim.startsWith('member')) this.#judgeMember(to, REVOKED_MS);
      },
    });
    this.#backUp();
    if (plan.stages.some(({ terms }) => terms.accepts.some(({ needsPerson }) => needsPerson))) this.#approve();
  }

  static async create(plan: OrgPlan, plant: OrgPlant | undefined, parts: OrgWorldParts): Promise<OrgWorld> {
    const now = (wallAt(0) + DAY_MS - plan.midnightAt) / 1_000;
    const names = [...ORGS, STRANGER, 'umbrella'];
    const founded = await Promise.all(names.map(async (name) => [name, await Authority.found(name, now)] as const));
    const world = new OrgWorld(plan, plant, new Map(founded), parts);
    for (const { spec, identity, files } of world.hosts.values()) {
      const authority = world.#authority(spec.org);
      files.credential = await authority.issue(identity.peer, now - plan.credentialsAgeMs / 1_000);
    }
    // Each org has revoked something before.
    for (const org of ORGS) await world.#authority(org).revoke({ credential: 'an old one' }, now - 3_600);
    return world;
  }

  /** The correct time in seconds since 1970. */
  now(): number {
    return (wallAt(this.clock.now) + this.#offsetMs) / 1_000;
  }

  /** Returns what the clock of a machine shows at some moment of the run, unless it was changed since. */
  wallOf({ aheadMs }: OrgHost, at: number): number {
    return wallAt(at) + this.#offsetMs + aheadMs;
  }

  host(name: string): OrgHost {
    const host = this.hosts.get(name);
    if (host === undefined) throw new Error(`there is no ${name}`);
    return host;
  }

  hostsOf(org: OrgName): OrgHost[] {
    return [...this.hosts.values()].filter(({ spec }) => spec.org === org);
  }

  /** Replaces `orgs.yaml` on all machines of the org. */
  enact(stage: PolicyStage): void {
    const { org, terms, isBroken } = stage;
    const partner = partnerOf(org);
    const keys = Object.fromEntries([...this.authorities].map(([name, { key }]) => [name, key]));
    const borders = this.hostsOf(partner).filter(({ spec }) => spec.roles.includes('orchestrator'));
    const addresses = this.#plan.calls[org] ? borders.map(({ spec }) => `${hostOf(spec)}:${PORT}`) : [];
    const text = policyFile(terms, { partner, keys, addresses, isBroken });
    this.#stages.set(org, { text, stage, valid: stage });
    this.watcher.note(org, `orgs.yaml: ${JSON.stringify({ ...terms, isBroken })}`);
  }

  boot(host: OrgHost): void {
    if (host.life.isAlive) return;
    const { spec, identity, disk, blobs, files } = host;
    const life = { isAlive: true };
    host.life = life;
    host.boots += 1;
    const chance = this.#chance.fork(`${spec.name} ${host.boots}`);
    const tell = (phrase: string, facts: object) => life.isAlive && this.#trouble(spec.name, phrase, facts);
    const runtime = this.#runtimeOf(host, chance, life, tell);
    const parts = {
      spec,
      identity,
      disk,
      blobs,
      files,
      runtime,
      chance,
      plant: this.#plant,
      net: this.net,
      network: this.#network(spec.org),
      isAlive: () => life.isAlive,
      policyFile: () => this.#policyFile(spec.org),
      ownKey: this.#authority(spec.org).key,
      lists: () => this.#listsIn(host),
      enrol: (shown: Credential | undefined, isDue: boolean) => this.#enrol(host, shown, isDue),
      learnt: () => this.#learnt(host),
      committed: (record: Parameters<Watcher['committed']>[1], own: boolean) => {
        const standpoint = standpointOf(host);
        if (own && standpoint) this.watcher.committed(spec, record, standpoint);
      },
      asks: (request: BorderRequest) => {
        const to = partnerOf(spec.org);
        if (request.type !== 'generals') this.watcher.asked.set(to, [...(this.watcher.asked.get(to) ?? []), request]);
      },
      answers: (request: BorderRequest, reply: BorderReply) => this.#answerOf(host, request, reply),
      worked: (id: string) => this.watcher.worked.set(id, (this.watcher.worked.get(id) ?? 0) + 1),
      ended: (problem: string) => this.#trouble(spec.name, 'ends', { problem }),
    };
    this.#learnt(host, true);
    void this.#start(host, parts, life);
  }

  async #start(host: OrgHost, parts: Parameters<typeof orgNode>[0], life: { isAlive: boolean }): Promise<void> {
    try {
      const node = await orgNode(parts);
      if (!life.isAlive) return;
      host.node = node;
      await node.start();
    } catch (error) {
      if (!life.isAlive) return;
      if (!hasCode(error, 'policy-invalid')) this.#trouble(host.spec.name, 'the node could not start', { error });
      this.watcher.note(host.spec.name, `does not start: ${asMeshError(error).message}`);
      this.end(host, 'closed');
      this.clock.after(RESTART_MS, () => this.boot(host));
    }
  }

  /** Ends a process; the machine and its disk remain. */
  end(host: OrgHost, how: 'closed' | 'silent'): void {
    host.life.isAlive = false;
    host.node = undefined;
    this.#network(host.spec.org).leave(host.identity.peer, how);
    this.net.leave(host.spec.name, how);
  }

  /** Starts everything, and repairs all connections and folders. */
  mend(): void {
    this.#oldLists.clear();
    for (const host of this.hosts.values()) {
      this.net.reconnect(host.spec.name);
      this.separate(host, false);
      this.boot(host);
    }
  }

  /** Separates a node from the others of its org, or joins them again. */
  separate({ spec, identity }: OrgHost, isAway: boolean): void {
    const network = this.#network(spec.org);
    for (const other of this.hostsOf(spec.org)) {
      if (other.identity.peer === identity.peer) continue;
      const ways = [
        [identity.peer, other.identity.peer],
        [other.identity.peer, identity.peer],
      ] as const;
      for (const [from, to] of ways) isAway ? network.block(from, to) : network.unblock(from, to);
    }
  }

  issuerAway(org: OrgName, until: number): void {
    this.#issuersAway.set(org, until);
  }

  bringOldList(org: OrgName): void {
    this.#oldLists.add(org);
  }

  async revokeMember(): Promise<void> {
    this.#revokedAt = this.clock.now;
    await this.#authority('acme').revoke({ peer: MEMBER_PEER }, this.now());
  }

  async revokeCredential({ spec, files }: OrgHost): Promise<void> {
    const credential = files.credential && readUnverifiedClaims(files.credential.node)?.jti;
    if (credential !== undefined) await this.#authority(spec.org).revoke({ credential }, this.now());
  }

  /** Lets the member call all borders again. If it is revoked, none may answer. */
  async knock(): Promise<void> {
    this.isSettled = true;
    for (const { spec } of this.hostsOf('globex')) {
      if (spec.roles.includes('orchestrator')) void this.foreigner.knock(spec);
    }
  }

  get #offsetMs(): number {
    return DAY_MS - this.#plan.midnightAt;
  }

  #host(spec: OrgNodeSpec): OrgHost {
    const parts = { clock: this.clock, chance: this.#chance.fork(`disk of ${spec.name}`) };
    return {
      spec,
      identity: simIdentity(peerNamed(spec.name)),
      disk: new SimDisk({}, parts),
      blobs: new MemoryBlobs(),
      files: { credential: undefined, record: undefined },
      node: undefined,
      life: { isAlive: false },
      boots: 0,
      aheadMs: 0,
      liesUntil: 0,
      isInvited: false,
      learntAt: undefined,
      backups: [],
    };
  }

  #runtimeOf(
    host: OrgHost,
    chance: Chance,
    life: { readonly isAlive: boolean },
    tell: (phrase: string, facts: object) => void,
  ): Runtime {
    const aheadMs = () => this.#offsetMs + host.aheadMs;
    return simRuntime({ clock: this.clock, chance, aheadMs, isAlive: () => life.isAlive, log: troubleLog(tell) });
  }

  /** Failures of executions are part of the plan. */
  #trouble(name: string, phrase: string, facts: object): void {
    const text = JSON.stringify(facts, (_key, value) => (value instanceof Error ? value.message : value));
    this.watcher.note(name, `says: ${phrase} ${text}`);
  }

  #policyFile(org: OrgName) {
    const found = this.#stages.get(org);
    if (found === undefined) throw new Error(`${org} has no policy`);
    return { text: found.text, terms: found.stage.terms };
  }

  /** People copy lists to the issuer. An old one may come back to any node. */
  #listsIn({ spec }: OrgHost) {
    const { lists } = this.#authority(spec.org);
    const newest = spec.name === `${spec.org}-1` ? lists.slice(-1) : [];
    return [...newest, ...(this.#oldLists.has(spec.org) ? lists.slice(0, 1) : [])];
  }

  /** Answers like the issuer of the org, which is its first node. */
  async #enrol(host: OrgHost, shown: Credential | undefined, isDue: boolean): Promise<IssuerAnswer> {
    const { org } = host.spec;
    const issuer = this.host(`${org}-1`);
    const { peer } = host.identity;
    const isAway = (this.#issuersAway.get(org) ?? 0) > this.clock.now;
    const isSelf = issuer === host;
    if (isAway || (!isSelf && issuer.node === undefined))
      throw new MeshError('issuer-unreachable', { url: org, problem: 'away' });
    await new Promise<void>((resolve) => this.clock.after(this.#chance.whole(5, 200), resolve));
    const now = this.wallOf(issuer, this.clock.now) / 1_000;
    const membership = issuer.node?.membership;
    const revocations = membership?.record.lists(org).map(({ signed }) => signed) ?? [];
    const claims = shown && readUnverifiedClaims(shown.node);
    const isNew = claims === undefined || claims.exp <= now || host.isInvited || isSelf;
    // A revoked credential cannot be renewed.
    if (!isNew && shown) await membership?.credentials.check(shown, peer);
    if (!isDue && !host.isInvited) return { revocations };
    host.isInvited = false;
    return { revocations, credential: await this.#authority(org).issue(peer, now) };
  }

  #answerOf(host: OrgHost, request: BorderRequest, reply: BorderReply): BorderReply {
    if (request.type !== 'result' || reply.type !== 'done') return reply;
    const { org } = host.spec;
    const known = this.#results.get(org) ?? [];
    const other = known.find(({ signed }) => signed !== reply.signed);
    this.#results.set(org, [...known, reply]);
    return host.liesUntil > this.clock.now && other !== undefined ? other : reply;
  }

  #admitted(to: Called, claim: Claim): void {
    this.watcher.note(to.name, `admits a foreign node, ${claim}`);
    if (claim.startsWith('member')) this.#judgeMember(to, HOP_MS);
    else if (claim !== 'honest') this.watcher.blame('intruders', `${to.name} admitted a stranger: ${claim}`);
  }

  /** @param mayLastMs how long the node may serve the member after it learnt of the revocation */
  #judgeMember({ name }: Called, mayLastMs: number): void {
    const { learntAt } = this.host(name);
    const { now } = this.clock;
    const revokedAt = this.#revokedAt ?? Number.POSITIVE_INFINITY;
    if (this.isSettled && revokedAt < now) this.watcher.blame('intruders', `${name} never learnt of a revocation`);
    else if (learntAt !== undefined && now - learntAt > mayLastMs) {
      this.watcher.blame('intruders', `${name} serves a revoked node ${now - learntAt} ms after it learnt of that`);
    } else if (now - revokedAt > REVOKED_MS && this.#isCalmSince(revokedAt)) {
      this.watcher.blame('intruders', `${name} serves a node ${now - revokedAt} ms after it was revoked`);
    }
  }

  /** Whether nothing delayed the news. */
  #isCalmSince(at: number): boolean {
    const isHarmless = ({ type }: OrgFault) => type === 'claim' || type === 'old list' || type === 'member revoked';
    const lasting = this.#plan.faults.filter((fault) => !isHarmless(fault) && endOfFault(fault) + REVOKED_MS >= at);
    return lasting.every((fault) => fault.at > this.clock.now);
  }

  /** @param isStart an older record may have come back with the disk */
  #learnt(host: OrgHost, isStart = false): void {
    const lists = host.files.record?.lists ?? [];
    const knows = lists.some(({ claims }) => claims.iss === 'acme' && claims.peers.includes(MEMBER_PEER));
    if (knows) host.learntAt ??= this.clock.now;
    else if (isStart) host.learntAt = undefined;
  }

  /** People of both orgs decide about what waits for them. */
  #approve(): void {
    this.clock.after(PEOPLE_LOOK_MS, () => {
      for (const org of ORGS) void this.#decide(org).catch(() => undefined);
      this.#approve();
    });
  }

  async #decide(org: OrgName): Promise<void> {
    const node = this.hostsOf(org).find(({ node: running }) => running?.orchestrator !== undefined)?.node;
    if (node === undefined) return;
    const { replica, runtime } = node;
    const parts = {
      journal: replica,
      tables: replica.tables,
      runtime,
      org,
      isWanted: () => true,
      addresses: ADDRESSES,
    };
    const approvals = new Approvals(parts);
    for (const { subject, textHash } of (await approvals.list({ limit: 20 })).items) {
      const verdict = this.#chance.percent(80) ? 'approved' : 'denied';
      await approvals.decide({ subject, hash: textHash, verdict, by: 'a person' });
    }
  }

  #backUp(): void {
    for (const { disk, files, backups } of this.hosts.values()) {
      backups.push({ at: this.clock.now, length: disk.backupLength, files: { ...files } });
    }
    this.clock.after(BACKUP_EVERY_MS, () => this.#backUp());
  }

  #network(org: OrgName): SimNetwork {
    const network = this.#networks.get(org);
    if (network === undefined) throw new Error(`${org} has no network`);
    return network;
  }

  #authority(org: string): Authority {
    const authority = this.authorities.get(org);
    if (authority === undefined) throw new Error(`there is no ${org}`);
    return authority;
  }
}

function standpointOf(host: OrgHost | undefined): Standpoint | undefined {
  if (host?.node === undefined) return undefined;
  const { tables } = host.node.replica;
  const broughtBy = (org: string, day: string) =>
    host.disk.eventIds().flatMap((id) => {
      const row = id.startsWith(`org-${org}:`) ? getRow(tables, 'ids', id) : undefined;
      if (row === undefined) return [];
      const { at, origin } = row;
      // An event that follows an approval is the same task.
      return formatUtcDay(at) !== day || id.endsWith('.approved') ? [] : [{ id, isOwn: origin === host.identity.peer }];
    });
  return { terms: host.node.terms(), broughtBy };
}
