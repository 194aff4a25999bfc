import type { Command } from './command.ts';
import type { Rendering } from './output/rendering.ts';
import type { Ask } from './view-verb.ts';

/**
 * Returns the `load` of a command that asks the daemon for a view and prints it. Client and rendering are imported when
 * the command is called, so that help and completion do without them.
 */
export function view<T>(ask: Ask<T>, rendering: () => Promise<Rendering<T>>): Command['load'] {
  return async () => {
    const [{ viewVerb }, loaded] = await Promise.all([import('./view-verb.ts'), rendering()]);
    return { run: viewVerb(ask, loaded) };
  };
}
