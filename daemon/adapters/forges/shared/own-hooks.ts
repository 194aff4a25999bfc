import type * as z from 'zod';
import { ifVisible } from './rest.ts';
import type { HookSchema } from './token-setup.ts';

/** Returns the events of the active webhooks whose URLs end with one of `paths`; undefined if they cannot be listed. */
export async function listOwnHookEvents(
  hooks: Promise<{ readonly items: readonly z.infer<typeof HookSchema>[] }>,
  paths: readonly string[],
): Promise<readonly string[] | undefined> {
  // GitHub responds with 404 if the token may not see webhooks.
  return (await ifVisible(hooks))?.items
    .filter(({ active, config }) => active && paths.some((path) => config.url.endsWith(path)))
    .flatMap(({ events }) => events);
}
