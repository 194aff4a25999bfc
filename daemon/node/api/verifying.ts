import { headBytes } from '../../../protocols/records/log-chain.ts';
import type { VerifyParts } from '../../../roles/operator/verify/verify.ts';
import type { KnownOrg } from '../../../roles/ports/org-policy.ts';
import type { Identity } from '../../../roles/ports/runtime.ts';
import { openEarlierProof } from '../../credentials/earlier-proof.ts';
import type { Store } from '../../store/level.ts';

export interface VerifyingParts {
  readonly store: Pick<Store, 'disk' | 'tables'>;
  readonly identity: Pick<Identity, 'verify'>;
  /** The orgs whose signatures can be checked. */
  readonly orgPolicy: { orgs(): readonly Pick<KnownOrg, 'name' | 'keys' | 'network'>[] };
}

/** Joins what `mindmesh audit verify` needs. @param self this org and its `mesh.network` */
export function verifyingParts(
  { store: { disk, tables }, identity: { verify }, orgPolicy }: VerifyingParts,
  { org, network }: { readonly org: string; readonly network: string },
): VerifyParts {
  const known = (name: string) => orgPolicy.orgs().find((each) => each.name === name);
  const keys = {
    keysOf: (name: string) => known(name)?.keys ?? [],
    networkOf: (name: string) => known(name)?.network ?? network,
    verify,
  };
  return {
    org,
    disk,
    tables,
    isSigned: (head) => verify(head.origin, headBytes(head), head.signature),
    openProof: (proof, expected) => openEarlierProof(proof, expected, keys),
  };
}
