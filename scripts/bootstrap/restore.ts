import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { execArgsOf } from './kubectl.ts';
import type { Manifest, Workload } from './manifest.ts';
import { awaitRunning } from './rollout.ts';
import { NodeSettings } from './settings.ts';

/** Keeps new orchestrators and aggregators from starting: without the backup's records, they would repeat work. */
export function withAwaitRestore(manifests: readonly Manifest[], agents: string): readonly Manifest[] {
  const objects = structuredClone(manifests);
  for (const object of objects) {
    const { name, namespace } = object.metadata;
    if (object.kind === 'ConfigMap' && name === 'mindmesh' && namespace !== agents)
      new NodeSettings(object).setDefault('node.awaitRestore', true);
  }
  return objects;
}

/** Restores a backup in the first Pod of the orchestrators, which waits for it. */
export async function restore(file: string, orchestrator: Workload): Promise<void> {
  console.log('\nRestore');
  await awaitRunning(orchestrator);
  const backup = openSync(file, 'r');
  const command = [...execArgsOf(orchestrator), 'mindmesh', 'restore', '-'];
  const { status } = spawnSync('kubectl', command, { stdio: [backup, 'inherit', 'inherit'] });
  closeSync(backup);
  if (status === 0) return;
  throw new Error(
    `${file} was not restored. Fix the error above, then run this script again. If the node already has data, omit --restore to keep it, or run undo.sh first to replace it`,
  );
}
