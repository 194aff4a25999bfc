import { realpath } from 'node:fs/promises';
import { delimiter, join } from 'node:path';

/** A program of this machine that must be mounted for jobs to find it. */
export interface MountedProgram {
  readonly name: string;
  readonly program: string;
  /** Path to mount for it: the packages beside it, or only the file. */
  readonly mountPath: string;
}

/**
 * Returns undefined if jobs find the program anyway, or if this process cannot call it either.
 * @param path same format as `PATH`
 */
export async function findProgram(name: string, path: string): Promise<MountedProgram | undefined> {
  for (const folder of path.split(delimiter)) {
    const program = await realpath(join(folder, name)).catch(() => undefined);
    if (program !== undefined)
      return program.startsWith('/usr/') ? undefined : { name, program, mountPath: findMountPath(program) };
  }
  return undefined;
}

const NODE_MODULES = '/node_modules/';

function findMountPath(program: string): string {
  const index = program.indexOf(NODE_MODULES);
  return index < 0 ? program : program.slice(0, index + NODE_MODULES.length - 1);
}
