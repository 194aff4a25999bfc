import type { Concern } from '#protocols/api/operator.ts';
import { ERRORS } from '#protocols/errors.ts';
import { type ConcernFacts, type RefusedJoin, warning } from './concern.ts';
import { formatTime } from './work.ts';

export function checkRefusedJoins({ refusedJoins = [] }: Pick<ConcernFacts, 'refusedJoins'>): Concern[] {
  return refusedJoins.map((refusal) => {
    const { peer, name = peer, cluster, at } = refusal;
    const { who, why, fix } = describeRefusal(refusal);
    return warning(
      'org',
      `${who} was refused at ${formatTime(at)} when it tried to join the cluster ${cluster}: ${why}`,
      `${fix} To dismiss this warning, run \`mindmesh peers forget ${name}\` on this node.`,
    );
  });
}

function describeRefusal({ reason, peer, holder, name, roles, cluster }: RefusedJoin) {
  const invite = `a new invite (\`mindmesh org invite --roles ${roles.join(',')} --cluster ${cluster}\`)`;
  const node = `the node ${name ?? peer}`;
  switch (reason) {
    case 'expired':
      return { who: node, why: 'its invite has expired', fix: `Join with ${invite}.` };
    case 'revoked':
      return { who: node, why: 'it is revoked', fix: ERRORS['node-revoked'].fix };
    case 'used':
      return {
        who: 'a node',
        why: `its invite was already used by ${name ?? holder}`,
        fix: `An invite admits one node key, and a node that lost its volume has a new key. Join with ${invite}.`,
      };
  }
}
