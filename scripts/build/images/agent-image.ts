import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import packageJson from '../../../package.json' with { type: 'json' };
import { installAgents } from '../../rigs/agents/install.ts';
import { sha256Of } from '../../shared/hash-file.ts';
import { runProgram } from '../../shared/run-program.ts';
import { findImageNode } from '../packages/node-program.ts';
import { cachedImage } from './cached-image.ts';
import { gatherLibraries, gatherProgram } from './gather-program.ts';
import { gatherShell, SHELL_PACKAGES } from './gather-shell.ts';
import { listPackageVersions, writeInventory } from './inventory.ts';

/** Same name as in `jobs.image`. */
export const AGENT_IMAGE = `mindmesh-agent:${packageJson.version}`;

const AGENTS = '/opt/agents';

/**
 * Builds the image in which coding agents work, from this machine's Debian packages and the pinned Node, and returns
 * its docker archive. Repositories whose tests need more use a custom image: any with bash, git, node and an agent works.
 */
export async function agentImage(name = AGENT_IMAGE): Promise<string> {
  const agents = await installAgents();
  const node = await findImageNode();
  const env = { PATH: `${AGENTS}/node_modules/.bin:/usr/local/bin:/usr/bin:/bin` };
  const fill = (root: string): void => {
    gatherShell(root);
    gatherProgram(root, node, '/usr/local/bin/node');
    mkdirSync(dirname(join(root, AGENTS)), { recursive: true });
    // Preserves hard links, so that the largest program is stored only once.
    runProgram('cp', ['--archive', agents, join(root, AGENTS)]);
    gatherLibraries(root, join(agents, 'node_modules/.bin/claude'));
    writeInventory(root);
  };
  const inputs = [agents, await sha256Of(node), listPackageVersions(), ...SHELL_PACKAGES];
  const startCheck = ['/bin/bash', '-c', 'node --version'];
  return cachedImage({ name, entrypoint: ['/bin/bash'], env, startCheck }, inputs, fill, 'agent-image');
}
