import * as z from 'zod';
import type { Deliveries, DeliveryPage, HookDelivery } from '#roles/ports/forge/deliveries.ts';
import type { SweepTarget } from '../../../node/config/sections/sweep.ts';
import { IdSchema } from '../shared/rest.ts';
import type { GitHub, GitHubParameters, GitHubResponse } from './client.ts';
import { decodeResponse } from './decode-response.ts';
import { PER_PAGE } from './pages.ts';

/** https://docs.github.com/rest/repos/webhooks#list-deliveries-for-a-repository-webhook; current ids are beyond 2⁵³. */
const DeliverySchema = z.object({
  id: IdSchema.transform(String),
  guid: z.string().regex(/^[\x21-\x7e]{1,200}$/),
  delivered_at: z.iso.datetime({ offset: true }).transform((text) => Date.parse(text)),
  event: z.string(),
  status_code: z.int(),
});
const PageSchema = z.array(DeliverySchema);

interface DeliveryRoutes {
  readonly hook: string;
  readonly list: string;
  readonly redeliver: string;
  readonly parameters: GitHubParameters;
}

/** Lists and redelivers the deliveries of a webhook. GitHub keeps them for three days. */
export function createDeliveries(hook: SweepTarget, github: GitHub): Deliveries {
  const { hook: name, list, redeliver, parameters } = resolveRoutes(hook);
  return {
    hook: name,
    list: async (cursor, signal) => {
      const query = { ...parameters, per_page: PER_PAGE, cursor };
      return parsePage(await github.request(list, query, signal), list);
    },
    redeliver: async (id, signal) => {
      await github.request(redeliver, { ...parameters, delivery_id: id }, signal);
    },
  };
}

/**
 * https://docs.github.com/rest/repos/webhooks · https://docs.github.com/rest/orgs/webhooks · https://docs.github.com/rest/apps/webhooks
 */
function resolveRoutes(hook: SweepTarget): DeliveryRoutes {
  if ('app' in hook) return buildRoutes('app', '/app/hook/deliveries', {});
  if ('org' in hook) {
    const { org, hook: hook_id } = hook;
    return buildRoutes(`${org}#${hook_id}`, '/orgs/{org}/hooks/{hook_id}/deliveries', { org, hook_id });
  }
  const [owner = '', repo = ''] = hook.repository.split('/');
  const name = `${hook.repository}#${hook.hook}`;
  return buildRoutes(name, '/repos/{owner}/{repo}/hooks/{hook_id}/deliveries', { owner, repo, hook_id: hook.hook });
}

function buildRoutes(hook: string, path: string, parameters: GitHubParameters): DeliveryRoutes {
  return { hook, list: `GET ${path}`, redeliver: `POST ${path}/{delivery_id}/attempts`, parameters };
}

function parsePage(reply: GitHubResponse, request: string): DeliveryPage {
  const deliveries = decodeResponse(PageSchema, reply, request).map(toDelivery);
  return { deliveries, cursor: parseNextCursor(String(reply.headers.link ?? '')) };
}

function toDelivery({ id, guid, delivered_at, event, status_code }: z.infer<typeof DeliverySchema>): HookDelivery {
  return { id, guid, at: delivered_at, event, status: status_code };
}

/** Reads the cursor from a header like `<https://…?per_page=100&cursor=v1_27>; rel="next"`. */
function parseNextCursor(link: string): string | undefined {
  const next = /<([^>]+)>;[^<]*rel="next"/.exec(link)?.[1];
  return next === undefined ? undefined : (new URL(next).searchParams.get('cursor') ?? undefined);
}
