import * as z from 'zod';
import type { Subscriptions } from '#roles/ports/forge/platform.ts';
import { listOwnHookEvents } from '../shared/own-hooks.ts';
import { splitRepository } from '../shared/rest.ts';
import { HOOKS, HookSchema } from '../shared/token-setup.ts';
import type { GitHub } from './client.ts';
import { decodeResponse } from './decode-response.ts';
import { fetchAllPages } from './pages.ts';

const AppSchema = z.object({ events: z.array(z.string()) });

export function createSubscriptions(github: GitHub, { isApp }: { readonly isApp: boolean }): Subscriptions {
  return {
    ofApp: async () => (isApp ? decodeResponse(AppSchema, await github.request('GET /app'), 'GET /app').events : []),
    ofRepository: async (repository, paths, signal) => {
      const pages = { route: `GET ${HOOKS}`, parameters: splitRepository(repository), schema: HookSchema };
      return listOwnHookEvents(fetchAllPages(github, pages, signal), paths);
    },
  };
}
