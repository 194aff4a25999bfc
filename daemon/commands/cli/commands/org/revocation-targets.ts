import * as z from 'zod';
import type { PeerView } from '#protocols/api/operator.ts';
import { MeshError } from '#protocols/errors.ts';
import { PeerIdSchema } from '#protocols/ids.ts';
import { KeyIdSchema } from '#protocols/orgs/credential.ts';
import { shortPeer } from '../../output/humanize.ts';

/** What an operand of `org revoke` refers to. */
export interface RevocationTarget {
  readonly kind: 'node' | 'credential' | 'issuer';
  /** As it appears in the revocation list. */
  readonly id: string;
  /** The node itself or the holder of the credential, if the running node knows it. */
  readonly node?: PeerView;
}

export interface KnownNodes {
  /** Undefined if no node of the org responds. */
  readonly nodes: readonly PeerView[] | undefined;
  /** Whether to accept a full id that matches none of the nodes. */
  readonly mayBeUnknown: (id: string) => boolean;
}

/** The suffix of a peer id as `explain` prints it, with or without the ellipsis. */
const SHORT_ID = /^(?:…|\.{3})?(\w{8,})$/;

/** @throws MeshError `not-found`, `node-ambiguous` */
export function resolveTarget(text: string, { nodes, mayBeUnknown }: KnownNodes): RevocationTarget {
  const suffix = SHORT_ID.exec(text)?.[1];
  const matches = (nodes ?? []).filter(
    ({ name, peer }) => name === text || (suffix !== undefined && peer.endsWith(suffix)),
  );
  if (matches.length > 1) {
    const listed = matches.map(({ name, peer, state }) => `${name} ${shortPeer(peer)} (${state})`);
    throw new MeshError('node-ambiguous', { name: text, nodes: listed.join(', ') });
  }
  if (matches[0] !== undefined) return { kind: 'node', id: matches[0].peer, node: matches[0] };
  const holder = nodes?.find(({ credential }) => credential?.id === text);
  if (holder !== undefined) return { kind: 'credential', id: text, node: holder };
  const kind = classifyId(text);
  // Nodes forget an issuing key once they have renewed their credentials, but a stolen copy still works.
  if (kind === 'issuer' || (kind && (nodes === undefined || mayBeUnknown(text)))) return { kind, id: text };
  const fix = suggestFix(kind !== undefined, nodes !== undefined);
  throw new MeshError('not-found', { what: 'node or credential', id: text }, { fix: `Nothing was revoked. ${fix}` });
}

function classifyId(id: string): RevocationTarget['kind'] | undefined {
  // Peer ids of Ed25519 keys have 52 characters, key ids 43.
  if (KeyIdSchema.safeParse(id).success) return 'issuer';
  if (PeerIdSchema.safeParse(id).success) return 'node';
  return z.uuid().safeParse(id).success ? 'credential' : undefined;
}

function suggestFix(isFullId: boolean, isNodeRunning: boolean): string {
  if (!isNodeRunning)
    return 'Names and short ids require a running node of the org. Start one, or pass the full peer id.';
  const list = '`mindmesh org nodes -o wide` lists names and ids.';
  return isFullId ? `${list} Use --force to revoke an id that this node does not know.` : list;
}
