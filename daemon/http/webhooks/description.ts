import * as z from 'zod';
import { MeshError } from '../../../protocols/errors.ts';
import { EventIdSchema } from '../../../protocols/ids.ts';
import type { Source } from '../../../protocols/names.ts';
import type { App } from '../app.ts';

const BEARER = z.string().describe('Bearer and the secret, where the body is not signed.');
const signatureHeader = (what: string) => z.string().describe(`HMAC-SHA256 of the body by the secret, ${what}.`);

const SENDERS: Readonly<Record<Source, { readonly name: string; readonly headers: z.ZodObject }>> = {
  github: {
    name: 'GitHub',
    headers: z.object({
      'x-github-event': z.string(),
      'x-github-delivery': z.string(),
      'x-hub-signature-256': signatureHeader('sha256= before its hex digits'),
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
    name: 'a script, in the form of GitLens',
    headers: z.object({ 'x-sig': signatureHeader('in hex').optional(), authorization: BEARER.optional() }),
  },
};

export const AcceptedSchema = z.object({
  message: z.string(),
  event_id: EventIdSchema.optional(),
  duplicate: z.boolean().optional(),
  truncated: z.array(z.string()).optional().describe('Fields of a script’s event that were cut.'),
});

/** Adds a webhook path to the list of routes. `WebhookFront` answers its requests before they get here. */
export function describeWebhook(app: App, path: string, source: Source): void {
  const { name, headers } = SENDERS[source];
  const schema = {
    summary: `Receive a webhook of ${name}; answers 202 once the event is synced to disk`,
    headers,
    body: z.record(z.string(), z.unknown()),
    response: {
      200: AcceptedSchema.describe('It was taken in before, or is a ping.'),
      202: AcceptedSchema.describe('It is taken in.'),
      204: z.null().describe('An event that is not ours.'),
    },
  };
  app.post(path, { config: { open: true }, schema }, () => {
    throw new MeshError('route-unknown', { method: 'POST', path });
  });
}
