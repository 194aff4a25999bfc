import type { PeerView } from '#protocols/api/operator.ts';
import type { SetRulings } from '#protocols/orgs/credential.ts';
import { describeUnenforcedRevocations } from '#protocols/orgs/revocation.ts';
import type { RevocationTarget } from './revocation-targets.ts';

export interface RevocationOutcome {
  readonly targets: readonly RevocationTarget[];
  readonly isChanged: boolean;
  /** The running node has the list. */
  readonly isApplied: boolean;
  /** Undefined if no node of the org responds. */
  readonly nodes: readonly PeerView[] | undefined;
  /** Whether the configuration has `mesh.secret`. */
  readonly hasSecret: boolean;
  /** Names of the live nodes that do not enforce the list. */
  readonly missing: readonly string[];
  /** Public root keys of the org. */
  readonly keys: readonly string[];
  readonly sets?: SetRulings;
}

const ROTATE_SECRET_HINT =
  'Replace mesh.secret on all other nodes (DATA_DIR/org/mesh-secret where an invite has set it) and restart them, or give each a credential: docs/credentials.md#revoke-a-node.';

const SPARED_SET_NOTE =
  'The applied generals and routes stay in effect. If the revoked node or key was compromised, check who applied them (`mindmesh generals`), or replace them with `mindmesh apply`.';

/** Describes what `org revoke` did, and what remains to be done to keep the revoked nodes out. */
export function buildRevocationNotes(outcome: RevocationOutcome): string[] {
  const { targets, isChanged, isApplied } = outcome;
  return [
    ...(isChanged ? [] : ['Nothing changed: everything was already revoked.']),
    ...(isApplied
      ? [...targets.flatMap((target) => describeEffect(target, outcome)), ...missingNotes(outcome)]
      : ['No running node has confirmed this revocation list. To apply it, copy the file to DATA_DIR/org/ of a node.']),
    ...(outcome.sets?.spared.length ? [SPARED_SET_NOTE] : []),
    ...secretNotes(outcome),
    ...targets.flatMap(issuerNotes),
  ];
}

function describeEffect({ kind, id, node }: RevocationTarget, { missing }: RevocationOutcome): string[] {
  if (kind === 'issuer') return [];
  const refused = `${node?.name ?? id} is rejected${missing.length > 0 ? ' only by some nodes' : ''}`;
  if (kind === 'credential') {
    return node === undefined ? [] : [`${refused} until it has a new credential. To readmit it, invite it again.`];
  }
  return [
    `${refused} from now on. Stop the node if you can: it still has its events, tokens and model keys, and can use them.`,
  ];
}

function missingNotes({ missing, keys }: RevocationOutcome): string[] {
  if (missing.length === 0) return [];
  const { message, fix } = describeUnenforcedRevocations(missing, keys);
  return [`The revocation is incomplete: ${message}. ${fix}`];
}

function secretNotes({ targets, nodes, hasSecret }: RevocationOutcome): string[] {
  if (targets.every(({ kind }) => kind === 'issuer')) return [];
  if (nodes === undefined && !hasSecret) {
    return [
      `If the mesh has a secret and requires no credentials, a revoked node can rejoin with a new key. ${ROTATE_SECRET_HINT}`,
    ];
  }
  if (!hasSecret || nodes?.some(({ credential }) => credential?.required)) return [];
  return [`A revoked node still knows mesh.secret, and can rejoin with a new key. ${ROTATE_SECRET_HINT}`];
}

function issuerNotes({ kind, id, node }: RevocationTarget): string[] {
  if (kind === 'issuer') {
    return [
      `Everything signed by the issuing key ${id} is now invalid. Invite its nodes again (\`mindmesh org nodes\` lists them), and repeat its revocations with the root key.`,
    ];
  }
  if (node?.credential?.issues !== true) return [];
  return [
    `${node.name} has the issuing key, and can issue itself a new credential. On the machine with the root key, rotate the issuing key (\`mindmesh org issuer\`), then revoke the old key together with this node.`,
  ];
}
