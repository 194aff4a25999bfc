import { ALL_ORCHESTRATORS, type SetRefusal } from '#protocols/definitions/set-report.ts';
import { encodeSignedFields, type SetHeader } from '#protocols/definitions/signed-set.ts';
import { shortenSetId } from '#protocols/display/set-text.ts';
import type { SetRevocations, SetWriter } from '../../ports/orgs/set-revocations.ts';
import type { WriterCredentials } from '../../ports/orgs/writer-credentials.ts';
import type { Identity } from '../../ports/runtime.ts';

export interface SetTrustOptions {
  readonly org: string;
  /** `definitions.from`. */
  readonly from: readonly string[];
}

export interface SetTrustParts {
  readonly identity: Identity;
  /** Default: no credential is valid. */
  readonly credentials?: WriterCredentials;
  /** Default: nothing is revoked. */
  readonly revocations?: SetRevocations;
}

/** Returns why a set does not count on this node; undefined if it does (T12). The log that carried it is irrelevant. */
export function findSetRefusal(set: SetHeader, options: SetTrustOptions, parts: SetTrustParts): SetRefusal | undefined {
  if (parts.identity.verify(set.writer, encodeSignedFields(set, options.org), Buffer.from(set.signature, 'hex')))
    return findWriterRefusal(set, options, parts);
  return {
    reason: 'forged',
    problem: 'the set is not signed by the node that it names, or was applied in another org',
    fix: `If you have changed node.org, run \`mindmesh apply DIR\` again; \`mindmesh generals export DIR --set ${shortenSetId(set)}\` restores the files, which you should read first. Otherwise find out which node recorded it, and revoke that node.`,
  };
}

/** Returns why the sets of a writer do not count on this node. The roles that a node announces are irrelevant. */
export function findWriterRefusal(
  set: SetWriter,
  { from }: SetTrustOptions,
  parts: SetTrustParts,
): SetRefusal | undefined {
  const { writer } = set;
  if (parts.revocations?.isWriterRevoked(set)) {
    const fix = 'Run `mindmesh apply` on another orchestrator.';
    return { reason: 'revoked-writer', problem: `the applying node ${writer} or its credential is revoked`, fix };
  }
  if (from.includes(writer)) return undefined;
  const gap = findCredentialGap(set, parts);
  if (gap === undefined && from.includes(ALL_ORCHESTRATORS)) return undefined;
  const entry = gap === undefined ? ALL_ORCHESTRATORS : writer;
  const fix = `To accept sets from that node, add ${entry} to definitions.from and restart.`;
  if (from.length === 0) return { reason: 'not-opted-in', problem: 'definitions.from is empty', fix };
  const detail = from.includes(ALL_ORCHESTRATORS) ? `, and ${gap}` : '';
  return { reason: 'untrusted-writer', problem: `definitions.from does not list the applying node${detail}`, fix };
}

/** Expiry is ignored, as for every record: a set must still count a year later. */
function findCredentialGap(set: SetWriter, parts: SetTrustParts): string | undefined {
  const { writer, credential } = set;
  if (credential === undefined) return 'that node has no credential';
  if (!parts.credentials?.keys) return 'its credential cannot be verified without a credential or org.keys';
  const rights = parts.credentials.rightsOf({ credential: credential.node, issuer: credential.issuer }, writer);
  if (rights === undefined) return 'its credential is not signed by this org';
  if (parts.revocations?.isIssuerRevoked(set)) return 'the issuing key of its credential is revoked';
  return rights.roles.includes('orchestrator') ? undefined : 'its credential does not have the role orchestrator';
}
