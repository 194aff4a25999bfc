import { readTraceSettings } from '../../adapters/otlp/settings.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';

interface TracedCore {
  readonly core: Core;
  readonly steps: readonly LifecycleStep[];
}

/** Adds a tracer to the runtime if the OpenTelemetry variables name a collector. Otherwise no tracing code loads. */
export async function composeTracing(core: Core): Promise<TracedCore> {
  const { card, runtime, replica, store, redact } = core;
  const settings = readTraceSettings(process.env);
  if (settings === undefined) return { core, steps: [] };
  if ('problem' in settings) {
    // A platform may set these variables for all its programs, so they never keep a node from starting.
    runtime.log.warn(settings, 'tracing is disabled');
    return { core, steps: [] };
  }
  const { OtlpSink } = await import('../../adapters/otlp/otlp-sink.ts');
  const { EventTracer } = await import('#roles/tracing/event-tracer.ts');
  const sink = new OtlpSink(settings, card, runtime);
  const tracer = new EventTracer(settings, { sink, runtime, redact, journal: replica, tables: store.tables });
  runtime.log.info({ collector: settings.collector.origin, content: settings.capturesContent }, 'tracing is enabled');
  const stop = () => tracer.flush().then(() => sink.stop());
  return { core: { ...core, runtime: { ...runtime, tracer } }, steps: [{ name: 'traces', stop }] };
}
