import { errorMessage } from '#protocols/errors.ts';
import type { EventId } from '#protocols/ids.ts';
import { isFromOtherOrg } from '../policy/orgs/questions.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { SpanSink, Tracer } from '../ports/tracer.ts';
import type { EventHistoryParts } from '../replica/queries/event-histories.ts';
import type { Redact } from '../text/secrets/redact.ts';
import { describeContent, describeOperation } from './operation-spans.ts';
import { describeRecord, endsSpan, type SpanFacts } from './record-spans.ts';
import { findParentId, loadTraceContext, type TraceContext } from './trace-context.ts';

export interface EventTracerParts extends EventHistoryParts {
  readonly sink: SpanSink;
  readonly runtime: Pick<Runtime, 'wall' | 'log'>;
  readonly redact: Redact;
}

/** Reports what this node does for each event. The spans of all nodes form one trace. */
export class EventTracer implements Tracer {
  readonly #capturesContent: boolean;
  readonly #parts: EventTracerParts;
  readonly #pending = new Set<Promise<void>>();

  constructor({ capturesContent }: { readonly capturesContent: boolean }, parts: EventTracerParts) {
    this.#capturesContent = capturesContent;
    this.#parts = parts;
    parts.journal.onCommit((entries) => {
      const own = entries.flatMap(({ own, decoded }) => (own && decoded.ok ? [decoded.record] : []));
      for (const record of own.filter(endsSpan)) {
        const eventId = record.type === 'event' ? record.event.id : record.eventId;
        this.#end(eventId, (context) => describeRecord(record, context));
      }
    });
  }

  readonly begin: Tracer['begin'] = ({ eventId, slot }, operation) => {
    const { runtime, redact } = this.#parts;
    const startedAt = runtime.wall();
    return (result = {}) =>
      this.#end(eventId, (context) => {
        const { name, kind, attributes } = describeOperation(operation, result);
        // A partner's text is readable only by the general that works on it (W7).
        const isOwn = context.event !== undefined && !isFromOtherOrg(context.event);
        const content = this.#capturesContent && isOwn && describeContent(operation, result, redact);
        const parentId = findParentId(context, slot);
        return { name, kind, parentId, startedAt, error: result.error, attributes: { ...attributes, ...content } };
      });
  };

  /** Resolves once the sink has every span that has ended. */
  async flush(): Promise<void> {
    await Promise.all(this.#pending);
  }

  #end(eventId: EventId, describe: (context: TraceContext) => SpanFacts): void {
    const sent = this.#send(eventId, describe)
      .catch((error: unknown) =>
        this.#parts.runtime.log.warn(
          { eventId, problem: errorMessage(error) },
          'cannot report span; the trace is incomplete',
        ),
      )
      .finally(() => this.#pending.delete(sent));
    this.#pending.add(sent);
  }

  async #send(eventId: EventId, describe: (context: TraceContext) => SpanFacts): Promise<void> {
    const endedAt = this.#parts.runtime.wall();
    const context = await loadTraceContext(eventId, this.#parts);
    const span = describe(context);
    this.#parts.sink.add({
      ...span,
      traceId: context.traceId,
      // The start may be by the clock of another node.
      startedAt: Math.min(span.startedAt, endedAt),
      endedAt,
      attributes: { 'cloudevents.event_id': eventId, ...span.attributes },
    });
  }
}
