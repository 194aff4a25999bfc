import { NODE_LEVEL, type NodeCard } from '../../../protocols/presence.ts';
import type { Result } from '../../../protocols/work/result.ts';
import type { Syntax } from '../../../roles/ports/code/syntax.ts';
import type { Workspace, Workspaces } from '../../../roles/ports/code/workspace.ts';
import { buildObject, createCluster } from '../../support/node-tools/cluster.ts';
import type { History } from '../month/history.ts';
import { rewriteResults } from '../month/rewrite-results.ts';
import type { NodeSpec } from '../whole/schedule.ts';
import type { Office } from '../whole/sim-node.ts';
import type { GrowthNode } from './plan.ts';

/** The only pod of a cluster has this name, followed by that of the cluster. */
export const POD_PREFIX = 'pod-of-';

/** How the card of each release differs from the current one. */
const CARDS: Readonly<Record<GrowthNode['release'], Partial<NodeCard>>> = {
  current: { level: NODE_LEVEL },
  '78c75dc7': { level: 2, sandbox: undefined },
  '17d5b54b': { level: undefined, sandbox: undefined, reconcilesSince: undefined },
};

/** Returns a node with the card that daemon/node/core.ts builds for it. */
export function toNodeSpec(node: GrowthNode): NodeSpec {
  const { name, cluster, roles, credential, generals, release } = node;
  const card: Partial<NodeCard> = {
    roles: [...roles],
    asksGitHub: credential === 'none' ? undefined : true,
    writes: credential === 'write' ? ['comment', 'review', 'check-run'] : undefined,
    answersQuestions: credential === 'write' ? true : undefined,
    models: node.model ? ['scripted/reviewer'] : [],
    sandbox: node.sandbox,
    tools: node.tools ? ['kubernetes'] : undefined,
    ...CARDS[release],
  };
  return { name, cluster, role: roles[0] ?? 'general', offers: generals.map((each) => `${each}-general`), card };
}

/** Gives a node the effects, the sandbox and the tools that it has, and the habits of its release. */
export function equipNode(node: GrowthNode, office: Office, history: () => History): Office {
  const { credential, cluster, release } = node;
  const pods = [buildObject(POD_PREFIX + cluster)];
  return {
    ...office,
    adapters: credential === 'write' ? office.adapters : {},
    generals: {
      ...office.generals,
      ...(node.sandbox && { workspaces: createWorkspaces(history), syntax: NO_GRAMMARS }),
      ...(node.tools && { nodeTools: { cluster: createCluster({ pods }).cluster } }),
    },
    ...(release !== 'current' && {
      readCard: ignoreEquipment,
      journal: rewriteResults((result) => toReleasedResult(result, node)),
    }),
  };
}

/** The releases place tasks and rank publishers without regard to a model, a credential or a sandbox. */
function ignoreEquipment(card: NodeCard): NodeCard {
  return { ...card, models: undefined, knowsCodes: undefined, sandbox: undefined };
}

/** The releases do not record who read a change, and their fixed rules call a review without the diff complete. */
function toReleasedResult({ read: _, ...result }: Result, { credential }: GrowthNode): Result {
  const isBlind = credential === 'none' && result.engine === 'offline-rules' && result.incomplete?.cause === 'diff';
  return isBlind ? { ...result, incomplete: undefined } : result;
}

const NO_GRAMMARS: Syntax = {
  problems: async () => undefined,
  filterCode: async () => undefined,
  findLiterals: async () => undefined,
};

/** The model writes no test, so a proof only reads its workspace. */
function createWorkspaces(history: () => History): Workspaces {
  return {
    open: async ({ base, baseSha = base }) => {
      const files = Object.entries(history().filesAt(baseSha));
      const workspace: Pick<Workspace, 'baseSha' | 'baseFiles' | 'close'> = {
        baseSha,
        baseFiles: async () =>
          files.map(([path, text]) => ({ path, hash: text, executable: false, read: async () => text })),
        close: async () => {},
      };
      return workspace as Workspace;
    },
  };
}
