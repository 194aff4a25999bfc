import type { VerifyParts } from '#operator/verify/verify.ts';
import { headBytes } from '#protocols/records/log-chain.ts';
import type { KnownOrg } from '#roles/ports/orgs/org-policy.ts';
import type { Identity } from '#roles/ports/runtime.ts';
import { verifyStoredAttestation } from '../../adapters/credentials/stored-proof.ts';
import type { Store } from '../../adapters/store/level.ts';

export interface VerifyingParts {
  readonly store: Pick<Store, 'disk' | 'tables'>;
  readonly identity: Pick<Identity, 'verify'>;
  /** The orgs whose signatures can be checked. */
  readonly orgPolicy: { orgs(): readonly Pick<KnownOrg, 'name' | 'keys' | 'network'>[] };
}

/** Composes the dependencies of `mindmesh audit verify`. @param self this org and its `mesh.network` */
export function composeVerifyParts(
  { store: { disk, tables }, identity: { verify }, orgPolicy }: VerifyingParts,
  { org, network }: { readonly org: string; readonly network: string },
): VerifyParts {
  const findOrg = (name: string) => orgPolicy.orgs().find((each) => each.name === name);
  const keys = {
    keysOf: (name: string) => findOrg(name)?.keys ?? [],
    networkOf: (name: string) => findOrg(name)?.network ?? network,
    verify,
  };
  return {
    org,
    disk,
    tables,
    isSigned: (head) => verify(head.origin, headBytes(head), head.signature),
    openAttestation: (proof, expected) => verifyStoredAttestation(proof, expected, keys),
  };
}
