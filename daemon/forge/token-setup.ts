import * as z from 'zod';
import type { ForgeSetup } from '../../roles/ports/forge-setup.ts';
import { type RestApi, type RestParameters, splitRepository } from './rest.ts';

/** https://docs.github.com/rest/repos/webhooks */
const HOOKS = '/repos/{owner}/{repo}/hooks';
const UserSchema = z.object({ login: z.string() });
const RepositorySchema = z.object({ permissions: z.object({ push: z.boolean() }) });
const HookSchema = z.object({ id: z.int(), active: z.boolean(), config: z.object({ url: z.string().default('') }) });

/** @param webhook the fields of a new webhook in which forges differ */
export function createTokenSetup(api: RestApi, webhook: RestParameters, signal: AbortSignal): ForgeSetup {
  return {
    ownLogin: async () => (await api.fetchOne('GET /user', {}, UserSchema, signal)).login,
    mayPush: async (repository) => {
      const found = await api.fetchOne(
        'GET /repos/{owner}/{repo}',
        splitRepository(repository),
        RepositorySchema,
        signal,
      );
      return found.permissions.push;
    },
    listWebhooks: async (repository) => {
      const list = { route: `GET ${HOOKS}`, parameters: splitRepository(repository), schema: HookSchema };
      const { items } = await api.fetchAll(list, signal);
      return items.map(({ id, active, config }) => ({ id, url: config.url, isActive: active }));
    },
    addWebhook: async (repository, target) => {
      const fields = { ...webhook, active: true, config: { ...target, content_type: 'json' } };
      await api.request(`POST ${HOOKS}`, { ...splitRepository(repository), ...fields }, signal);
    },
    removeWebhook: async (repository, id) => {
      await api.request(`DELETE ${HOOKS}/{id}`, { ...splitRepository(repository), id }, signal);
    },
  };
}
