import { MeshError } from '../../../protocols/errors.ts';

/** Runs a command and returns its exit code. Prints an error with its causes, without the stack. */
export async function reportErrors(command: () => Promise<number>, who = 'cluster'): Promise<number> {
  try {
    return await command();
  } catch (error) {
    for (let reason = error; reason instanceof Error; reason = reason.cause) {
      console.error(`${who}: ${reason.message}`);
      if (reason instanceof MeshError) console.error(`${who}: ${reason.fix}`);
    }
    return 1;
  }
}
