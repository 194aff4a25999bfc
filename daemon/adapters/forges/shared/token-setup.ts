import * as z from 'zod';
import type { ForgeSetup, TokenCheck } from '#roles/ports/forge/forge-setup.ts';
import { type RestApi, type RestParameters, splitRepository } from './rest.ts';

/** https://docs.github.com/rest/repos/webhooks */
export const HOOKS = '/repos/{owner}/{repo}/hooks';
const UserSchema = z.object({ login: z.string() });
const RepositorySchema = z.object({
  full_name: z.string(),
  private: z.boolean(),
  archived: z.boolean().default(false),
  permissions: z.object({ push: z.boolean() }),
});
export const HookSchema = z.object({
  id: z.int(),
  active: z.boolean(),
  events: z.array(z.string()),
  config: z.object({ url: z.string().default('') }),
});

/** The forge-specific parts of the setup. */
interface SetupDialect {
  /** Fields of a new webhook. */
  readonly webhook: RestParameters;
  /** Events needed to receive pull requests and commands, named as in the webhook list. */
  readonly requiredEvents: readonly string[];
  readonly checkToken: TokenCheck;
}

export function createTokenSetup(api: RestApi, dialect: SetupDialect, signal: AbortSignal): ForgeSetup {
  const { webhook, requiredEvents, checkToken } = dialect;
  return {
    checkToken,
    ownLogin: async () => (await api.fetchOne('GET /user', {}, UserSchema, signal)).login,
    readRepository: async (repository) => {
      const found = await api.fetchOne(
        'GET /repos/{owner}/{repo}',
        splitRepository(repository),
        RepositorySchema,
        signal,
      );
      return {
        name: found.full_name,
        isPrivate: found.private,
        isArchived: found.archived,
        mayPush: found.permissions.push,
      };
    },
    listWebhooks: async (repository) => {
      const list = { route: `GET ${HOOKS}`, parameters: splitRepository(repository), schema: HookSchema };
      const { items } = await api.fetchAll(list, signal);
      return items.map(({ id, active, events, config }) => ({
        id,
        url: config.url,
        isActive: active,
        events,
        missingEvents: events.includes('*') ? [] : requiredEvents.filter((event) => !events.includes(event)),
      }));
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
