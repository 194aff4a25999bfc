/** https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables/ */

type Env = Readonly<Record<string, string | undefined>>;

export interface TraceSettings {
  /** The exporter reads path, headers, timeout, compression and certificates itself. */
  readonly collector: URL;
  readonly hasCertificates: boolean;
  /** Fraction of events that are traced. */
  readonly ratio: number;
  readonly capturesContent: boolean;
  readonly batch: { readonly [K in keyof typeof BATCH_VARIABLES]?: number };
}

export interface SettingProblem {
  readonly problem: string;
  readonly fix: string;
}

const BATCH_VARIABLES = {
  scheduledDelayMillis: 'OTEL_BSP_SCHEDULE_DELAY',
  exportTimeoutMillis: 'OTEL_BSP_EXPORT_TIMEOUT',
  maxQueueSize: 'OTEL_BSP_MAX_QUEUE_SIZE',
  maxExportBatchSize: 'OTEL_BSP_MAX_EXPORT_BATCH_SIZE',
} as const;
/** With content, the usual 512 spans would exceed the 20 MiB that a collector accepts. */
const CONTENT_BATCH = { maxExportBatchSize: 32, maxQueueSize: 512 } as const;

/** Returns undefined if tracing is not enabled. */
export function readTraceSettings(env: Env): TraceSettings | SettingProblem | undefined {
  const read = (name: string) => env[name]?.trim().toLowerCase() || undefined;
  const pick = (suffix: string) =>
    read(`OTEL_EXPORTER_OTLP_TRACES_${suffix}`)
      ? `OTEL_EXPORTER_OTLP_TRACES_${suffix}`
      : `OTEL_EXPORTER_OTLP_${suffix}`;
  const endpoint = read(pick('ENDPOINT'));
  const exporters = read('OTEL_TRACES_EXPORTER') ?? 'otlp';
  if (endpoint === undefined || exporters === 'none' || read('OTEL_SDK_DISABLED') === 'true') return undefined;
  if (!/\botlp\b/.test(exporters)) return refuse('OTEL_TRACES_EXPORTER', 'otlp or none');
  const collector = URL.parse(endpoint);
  if (!collector?.protocol.match(/^https?:$/)) return refuse(pick('ENDPOINT'), 'a URL like http://collector:4318');
  if ((read(pick('PROTOCOL')) ?? 'http/protobuf') !== 'http/protobuf')
    return refuse(pick('PROTOCOL'), "http/protobuf, and the endpoint to the collector's HTTP port, usually 4318");
  const ratio = parseRatio(read('OTEL_TRACES_SAMPLER'), read('OTEL_TRACES_SAMPLER_ARG'));
  if (typeof ratio !== 'number') return ratio;
  const limits = Object.entries(BATCH_VARIABLES).filter(([, name]) => read(name));
  const [, unusable] = limits.find(([, name]) => !/^[1-9]\d{0,8}$/.test(read(name) ?? '')) ?? [];
  if (unusable !== undefined) return refuse(unusable, 'a positive integer');
  const capturesContent = read('OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT') === 'true';
  return {
    collector,
    hasCertificates: ['CERTIFICATE', 'CLIENT_CERTIFICATE'].some((suffix) => read(pick(suffix))),
    ratio,
    capturesContent,
    batch: {
      ...(capturesContent && CONTENT_BATCH),
      ...Object.fromEntries(limits.map(([key, name]) => [key, Number(read(name))])),
    },
  };
}

/** Every node decides by the trace id, so a parent's decision is the same. */
function parseRatio(sampler = 'always_on', argument = '1'): number | SettingProblem {
  const name = sampler.replace(/^parentbased_/, '');
  if (name === 'always_on') return 1;
  if (name === 'always_off') return 0;
  if (name !== 'traceidratio') return refuse('OTEL_TRACES_SAMPLER', 'always_on, always_off or traceidratio');
  const ratio = Number(argument);
  return ratio >= 0 && ratio <= 1 ? ratio : refuse('OTEL_TRACES_SAMPLER_ARG', 'a number from 0 to 1');
}

/** The value is omitted, because a URL may contain a password. */
function refuse(variable: string, expected: string): SettingProblem {
  return { problem: `${variable} has an unsupported value`, fix: `Set it to ${expected}.` };
}
