import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import { EventIdSchema } from '#protocols/ids.ts';
import type { Source } from '#protocols/names.ts';
import type { App } from '../app.ts';

const BEARER = z.string().describe('`Bearer SECRET`, if the body is not signed.');
const signatureHeader = (format: string) => z.string().describe(`HMAC-SHA256 of the body with the secret, ${format}.`);

const SENDERS: Readonly<Record<Source, { readonly name: string; readonly headers: z.ZodObject }>> = {
  github: {
    name: 'GitHub',
    headers: z.object({
      'x-github-event': z.string(),
      'x-github-delivery': z.string(),
      'x-hub-signature-256': signatureHeader('in hex with the prefix sha256='),
    }),
  },
  gitea: {
    name: 'Gitea or Forgejo',
    headers: z.object({
      'x-gitea-event': z.string(),
      'x-gitea-delivery': z.string(),
      'x-gitea-signature': signatureHeader('in hex'),
    }),
  },
  alertmanager: { name: 'Alertmanager', headers: z.object({ authorization: BEARER }) },
  grafana: {
    name: 'Grafana',
    headers: z.object({
      'x-grafana-alerting-signature': signatureHeader('in hex').optional(),
      authorization: BEARER.optional(),
    }),
  },
  gitlens: {
    name: 'a script, in GitLens format',
    headers: z.object({ 'x-sig': signatureHeader('in hex').optional(), authorization: BEARER.optional() }),
  },
};

export const AcceptedSchema = z.object({
  message: z.string(),
  event_id: EventIdSchema.optional(),
  duplicate: z.boolean().optional(),
  truncated: z.array(z.string()).optional().describe('Fields of a script’s event that were truncated.'),
});

/** Adds a webhook path to the list of routes. `WebhookFront` handles its requests before they get here. */
export function describeWebhook(app: App, path: string, source: Source): void {
  const { name, headers } = SENDERS[source];
  const schema = {
    summary: `Receive a webhook from ${name}; returns 202 when the event is synced to disk`,
    headers,
    body: z.record(z.string(), z.unknown()),
    response: {
      200: AcceptedSchema.describe('The delivery is a duplicate or a ping.'),
      202: AcceptedSchema.describe('The event was accepted.'),
      204: z.null().describe('The event was ignored.'),
    },
  };
  app.post(path, { config: { open: true }, schema }, () => {
    throw new MeshError('route-unknown', { method: 'POST', path });
  });
}
