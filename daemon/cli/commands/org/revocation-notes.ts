import type { PeerView } from '../../../../protocols/api/operator.ts';
import { describeUnenforcedRevocations } from '../../../../protocols/orgs/revocation.ts';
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
}

const ROTATE_SECRET_HINT =
  'Replace mesh.secret on all other nodes (DATA_DIR/org/mesh-secret on those that joined with an invite) and restart them, or require credentials: docs/organisations.md#revoke-a-node.';

/** Describes what `org revoke` did, and what remains to be done to keep the revoked nodes out. */
export function buildRevocationNotes(outcome: RevocationOutcome): string[] {
  const { targets, isChanged, isApplied } = outcome;
  return [
    ...(isChanged ? [] : ['Nothing changed: all of this was revoked before.']),
    ...(isApplied
      ? [...targets.flatMap((target) => describeEffect(target, outcome)), ...missingNotes(outcome)]
      : [
          'No running node was seen to have this list. It takes effect once a node finds the file in its DATA_DIR/org/.',
        ]),
    ...secretNotes(outcome),
    ...targets.flatMap(issuerNotes),
  ];
}

function describeEffect({ kind, id, node }: RevocationTarget, { missing }: RevocationOutcome): string[] {
  if (kind === 'issuer') return [];
  const refused = `${node?.name ?? id} is refused${missing.length > 0 ? ' only by some nodes' : ''}`;
  if (kind === 'credential') {
    return node === undefined ? [] : [`${refused} until it shows a new credential: invite it again.`];
  }
  return [`${refused} from now on. Stop it if you can: it keeps its events, tokens and model keys, and can use them.`];
}

function missingNotes({ missing, keys }: RevocationOutcome): string[] {
  if (missing.length === 0) return [];
  const { message, fix } = describeUnenforcedRevocations(missing, keys);
  return [`Not complete: ${message}. ${fix}`];
}

function secretNotes({ targets, nodes, hasSecret }: RevocationOutcome): string[] {
  if (targets.every(({ kind }) => kind === 'issuer')) return [];
  if (nodes === undefined && !hasSecret) {
    return [
      `If the mesh has a secret and requires no credentials, a revoked node can return with a new key. ${ROTATE_SECRET_HINT}`,
    ];
  }
  if (!hasSecret || nodes?.some(({ credential }) => credential?.required)) return [];
  return [`A revoked node still knows mesh.secret, and can return with a new key. ${ROTATE_SECRET_HINT}`];
}

function issuerNotes({ kind, id, node }: RevocationTarget): string[] {
  if (kind === 'issuer') {
    return [
      `What the issuing key ${id} signed no longer counts: invite its nodes again (\`mindmesh org nodes\` lists them), and repeat its revocations with the root key.`,
    ];
  }
  if (node?.credential?.issues !== true) return [];
  return [
    `${node.name} has the issuing key, and can give itself a new credential. Replace the key (\`mindmesh org issuer\`), then revoke the old one together with this node, where the root key is.`,
  ];
}
