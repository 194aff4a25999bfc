import { DiagLogLevel, diag, ROOT_CONTEXT, SpanKind, SpanStatusCode, TraceFlags, trace } from '@opentelemetry/api';
import { setGlobalErrorHandler } from '@opentelemetry/core';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-proto';
import { defaultResource, detectResources, envDetector, resourceFromAttributes } from '@opentelemetry/resources';
import {
  BatchSpanProcessor,
  RandomIdGenerator,
  TraceIdRatioBasedSampler,
  TracerProvider,
} from '@opentelemetry/sdk-trace';
import { ThrottledLog } from '#lib/throttled-log.ts';
import { withTimeout } from '#lib/timeout.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Span, SpanSink } from '#roles/ports/tracer.ts';
import { createOriginConnection } from '../network/process-wide.ts';
import { SYSTEM_TIMERS } from '../network/timers.ts';
import type { TraceSettings } from './settings.ts';

/** An unreachable collector must not delay shutdown. */
const STOP_TIMEOUT_MS = 2_000;

/** Sends spans to a collector in batches, by OTLP over HTTP. */
export class OtlpSink implements SpanSink {
  readonly #provider: TracerProvider;
  readonly #warn: (problem: unknown) => void;
  /** The SDK accepts ids only from a generator. */
  #starting: Pick<Span, 'traceId' | 'spanId'> = { traceId: '' };

  constructor({ collector, hasCertificates, ratio, batch }: TraceSettings, self: NodeCard, runtime: Runtime) {
    this.#warn = logSdkProblems(collector, runtime);
    // An agent with this process's proxy and authorities would replace the one that has the certificates.
    const exporter = new OTLPTraceExporter(
      hasCertificates ? {} : { httpAgentOptions: async () => (await createOriginConnection(collector)).agent },
    );
    const node = resourceFromAttributes({
      'service.name': `mindmesh-${self.roles.join('-')}`,
      'service.namespace': self.org,
      'service.instance.id': self.name,
      'service.version': self.version,
      'mindmesh.cluster': self.cluster,
    });
    const random = new RandomIdGenerator();
    this.#provider = new TracerProvider({
      resource: defaultResource()
        .merge(node)
        .merge(detectResources({ detectors: [envDetector] })),
      sampler: new TraceIdRatioBasedSampler(ratio),
      spanProcessors: [new BatchSpanProcessor({ exporter, ...batch })],
      idGenerator: {
        generateTraceId: () => this.#starting.traceId,
        generateSpanId: () => this.#starting.spanId ?? random.generateSpanId(),
      },
    });
  }

  add({ name, kind, parentId, startedAt, endedAt, attributes, error, ...ids }: Span): void {
    const parent = parentId && { traceId: ids.traceId, spanId: parentId, traceFlags: TraceFlags.SAMPLED };
    const context = parent ? trace.setSpanContext(ROOT_CONTEXT, parent) : ROOT_CONTEXT;
    const known = Object.fromEntries(Object.entries(attributes).filter(([, value]) => value !== undefined));
    const options = { kind: SpanKind[kind], startTime: new Date(startedAt), attributes: known };
    this.#starting = ids;
    const span = this.#provider.getTracer('mindmesh').startSpan(name, options, context);
    if (error !== undefined) span.setAttribute('error.type', error).setStatus({ code: SpanStatusCode.ERROR });
    span.end(new Date(endedAt));
  }

  async stop(): Promise<void> {
    await withTimeout(SYSTEM_TIMERS, STOP_TIMEOUT_MS, this.#provider.shutdown().catch(this.#warn), () => undefined);
  }
}

/** By default the SDK is silent about failed exports, dropped spans and unreadable certificates. */
function logSdkProblems({ origin }: URL, runtime: Runtime): (problem: unknown) => void {
  const log = new ThrottledLog(runtime);
  const warn = (problem: unknown) => {
    const fix =
      'Check that the collector is running, is not overloaded, and accepts OTLP over HTTP (usually on port 4318).';
    log.warn(origin, { collector: origin, problem: errorMessage(problem), fix }, 'traces may be incomplete');
  };
  diag.setLogger({ error: warn, warn, info: warn, debug: warn, verbose: warn }, DiagLogLevel.WARN);
  setGlobalErrorHandler(warn);
  return warn;
}
