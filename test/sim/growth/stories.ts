import { ADDED, ALL_GENERALS, type GrowthNode, type Plan, type Work } from './plan.ts';

export interface Story extends Pick<Plan, 'work' | 'down'> {
  /** What these nodes have or lack, unlike a node in `eu` with everything. */
  readonly home?: Partial<GrowthNode>;
  readonly added: Partial<GrowthNode>;
  /** What the aggregator and orchestrator has. It needs a credential to confirm the author of a command. */
  readonly gate?: Partial<GrowthNode>;
}

export const BARE = { credential: 'none', model: false, sandbox: false, tools: false } as const;
export const PROVERS = ['code-review', 'developer'];
export const PROOFS = twice({ is: 'pull', change: 'flaw', command: 'prove' });

/** Two of them reach both nodes of a rotation. */
export function twice(work: Work): readonly Work[] {
  return [work, work];
}

/** Returns the plan of a mesh with one node for generals, to which another is added. */
export function toPlan({ home, added, gate, ...story }: Story): Plan {
  const node = (name: string, fields: Partial<GrowthNode> = {}): GrowthNode => ({
    ...{ name, cluster: 'eu', roles: ['general'], release: 'current', generals: ALL_GENERALS },
    ...{ credential: 'write', model: true, sandbox: true, tools: true },
    ...fields,
  });
  const first = node('gate', { ...BARE, ...gate, cluster: 'us', roles: ['aggregator', 'orchestrator'], generals: [] });
  return { seed: 1, nodes: [first, node('home', home)], added: node(ADDED, added), ...story };
}
