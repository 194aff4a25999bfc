import * as z from 'zod';
import { type SourceEvent, SourceEventSchema } from '#protocols/api/mindos.ts';
import { KindSchema } from '#protocols/events/event.ts';
import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import type { Source } from '#protocols/names.ts';
import type { IngestStats } from '#roles/ports/ingest.ts';
import type { App, Routes } from '../app.ts';
import { AcceptedSchema, describeWebhook } from '../webhooks/description.ts';

const count = z.int().nonnegative();

const StatsSchema = z.object({
  total_events: count,
  event_types: z.record(z.string(), count),
  recent_events: z.array(
    z.object({
      id: EventIdSchema,
      at: z.int(),
      kind: KindSchema,
      type: z.string(),
      subject: z.string(),
      repository: z.string(),
      actor: z.string(),
    }),
  ),
  deliveries: z.record(z.string(), count),
});

/** The API behind the aggregator's port, apart from webhooks. */
export interface AggregatorApi {
  stats(): Promise<IngestStats>;
  /**
   * Resolves when the event is as durable as one from a webhook.
   * @throws MeshError if the event is rejected
   */
  take(
    event: SourceEvent,
  ): Promise<{ readonly eventId: EventId; readonly isNew: boolean; readonly truncated?: string[] }>;
}

/** @param webhooks path → source of the webhooks that `WebhookFront` serves; only used to document them */
export function aggregatorRoutes(api: AggregatorApi, webhooks: Readonly<Record<string, Source>> = {}): Routes {
  return (app) => {
    for (const [path, source] of Object.entries(webhooks)) describeWebhook(app, path, source);
    registerEventsRoute(app, api);
    const schema = {
      summary: 'Counts of received events by kind, and the latest events',
      response: { 200: StatsSchema },
    };
    app.get('/stats', { schema, config: { access: 'viewer' } }, async () => {
      const stats = await api.stats();
      return { ...stats, recent_events: stats.recent_events.map((event) => ({ ...event })) };
    });
  };
}

/** For scripts and gateways that have a token of this node but cannot send webhooks. */
function registerEventsRoute(app: App, api: AggregatorApi): void {
  const schema = {
    summary: 'Submit an external event; returns 202 when the event is synced to disk',
    body: SourceEventSchema,
    response: { 200: AcceptedSchema.describe('Duplicate: already received.'), 202: AcceptedSchema },
  };
  app.post('/events', { schema, config: { access: 'operator', isFrequent: true } }, async (request, reply) => {
    const { eventId, isNew, truncated } = await api.take(request.body);
    reply.status(isNew ? 202 : 200);
    const message = isNew ? 'accepted' : 'already received';
    return { message, event_id: eventId, ...(!isNew && { duplicate: true }), truncated };
  });
}
