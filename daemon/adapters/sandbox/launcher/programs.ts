import { realpath } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import type { Mount, SandboxPaths } from '../shared/bubblewrap-args.ts';
import { needsRootMount } from '../shared/root-only.ts';
import { resolveSandboxPaths } from '../shared/sandbox-paths.ts';

/** Directory in the sandbox with links to the agent's programs. */
export const PROGRAMS_DIR = '/opt/agent';

const NODE_MODULES = '/node_modules/';

/**
 * Returns the paths of a sandbox that has these programs of the node's `PATH`.
 * @throws MeshError `sandbox-missing` if a sandbox cannot get one of them
 */
export async function resolveJobPaths(hidden: readonly string[], names: readonly string[]): Promise<SandboxPaths> {
  const links: Record<string, string> = {};
  const mounts: Mount[] = [];
  for (const name of names) {
    const program = await findProgram(name);
    // Every sandbox has /usr.
    if (program === undefined || program.startsWith('/usr/')) continue;
    const path = findMountPath(program);
    links[`${PROGRAMS_DIR}/${name}`] = program;
    mounts.push({ path, isRootOnly: await needsRootMount(path, name) });
  }
  return { ...(await resolveSandboxPaths(hidden)), links, mounts };
}

async function findProgram(name: string): Promise<string | undefined> {
  for (const folder of (process.env.PATH ?? '').split(delimiter)) {
    const program = await realpath(join(folder, name)).catch(() => undefined);
    if (program !== undefined) return program;
  }
  return undefined;
}

/** Returns the packages beside a program, or only its file. */
function findMountPath(program: string): string {
  const index = program.indexOf(NODE_MODULES);
  return index < 0 ? program : program.slice(0, index + NODE_MODULES.length - 1);
}
