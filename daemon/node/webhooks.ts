import { SOURCES, type Source } from '../../protocols/names.ts';
import type { Aggregator } from '../../roles/aggregator/aggregator.ts';
import { prepareDelivery } from '../../roles/aggregator/written-delivery.ts';
import type { RefusedHook } from '../../roles/ports/ingest.ts';
import type { Config } from '../config/config.ts';
import type { Front } from '../http/node-server.ts';
import { DeliveryReader } from '../http/webhooks/delivery-reader.ts';
import { WebhookFront } from '../http/webhooks/front.ts';
import { rateLimit } from '../http/webhooks/rate-limit.ts';
import type { OptionsBySource } from '../http/webhooks/reader-messages.ts';
import type { Core } from './core.ts';
import type { Step } from './lifecycle.ts';

/** Second path at which GitHub may post. */
const WEBHOOK_ALIAS = '/api/webhooks';
/** Statuses of webhooks with a wrong signature, of too many, and while the node is closed. */
const REFUSALS = ['403', '429', '503'];

export interface Webhooks {
  readonly front: Front;
  readonly reader: Step;
  refused(): readonly RefusedHook[];
  /** Call when a secret has changed. */
  renewSecrets(): void;
}

/** Builds what answers webhooks at the aggregator's port; undefined if none is served. */
export function composeWebhooks(config: Config, core: Core, aggregator: Aggregator): Webhooks | undefined {
  const { runtime, metrics: meter } = core;
  const paths = webhookPaths(config);
  if (Object.keys(paths).length === 0) {
    runtime.log.warn({ fix: 'set ingest.github.secrets' }, 'no webhook is served: no secret is configured');
    return undefined;
  }
  let options = optionsOf(config);
  const entry = new URL('./reader-thread.ts', import.meta.url);
  const reader = new DeliveryReader({ prepare: prepareDelivery, entry, options: () => options, runtime });
  const { maxBodyBytes, readDeadline, proxies, rate } = config.ingest;
  const front = new WebhookFront(
    { paths, body: { maxBytes: maxBodyBytes, deadlineMs: readDeadline }, proxies },
    { read: reader.read, ingest: aggregator, rate: rateLimit(rate, runtime.monotonic), runtime, meter },
  );
  meter.gauge('mindmesh_ingest_buffered_bytes', () => front.bufferedBytes);
  // Prometheus sees no increase in the first value of a series, and one refused webhook is worth seeing.
  for (const endpoint of Object.keys(paths)) {
    for (const status of REFUSALS) meter.count('http_requests_total', { method: 'POST', endpoint, status }, 0);
  }
  return {
    front: front.handle,
    reader: { name: 'webhook reader', stop: () => reader.stop() },
    refused: () => front.deliveries.list(),
    renewSecrets: () => {
      options = optionsOf(config);
    },
  };
}

/** Sources without a secret are not served, because anyone could post to them (T8). */
export function webhookPaths({ ingest }: Config): Record<string, Source> {
  const served = SOURCES.filter((source) => ingest[source].secrets.length > 0);
  const paths = served.map((source) => [ingest[source].path, source] as const);
  return { ...(served.includes('github') && { [WEBHOOK_ALIAS]: 'github' as const }), ...Object.fromEntries(paths) };
}

function optionsOf({ ingest, node: { org } }: Config): OptionsBySource {
  const of = (source: Source) => ({ secrets: ingest[source].secrets.map((secret) => secret.reveal()), org });
  return { github: of('github'), alertmanager: of('alertmanager'), grafana: of('grafana'), gitlens: of('gitlens') };
}
