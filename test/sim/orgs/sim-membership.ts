import { SignedCredentials } from '../../../daemon/adapters/credentials/credentials.ts';
import { isRenewalDue } from '../../../daemon/adapters/credentials/issue.ts';
import { CredentialRecord } from '../../../daemon/adapters/credentials/record.ts';
import { readUnverifiedClaims } from '../../../daemon/adapters/credentials/signatures.ts';
import type { Credential, SignedRevocations } from '../../../protocols/orgs/credential.ts';
import type { OrgPolicy } from '../../../roles/ports/orgs/org-policy.ts';
import type { Identity, Runtime } from '../../../roles/ports/runtime.ts';
import { NETWORK } from './authority.ts';
import { ForgetfulRecord, type OrgPlant } from './plants.ts';

type SavedRecord = ConstructorParameters<typeof CredentialRecord>[1];

/** What a node keeps about credentials in its data directory. */
export interface CredentialFiles {
  credential: Credential | undefined;
  record: SavedRecord;
}

/** What an issuer answers to a node that shows its credential. */
export interface IssuerAnswer {
  readonly credential?: Credential;
  readonly revocations: readonly SignedRevocations[];
}

export interface SimMembershipParts {
  readonly org: string;
  readonly plant: OrgPlant | undefined;
  readonly identity: Identity;
  readonly runtime: Runtime;
  readonly policy: Pick<OrgPolicy, 'orgs'>;
  readonly ownKey: string;
  readonly files: CredentialFiles;
  /** Lists of revocations that people have copied into this node's folder. */
  readonly lists: () => readonly SignedRevocations[];
  /** Asks the issuer of the org. @throws if it cannot be reached or refuses */
  readonly enrol: (shown: Credential | undefined, isDue: boolean) => Promise<IssuerAnswer>;
  /** Called once a list of revocations is saved. */
  readonly learnt: (record: CredentialRecord) => void;
}

/** As in daemon/adapters/credentials/membership.ts. */
const LOOK_MS = 2_000;
const ASK_MS = 20_000;

/**
 * Does what `Membership` does, without files and HTTP: reads lists, asks the issuer, and keeps what that answers.
 * Credentials and the record of revocations are the real ones.
 */
export class SimMembership {
  readonly credentials: SignedCredentials;
  readonly record: CredentialRecord;
  readonly #parts: SimMembershipParts;
  readonly #read = new Set<string>();

  constructor(parts: SimMembershipParts) {
    const { org, plant, identity, runtime, policy, ownKey, files } = parts;
    this.#parts = parts;
    const save = async (record: NonNullable<SavedRecord>) => {
      files.record = record;
      parts.learnt(this.record);
    };
    const Kind = plant === 'old revocation list accepted' ? ForgetfulRecord : CredentialRecord;
    this.record = new Kind(save, files.record);
    const keysOf = (name: string) =>
      name === org ? [ownKey] : (policy.orgs().find((each) => each.name === name)?.keys ?? []);
    this.credentials = new SignedCredentials(
      { org, network: NETWORK },
      { identity, runtime, keysOf, record: this.record, own: () => files.credential },
    );
  }

  async start(): Promise<void> {
    await this.#look();
    this.#parts.runtime.after(0, () => void this.#ask());
  }

  async #look(): Promise<void> {
    const { lists, runtime } = this.#parts;
    for (const signed of lists()) {
      if (this.#read.has(signed.list)) continue;
      if ((await this.credentials.learn(signed)) === undefined) this.#read.add(signed.list);
    }
    runtime.after(LOOK_MS, () => void this.#look());
  }

  async #ask(): Promise<void> {
    const { files, runtime, enrol } = this.#parts;
    const claims = files.credential && readUnverifiedClaims(files.credential.node);
    const mustRenew = claims === undefined || isRenewalDue(claims, runtime.wall() / 1_000);
    try {
      const { credential, revocations } = await enrol(files.credential, mustRenew);
      for (const list of revocations) await this.credentials.learn(list);
      if (credential !== undefined) {
        files.credential = credential;
        this.credentials.notifyChange();
      }
    } catch {
      // The issuer is away, or does not accept the credential. It is asked again.
    }
    runtime.after(ASK_MS, () => void this.#ask());
  }
}
