import { defaultNodePaths, getNodePaths, type NodePaths } from '../../../node/config/node-paths.ts';
import { resolveArgPath } from '../../../node/config/paths.ts';
import { type Args, getString } from '../args.ts';
import { loadCliSettings } from '../config-flags.ts';
import type { Terminal } from '../terminal.ts';

/** Returns where a stopped node keeps its state: `--data-dir`, which also holds the keys, else the configured paths. */
export async function resolveNodePaths(args: Args, terminal: Pick<Terminal, 'cwd' | 'env'>): Promise<NodePaths> {
  const dataDir = getString(args, 'data-dir');
  if (dataDir === undefined) return getNodePaths((await loadCliSettings(args, terminal)).settings);
  return defaultNodePaths(resolveArgPath(dataDir, terminal));
}
