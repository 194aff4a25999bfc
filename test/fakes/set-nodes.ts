import { CredentialRecord } from '../../daemon/adapters/credentials/record.ts';
import { RevokedNodes } from '../../daemon/adapters/credentials/revoked-nodes.ts';
import type { DefinitionFile } from '../../protocols/definitions/definitions.ts';
import type { SetStamp } from '../../protocols/definitions/set-stamp.ts';
import { digestFiles, encodeSignedFields, type SignedSet } from '../../protocols/definitions/signed-set.ts';
import type { RevocationClaims } from '../../protocols/orgs/credential.ts';
import { AppliedSets } from '../../roles/replica/definitions/applied-sets.ts';
import { cardOf, peerNamed } from './cards.ts';
import { fakeIdentity } from './fake-identity.ts';
import type { MemoryDisk } from './memory-disk.ts';
import { cardRecord } from './records.ts';
import { SimReplicas } from './sim-replicas.ts';
import { Sweeps } from './sweeps.ts';
import { FakeWriterCredentials, fakeCredential } from './writer-credentials.ts';

/** Retention. The simulation takes long for days. */
const KEEP_MS = 2 * 60_000;
const ORG = cardOf('any').org;

/** Returns a set with one reviewer. */
export function reviewerFiles(instructions: string): DefinitionFile[] {
  return [{ name: 'billing.md', text: `---\nwhen:\n  paths: [billing/]\n---\n${instructions}\n` }];
}

/** Returns a set with any claims, as a node that runs other code could sign it. */
export function signSet(name: string, fields: Partial<SignedSet> = {}, org = ORG): SignedSet {
  const lists = { ancestors: [], knownLosers: [], removedReviews: [] };
  const set = { version: 1, by: name, at: 0, writer: peerNamed(name), ...lists, files: reviewerFiles(name), ...fields };
  const bytes = encodeSignedFields({ ...set, filesDigest: digestFiles(set.files) }, org);
  return { signature: Buffer.from(fakeIdentity(peerNamed(name)).sign(bytes)).toString('hex'), ...set };
}

export function credentialOf(name: string, roles: readonly string[]): NonNullable<SignedSet['credential']> {
  const { credential, issuer } = fakeCredential(peerNamed(name), { roles });
  return { node: credential, issuer };
}

/** Replicas with applied sets. Nodes whose names start with `ops` have an orchestrator's credential. */
export class SetNodes {
  readonly sim = new SimReplicas({ keepMs: KEEP_MS, credentials: (name) => createCredentials(name) });
  readonly sweeps = new Sweeps(this.sim, KEEP_MS);
  readonly #revocations = new CredentialRecord(() => Promise.resolve());

  of(name: string): AppliedSets {
    const sets = this.sweeps.definitions.get(this.sim.node(name));
    if (sets === undefined) throw new Error(`${name} was not started with its sets`);
    return sets;
  }

  /** Starts a node and connects it to all others. */
  async boot(name: string, { from = ['orchestrators'], disk }: BootOptions = {}): Promise<AppliedSets> {
    const sets = await this.bootAlone(name, { from, disk });
    this.sim.connectAll();
    await this.sim.clock.advance(15_000);
    return sets;
  }

  async bootAlone(name: string, { from = ['orchestrators'], disk }: BootOptions = {}): Promise<AppliedSets> {
    const node = await this.sim.boot(name, disk);
    const { replica, runtime, peer } = node;
    const revocations = new RevokedNodes({ org: ORG }, { record: this.#revocations, lastShownBy: () => undefined });
    const parts = { identity: fakeIdentity(peer), runtime, credentials: createCredentials(name), revocations };
    const sets = new AppliedSets({ card: cardOf(name), from }, { ...parts, journal: replica, tables: replica.tables });
    await sets.load();
    this.sweeps.definitions.set(node, sets);
    return sets;
  }

  async apply(name: string, instructions: string): Promise<SetStamp> {
    const sets = this.of(name);
    const stamp = await sets.write({ files: reviewerFiles(instructions), by: name, replaces: sets.newest()?.id });
    await this.sim.clock.advance(500);
    return stamp;
  }

  /** Writes any set into the log of a node. */
  async record(name: string, definitions: SignedSet, at = this.sim.node(name).runtime.wall()): Promise<void> {
    await this.sim.append(name, cardRecord(name, { at, definitions }));
    await this.sim.clock.advance(500);
  }

  /** Gives every node a revocation list that the root has signed. */
  async revoke(revoked: Partial<RevocationClaims>): Promise<void> {
    const claims = { iss: ORG, seq: 1, iat: 0, peers: [], credentials: [], issuers: [], ...revoked };
    await this.#revocations.add({ signer: 'root', isRoot: true, claims, signed: { list: '' } });
    for (const name of this.sim.names) await this.of(name).load();
  }

  /** Lets retention periods pass, with the sweeps that nodes make in that time. */
  async outlive(periods: number): Promise<void> {
    for (let sweep = 0; sweep < 4 * periods; sweep++) await this.sweeps.later(KEEP_MS / 4);
  }
}

interface BootOptions {
  readonly from?: readonly string[];
  readonly disk?: MemoryDisk;
}

function createCredentials(name: string): FakeWriterCredentials {
  const roles = [name.startsWith('ops') ? 'orchestrator' : 'general'];
  return new FakeWriterCredentials(fakeCredential(peerNamed(name), { roles }));
}
