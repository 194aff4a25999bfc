import type { PeerView } from '#protocols/api/operator.ts';
import { PeerIdSchema } from '#protocols/ids.ts';
import type { SetRulings } from '#protocols/orgs/credential.ts';
import type { RevocationTarget } from './revocation-targets.ts';

/**
 * Returns what new revocations mean for applied sets (T12). Running sets stay in effect, like all earlier work of a
 * revoked node: otherwise a revocation would remove reviews.
 * @param now Unix time in seconds
 */
export function ruleOnSets(
  targets: readonly RevocationTarget[],
  nodes: readonly Pick<PeerView, 'peer' | 'self' | 'definitions'>[],
  now: number,
): SetRulings {
  const writers = new Set<string>(targets.map(({ id, node }) => node?.peer ?? id));
  const hasIssuer = targets.some(({ kind }) => kind === 'issuer');
  const spared = nodes.flatMap(({ peer, self, definitions }) => {
    const running = definitions?.running;
    if (running === undefined || writers.has(peer)) return [];
    // A stolen issuing key lets any node sign a set, so only this node's report counts then.
    return writers.has(running.writer) || (hasIssuer && self) ? [{ id: running.id, writer: running.writer }] : [];
  });
  const holders = targets.flatMap(({ kind, node }) =>
    kind === 'credential' && node ? [{ peer: PeerIdSchema.parse(node.peer), issuedBefore: Math.floor(now) }] : [],
  );
  return { spared: [...new Map(spared.map((set) => [`${set.id} ${set.writer}`, set])).values()], holders };
}
