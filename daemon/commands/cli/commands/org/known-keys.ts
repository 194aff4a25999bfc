import type { Namespaces } from './layout.ts';

export type Part = keyof Namespaces | 'sandboxes';

/** A key that is passed to Pods by name: a file in `keys/` of an org directory, or an entry of the chart's `keys`. */
export interface KnownKey {
  readonly secret: string;
  readonly field: string;
  readonly namespaces: readonly Part[];
  /** The key is omitted if this setting refers to a key file, because its variable would override the setting. */
  readonly setting?: string;
}

const NODES = ['ops', 'agents', 'border'] as const;

export const KNOWN_KEYS: Readonly<Record<string, KnownKey>> = {
  'github-token': { secret: 'github', field: 'token', namespaces: NODES, setting: 'github.token' },
  'github-webhook-secret': {
    secret: 'github',
    field: 'webhook-secret',
    namespaces: ['ops'],
    setting: 'ingest.github.secrets',
  },
  'openai-api-key': {
    secret: 'llm-secrets',
    field: 'openai-api-key',
    namespaces: ['ops', 'agents'],
    setting: 'model.apiKey',
  },
  // Every field of this Secret becomes a variable of the nodes.
  'https-proxy': { secret: 'mindmesh-proxy', field: 'HTTPS_PROXY', namespaces: NODES },
  'http-proxy': { secret: 'mindmesh-proxy', field: 'HTTP_PROXY', namespaces: NODES },
  'no-proxy': { secret: 'mindmesh-proxy', field: 'NO_PROXY', namespaces: NODES },
  'otlp-endpoint': { secret: 'mindmesh-proxy', field: 'OTEL_EXPORTER_OTLP_ENDPOINT', namespaces: NODES },
  'otlp-headers': { secret: 'mindmesh-proxy', field: 'OTEL_EXPORTER_OTLP_HEADERS', namespaces: NODES },
  'ca-certificates': { secret: 'mindmesh-keys', field: 'ca-certificates', namespaces: NODES },
  npmrc: { secret: 'mindmesh-keys', field: 'npmrc', namespaces: ['agents'] },
  'registry-auth': {
    secret: 'mindmesh-registry',
    field: '.dockerconfigjson',
    namespaces: [...NODES, 'jobs', 'sandboxes'],
  },
  'tls-cert': { secret: 'mindmesh-tls', field: 'tls.crt', namespaces: ['ops'] },
  'tls-key': { secret: 'mindmesh-tls', field: 'tls.key', namespaces: ['ops'] },
};

/** Secrets with a type are read by Kubernetes or the Ingress controller, not by nodes. */
export const SECRET_TYPES: Readonly<Record<string, string>> = {
  'mindmesh-registry': 'kubernetes.io/dockerconfigjson',
  'mindmesh-tls': 'kubernetes.io/tls',
};
