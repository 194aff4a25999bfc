import { SOURCES, type Source } from '#protocols/names.ts';
import { toForgeHost } from '#protocols/repositories/repository-name.ts';
import type { Aggregator, Completer } from '#roles/aggregator/aggregator.ts';
import { GiteaCompleter } from '#roles/aggregator/gitea/completer.ts';
import { prepareDelivery } from '#roles/aggregator/prepare-delivery.ts';
import type { FailingHook } from '#roles/ports/ingest.ts';
import type { FrontHandler } from '../web/http/node-server.ts';
import { DeliveryReader } from '../web/http/webhooks/delivery-reader.ts';
import { WebhookFront } from '../web/http/webhooks/front.ts';
import { createRateLimit } from '../web/http/webhooks/rate-limit.ts';
import type { OptionsBySource } from '../web/http/webhooks/reader-messages.ts';
import type { Config } from './config/config.ts';
import type { Core } from './core.ts';
import type { LifecycleStep } from './lifecycle.ts';

/** Alternative path for GitHub webhooks. */
const WEBHOOK_ALIAS = '/api/webhooks';
/** Statuses for a wrong signature, for the rate limit, and while the node is closed. */
const REFUSAL_STATUSES = ['403', '429', '503'];

export interface Webhooks {
  readonly front: FrontHandler;
  readonly reader: LifecycleStep;
  refused(): readonly FailingHook[];
  /** Call when a secret has changed. */
  renewSecrets(): void;
}

/** Builds the webhook handler of the aggregator's port; undefined if no source is served. */
export function composeWebhooks(config: Config, core: Core, aggregator: Aggregator): Webhooks | undefined {
  const { runtime, metrics: meter } = core;
  const paths = resolveWebhookPaths(config);
  if (Object.keys(paths).length === 0) {
    if (config.ingest.poll.repositories.length === 0)
      runtime.log.warn({ fix: 'Set ingest.github.secrets.' }, 'webhooks are disabled: no webhook secret is configured');
    return undefined;
  }
  let options = buildSourceOptions(config);
  const entry = new URL('./reader-thread.ts', import.meta.url);
  const reader = new DeliveryReader({ prepare: prepareDelivery, entry, options: () => options, runtime });
  const { maxBodyBytes, readDeadline, proxies, rate } = config.ingest;
  const front = new WebhookFront(
    { paths, body: { maxBytes: maxBodyBytes, deadlineMs: readDeadline }, proxies },
    { read: reader.read, ingest: aggregator, rate: createRateLimit(rate, runtime.monotonic), runtime, meter },
  );
  meter.gauge('mindmesh_ingest_buffered_bytes', () => front.bufferedBytes);
  // Initialised to 0, because Prometheus sees no increase in the first sample, and a single rejected webhook matters.
  for (const endpoint of Object.keys(paths)) {
    for (const status of REFUSAL_STATUSES) meter.count('http_requests_total', { method: 'POST', endpoint, status }, 0);
  }
  return {
    front: front.handle,
    reader: { name: 'webhook reader', stop: () => reader.stop() },
    refused: () => front.deliveries.list(),
    renewSecrets: () => {
      options = buildSourceOptions(config);
    },
  };
}

/** Builds the completer that fills in missing fields of Gitea payloads, whether delivered or polled. */
export function composeCompleter({ platform, runtime }: Core): Completer {
  const [gitea] = [...platform.others.values()].flatMap(({ client }) =>
    client?.lookups === undefined ? [] : { forge: client.forge, lookups: client.lookups },
  );
  return new GiteaCompleter({ gitea, runtime });
}

/** Sources without a secret are not served, because anyone could post to them (T8). */
export function resolveWebhookPaths({ ingest }: Config): Record<string, Source> {
  const served = SOURCES.filter((source) => ingest[source].secrets.length > 0);
  const paths = served.map((source) => [ingest[source].path, source] as const);
  return { ...(served.includes('github') && { [WEBHOOK_ALIAS]: 'github' as const }), ...Object.fromEntries(paths) };
}

function buildSourceOptions({ ingest, gitea, node: { org } }: Config): OptionsBySource {
  const forSource = (source: Source) => ({ secrets: ingest[source].secrets.map((secret) => secret.reveal()), org });
  return {
    github: forSource('github'),
    gitea: {
      ...forSource('gitea'),
      ...(gitea.url !== undefined && { host: toForgeHost(gitea.url), siteUrl: gitea.url }),
    },
    alertmanager: forSource('alertmanager'),
    grafana: forSource('grafana'),
    gitlens: forSource('gitlens'),
  };
}
