import { CredentialRecord } from '../../../daemon/adapters/credentials/record.ts';
import { readUnverifiedClaims } from '../../../daemon/adapters/credentials/signatures.ts';
import { hasCode } from '../../../protocols/errors.ts';
import type { Credentials } from '../../../roles/ports/orgs/credentials.ts';
import type { OrgPolicy, ShareDecision } from '../../../roles/ports/orgs/org-policy.ts';

/** Deliberate bugs between orgs, each of which the simulator must detect. */
export const ORG_PLANTS = [
  'the card names the org',
  'share not asked again',
  'old revocation list accepted',
  'quota counted after the work',
  'open connections not checked again',
] as const;
export type OrgPlant = (typeof ORG_PLANTS)[number];

/** With one plant, a node belongs to the org that it names itself, whoever certified its issuer. */
export function plantedCredentials(plant: OrgPlant | undefined, real: Credentials): Credentials {
  return {
    own: () => real.own(),
    revocations: () => real.revocations(),
    learn: (signed, org) => real.learn(signed, org),
    onChange: (listener) => real.onChange(listener),
    sign: (type, claims) => real.sign(type, claims),
    open: (signed, type, peer) => real.open(signed, type, peer),
    problemOf: (holder) => (plant === 'open connections not checked again' ? undefined : real.problemOf(holder)),
    check: async (credential, peer, role) => {
      try {
        return await real.check(credential, peer, role);
      } catch (error) {
        const claims = readUnverifiedClaims(credential.node);
        const isOtherOrg = hasCode(error, 'credential-refused') && /it names the org/.test(error.message);
        if (plant !== 'the card names the org' || !isOtherOrg || claims === undefined) throw error;
        const { iss: org, jti: id, roles, cluster, generals, exp } = claims;
        return { org, peer, id, issuer: '', roles, cluster, generals, expiresAt: exp * 1_000 };
      }
    },
  };
}

/** @param openFor returns how many tasks of an org are open here */
export function plantedPolicy(
  plant: OrgPlant | undefined,
  real: OrgPolicy,
  openFor: (org: string) => number,
): OrgPolicy {
  const shared = new Map<string, ShareDecision>();
  return {
    orgs: () => real.orgs(),
    onChange: (listener) => real.onChange(listener),
    isShared: (org, general) => real.isShared(org, general),
    isAlwaysPublished: (org, general) => real.isAlwaysPublished(org, general),
    isAccepted: (org, general) => real.isAccepted(org, general),
    accept: (org, offer) => real.accept(org, offer),
    share: (org, general, event) => {
      const decision = shared.get(event.id) ?? real.share(org, general, event);
      if (plant === 'share not asked again' && decision.allowed) shared.set(event.id, decision);
      return decision;
    },
    quotaOf: (org) => {
      const quota = real.quotaOf(org);
      if (plant !== 'quota counted after the work' || quota.offers === undefined) return quota;
      return { ...quota, offers: quota.offers + openFor(org) };
    },
  };
}

/** Takes every list for the newest one of its signer. */
export class ForgetfulRecord extends CredentialRecord {
  #order = 1_000_000;

  override add(row: Parameters<CredentialRecord['add']>[0]): Promise<void> {
    return super.add({ ...row, claims: { ...row.claims, seq: ++this.#order } });
  }
}
