import * as z from 'zod';
import { ACK_MODES } from '#protocols/settings/ack.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { duration } from '#protocols/settings/values.ts';
import { SecretRefSchema, secretFile, secretFromEnv } from '../secret.ts';
import type { Section } from '../section.ts';
import { asText, cidr, size, webUrl } from '../values.ts';
import { pollSchema } from './poll.ts';
import { sweepSchema } from './sweep.ts';

/** Schema of a webhook source without special settings. @param sender its display name */
function senderSchema(sender: string, path: string) {
  return z
    .strictObject({
      secrets: listOf(SecretRefSchema)
        .default([])
        .describe(
          `Webhook secrets for ${sender}. Any of them is accepted. Without a secret, the endpoint is disabled.`,
        ),
      path: webhookPath(path).describe(`URL path for webhooks from ${sender}.`),
    })
    .prefault({});
}

/** A variable with the secret itself, and one with the path of its file. */
function secretVariables(name: string, key: string) {
  return [
    { name, key, parse: secretFromEnv(name) },
    { name: `${name}_FILE`, key, parse: secretFile },
  ];
}

function webhookPath(path: string) {
  return z
    .string()
    .regex(/^\/[\w./-]*$/, 'is not a path like /webhook/github')
    .default(path);
}

const schema = z
  .strictObject({
    ack: z
      .enum(ACK_MODES)
      .default('auto')
      .describe(
        'When a webhook is acknowledged with 202. It is always synced to this node’s disk first. auto: while a peer is connected, the node waits up to 1 s for a second disk. disk: it never waits. peer: a second disk is required. If that takes more than 5 s, the response is 503, but the event is kept. A redelivery gets 200 when the copy exists.',
      ),
    github: z
      .strictObject({
        secrets: listOf(SecretRefSchema)
          .default([])
          .describe(
            'Webhook secrets. Any of them is accepted, so list the new and the old one during a rotation. Changed files are reloaded without a restart. Without a secret, the endpoint is disabled.',
          ),
        path: webhookPath('/webhook/github').describe(
          'URL path for webhooks from GitHub. /api/webhooks is served as well.',
        ),
        sweep: sweepSchema,
      })
      .prefault({}),
    gitea: senderSchema('Gitea or Forgejo', '/webhook/gitea'),
    alertmanager: senderSchema('Alertmanager', '/webhook/alertmanager'),
    grafana: senderSchema('Grafana', '/webhook/grafana'),
    gitlens: senderSchema('scripts that report events in the GitLens format', '/webhook/gitlens'),
    poll: pollSchema,
    maxBodyBytes: size('25MiB').describe('Maximum body size, enforced while reading. GitHub sends at most 25 MB.'),
    readDeadline: duration('10s').describe(
      'Timeout for reading the request body. A large body may first wait equally long for memory.',
    ),
    rate: z
      .strictObject({
        perSource: z
          .number()
          .positive()
          .default(100)
          .describe('Rate limit per source address, in requests per second on average.'),
        burst: z
          .int()
          .positive()
          .default(1_000)
          .describe(
            'Burst size: requests that an idle source may send at once. A larger value lets one sender use more of this node’s resources.',
          ),
      })
      .prefault({}),
    proxies: listOf(cidr)
      .default([])
      .describe(
        'CIDR ranges of proxies in front of this node, like an Ingress. The source address is then taken from their X-Forwarded-For. Otherwise, everything that comes through a proxy counts as one source.',
      ),
    minFreeBytes: size('1GiB').describe(
      'Minimum free disk space. Below it, webhooks get 503, but accepted work continues. Other roles stop earlier: an orchestrator stops dispatching below 1.2 times this value, and a node that runs generals rejects new tasks below 1.1 times.',
    ),
    minFreeShare: z
      .number()
      .min(0)
      .max(0.9)
      .default(0.1)
      .describe(
        'Minimum free disk space as a fraction of the disk size, e.g. 0.1 for 10 %. The larger of this and `ingest.minFreeBytes` applies.',
      ),
    maxStoreBytes: size('16GiB').describe(
      'Webhooks get 503 while the store is larger than this, until old events expire.',
    ),
    maxOpenEvents: z
      .int()
      .positive()
      .default(1_000_000)
      .describe('Webhooks get 503 while more events than this are still being processed.'),
    forwardTo: webUrl
      .optional()
      .describe(
        'Has no effect: events are not forwarded over HTTP. Add the orchestrator to mesh.peers, with its address and peer id, and add this node there.',
      ),
  })
  .prefault({});

export const ingestSection = {
  name: 'ingest',
  about: 'How events are received, by webhooks and by polling. Used by aggregators.',
  schema,
  variables: [
    ...secretVariables('GITHUB_WEBHOOK_SECRET', 'ingest.github.secrets'),
    ...secretVariables('ALERTMANAGER_WEBHOOK_SECRET', 'ingest.alertmanager.secrets'),
    ...secretVariables('GRAFANA_WEBHOOK_SECRET', 'ingest.grafana.secrets'),
    { name: 'MINDOS_URL', key: 'ingest.forwardTo', parse: asText },
  ],
  flags: [
    { name: 'ack', key: 'ingest.ack', parse: asText, value: 'auto|disk|peer', help: 'when a webhook is acknowledged' },
    {
      name: 'webhook-secret-file',
      key: 'ingest.github.secrets',
      parse: secretFile,
      value: 'FILE',
      help: 'file with a GitHub webhook secret',
      many: true,
    },
  ],
} as const satisfies Section;
