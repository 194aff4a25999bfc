import { NODE_LEVEL, type NodeCard } from '../../../protocols/presence.ts';
import type { Syntax } from '../../../roles/ports/code/syntax.ts';
import type { Workspace, Workspaces } from '../../../roles/ports/code/workspace.ts';
import { buildObject, createCluster } from '../../support/node-tools/cluster.ts';
import type { History } from '../month/history.ts';
import type { NodeSpec } from '../whole/schedule.ts';
import type { Office } from '../whole/sim-node.ts';
import type { GrowthNode } from './plan.ts';

/** The only pod of a cluster has this name, followed by that of the cluster. */
export const POD_PREFIX = 'pod-of-';

/** Returns a node with the card that daemon/node/core.ts builds for it. */
export function toNodeSpec(node: GrowthNode): NodeSpec {
  const { name, cluster, roles, credential, generals, release } = node;
  const isOlder = release !== 'current';
  // compat: 0.6.0 lists an entry that is no kind of effect.
  const writes = ['comment', 'review', 'check-run', ...(isOlder ? ['review-defaults'] : [])];
  const card: Partial<NodeCard> = {
    roles: [...roles],
    asksGitHub: credential === 'none' ? undefined : true,
    writes: credential === 'write' ? writes : undefined,
    answersQuestions: credential === 'write' ? true : undefined,
    models: node.model ? ['scripted/reviewer'] : [],
    sandbox: node.sandbox,
    tools: node.tools ? ['kubernetes'] : undefined,
    ...(isOlder && { level: NODE_LEVEL - 1 }),
  };
  return { name, cluster, role: roles[0] ?? 'general', offers: generals.map((each) => `${each}-general`), card };
}

/** Gives a node the effects, the sandbox and the tools that it has. */
export function equipNode(node: GrowthNode, office: Office, history: () => History): Office {
  const { credential, cluster } = node;
  const pods = [buildObject(POD_PREFIX + cluster)];
  return {
    ...office,
    adapters: credential === 'write' ? office.adapters : {},
    generals: {
      ...office.generals,
      ...(node.sandbox && { workspaces: createWorkspaces(history), syntax: NO_GRAMMARS }),
      ...(node.tools && { nodeTools: { cluster: createCluster({ pods }).cluster } }),
    },
  };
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
