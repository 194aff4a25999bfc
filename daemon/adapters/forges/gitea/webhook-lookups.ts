import * as z from 'zod';
import type { TimelineEntry, WebhookLookups } from '#roles/ports/forge/webhook-lookups.ts';
import type { RestApi } from '../shared/rest.ts';
import type { GiteaPermissions } from './permissions.ts';
import { UserSchema } from './shapes.ts';
import { listTimelineEntries } from './timeline-entries.ts';

const EntrySchema = z.object({
  id: z.int(),
  type: z.string(),
  user: UserSchema.nullish(),
  /** For a label: `1` if it was added. */
  body: z.string(),
  created_at: z.string(),
  html_url: z.string(),
  label: z.object({ name: z.string() }).nullish(),
  review_id: z.int(),
});

export function createWebhookLookups(api: RestApi, permissions: GiteaPermissions): WebhookLookups {
  return {
    association: (account, signal) => permissions.association(account, signal),
    timeline: async (ref, since, signal) => {
      const entries = await listTimelineEntries(api, { ref, schema: EntrySchema, since }, signal);
      // Gitea also lists older entries that were edited since.
      return entries.filter(({ created_at }) => Date.parse(created_at) >= since).map(toEntry);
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
