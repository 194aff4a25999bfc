import * as z from 'zod';
import { hasCategory } from '../../protocols/errors.ts';
import type { Subscriptions } from '../../roles/ports/forge/platform.ts';
import { splitRepository } from '../forge/rest.ts';
import { HOOKS, HookSchema } from '../forge/token-setup.ts';
import type { GitHub } from './client.ts';
import { decodeResponse } from './decode-response.ts';
import { fetchAllPages } from './pages.ts';

const AppSchema = z.object({ events: z.array(z.string()) });

export function createSubscriptions(github: GitHub, { isApp }: { readonly isApp: boolean }): Subscriptions {
  return {
    ofApp: async () => (isApp ? decodeResponse(AppSchema, await github.request('GET /app'), 'GET /app').events : []),
    ofRepository: async (repository, paths, signal) => {
      const pages = { route: `GET ${HOOKS}`, parameters: splitRepository(repository), schema: HookSchema };
      try {
        const { items } = await fetchAllPages(github, pages, signal);
        const own = items.filter(({ active, config }) => active && paths.some((path) => config.url.endsWith(path)));
        return own.length === 0 ? undefined : own.flatMap(({ events }) => events);
      } catch (error) {
        // GitHub responds with 404 if the token may not see webhooks.
        if (hasCategory(error, 'forbidden') || hasCategory(error, 'not-found')) return undefined;
        throw error;
      }
    },
  };
}
