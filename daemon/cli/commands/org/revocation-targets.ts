import * as z from 'zod';
import type { PeerView } from '../../../../protocols/api/operator.ts';
import { KeyIdSchema } from '../../../../protocols/credential.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import { PeerIdSchema } from '../../../../protocols/ids.ts';
import { shortPeer } from '../../output/words.ts';

/** What an operand of `org revoke` means. */
export interface Target {
  readonly kind: 'node' | 'credential' | 'issuer';
  /** As the list of revocations has it. */
  readonly id: string;
  /** The node that is meant or has the credential, if the running node knows it. */
  readonly node?: PeerView;
}

export interface Known {
  /** Undefined if no node of the org answers. */
  readonly nodes: readonly PeerView[] | undefined;
  /** Whether a whole id counts although none of the nodes has it. */
  readonly mayBeUnknown: (id: string) => boolean;
}

/** The end of a peer id as `explain` prints it, with or without the ellipsis. */
const SHORT_ID = /^(?:…|\.{3})?(\w{8,})$/;

/** @throws MeshError `not-found`, `node-ambiguous` */
export function targetOf(text: string, { nodes, mayBeUnknown }: Known): Target {
  const end = SHORT_ID.exec(text)?.[1];
  const named = (nodes ?? []).filter(({ name, peer }) => name === text || (end !== undefined && peer.endsWith(end)));
  if (named.length > 1) {
    const listed = named.map(({ name, peer, state }) => `${name} ${shortPeer(peer)} (${state})`);
    throw new MeshError('node-ambiguous', { name: text, nodes: listed.join(', ') });
  }
  if (named[0] !== undefined) return { kind: 'node', id: named[0].peer, node: named[0] };
  const holder = nodes?.find(({ credential }) => credential?.id === text);
  if (holder !== undefined) return { kind: 'credential', id: text, node: holder };
  const kind = kindOf(text);
  // Nodes forget an issuing key once they have renewed their credentials, but a thief does not.
  if (kind === 'issuer' || (kind && (nodes === undefined || mayBeUnknown(text)))) return { kind, id: text };
  const fix = fixOf(kind !== undefined, nodes !== undefined);
  throw new MeshError('not-found', { what: 'node or credential', id: text }, { fix: `Nothing was revoked. ${fix}` });
}

function kindOf(id: string): Target['kind'] | undefined {
  // Peer ids of Ed25519 keys have 52 characters, key ids 43.
  if (KeyIdSchema.safeParse(id).success) return 'issuer';
  if (PeerIdSchema.safeParse(id).success) return 'node';
  return z.uuid().safeParse(id).success ? 'credential' : undefined;
}

function fixOf(isWholeId: boolean, isAnswered: boolean): string {
  if (!isAnswered) return 'Names and short ids need a running node of the org: start it, or give the whole peer id.';
  const list = '`mindmesh org nodes -o wide` lists names and ids.';
  return isWholeId ? `${list} With --force, an id is revoked although this node does not know it.` : list;
}
