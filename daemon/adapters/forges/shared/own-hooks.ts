import type * as z from 'zod';
import { hasCategory } from '../../../../protocols/errors.ts';
import type { HookSchema } from './token-setup.ts';

/** Returns the events of the active webhooks whose URLs end with one of `paths`; undefined if they cannot be listed. */
export async function listOwnHookEvents(
  hooks: Promise<{ readonly items: readonly z.infer<typeof HookSchema>[] }>,
  paths: readonly string[],
): Promise<readonly string[] | undefined> {
  try {
    const own = (await hooks).items.filter(
      ({ active, config }) => active && paths.some((path) => config.url.endsWith(path)),
    );
    return own.flatMap(({ events }) => events);
  } catch (error) {
    // GitHub responds with 404 if the token may not see webhooks.
    if (hasCategory(error, 'forbidden') || hasCategory(error, 'not-found')) return undefined;
    throw error;
  }
}
