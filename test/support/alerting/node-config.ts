import { readFile, writeFile } from 'node:fs/promises';
import type { DevMesh } from '../../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../../daemon/commands/dev/plan.ts';

/** Changes sections of one node's configuration, before it starts. A section that is a mapping keeps its other keys. */
export async function configureNode(mesh: DevMesh, name: string, sections: Record<string, object>): Promise<void> {
  const file = nodeFilePaths(mesh.node(name).dir).config;
  const config = JSON.parse(await readFile(file, 'utf8'));
  for (const [key, value] of Object.entries(sections))
    config[key] = Array.isArray(value) ? value : { ...config[key], ...value };
  await writeFile(file, JSON.stringify(config));
}
