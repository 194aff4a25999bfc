import * as z from 'zod';
import type { TimelineEntry, WebhookLookups } from '../../roles/ports/webhook-lookups.ts';
import { type RestApi, toIssueParameters } from '../forge/rest.ts';
import type { GiteaPermissions } from './permissions.ts';
import { REPOSITORY_PATH } from './pulls.ts';
import { UserSchema } from './shapes.ts';

const EntrySchema = z.object({
  id: z.int(),
  type: z.string(),
  user: UserSchema.nullish(),
  /** Of a label: `1` if it was added. */
  body: z.string(),
  created_at: z.string(),
  html_url: z.string(),
  label: z.object({ name: z.string() }).nullish(),
  review_id: z.int(),
});
const TimelineSchema = z.array(EntrySchema.nullable()).nullable();

export function createWebhookLookups(api: RestApi, permissions: GiteaPermissions): WebhookLookups {
  return {
    association: (account, signal) => permissions.association(account, signal),
    timeline: async (ref, since, signal) => {
      const route = `GET ${REPOSITORY_PATH}/issues/{issue_number}/timeline`;
      const parameters = { ...toIssueParameters(ref), since: new Date(since).toISOString() };
      const entries = (await api.fetchOne(route, parameters, TimelineSchema, signal)) ?? [];
      // Gitea also lists older entries that were edited since.
      return entries.flatMap((entry) => (entry && Date.parse(entry.created_at) >= since ? toEntry(entry) : []));
    },
  };
}

function toEntry({ id, type, user, body, label, ...entry }: z.infer<typeof EntrySchema>): TimelineEntry {
  return {
    id,
    actor: user?.login ?? '',
    createdAt: entry.created_at,
    url: entry.html_url,
    ...(label && { label: { name: label.name, isAdded: body === '1' } }),
    ...(type === 'review' && { reviewId: String(entry.review_id) }),
  };
}
