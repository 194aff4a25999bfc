import { generalOfSlot } from '#protocols/ids.ts';
import type { MeshRecord, RecordType } from '#protocols/records/record.ts';
import { toDisplayState } from '#protocols/work/incomplete.ts';
import { PHASE_BY_OUTCOME } from '#protocols/work/run.ts';
import type { Span } from '../ports/tracer.ts';
import { deriveTaskSpanId, listOfSlot, type TraceContext } from './trace-context.ts';

/** Spans from records: their start is in the log, so they outlast restarts and moves to other nodes. */

const ENDING_TYPES = ['event', 'distribution', 'done', 'dead', 'superseded', 'failed', 'run-ended'] as const;

type RecordOf<T extends RecordType> = Extract<MeshRecord, { type: T }>;
type EndingRecord = RecordOf<(typeof ENDING_TYPES)[number]>;
export type SpanFacts = Omit<Span, 'traceId' | 'endedAt'>;

export function endsSpan(record: MeshRecord): record is EndingRecord {
  return ENDING_TYPES.some((type) => type === record.type);
}

export function describeRecord(record: EndingRecord, context: TraceContext): SpanFacts {
  switch (record.type) {
    case 'event':
      return describeEvent(record, context);
    case 'distribution':
      return describeDecision(record, context);
    case 'failed':
      return {
        ...placeInTask(record, ['accepted', 'started'], context),
        name: 'failed attempt',
        attributes: { 'mindmesh.task.attempt': record.attempt },
        error: record.code,
      };
    case 'run-ended':
      return {
        ...placeInTask(record, ['run-begun'], context),
        name: 'run',
        attributes: { 'mindmesh.run.outcome': record.outcome },
        error: PHASE_BY_OUTCOME[record.outcome] === 'Failed' ? record.outcome : undefined,
      };
    default:
      return describeTask(record, context);
  }
}

function describeEvent({ event, at }: RecordOf<'event'>, { spanId, parentId }: TraceContext): SpanFacts {
  const attributes = {
    'cloudevents.event_type': event.type,
    'cloudevents.event_subject': event.subject,
    'mindmesh.event.cause': event.causationid,
  };
  return { spanId, parentId, name: `event ${event.kind}`, kind: 'PRODUCER', startedAt: at, attributes };
}

function describeDecision(record: RecordOf<'distribution'>, { spanId, records }: TraceContext): SpanFacts {
  const { at, revision, rule, strategy, slots, waiting } = record;
  const arrival = revision === 0 ? records.find(({ type }) => type === 'event') : undefined;
  const attributes = {
    'mindmesh.decision.rule': rule,
    'mindmesh.decision.strategy': strategy,
    'mindmesh.decision.slots': slots.map(({ slot }) => slot).join(),
    'mindmesh.decision.waiting': waiting.map(({ general }) => general).join() || undefined,
  };
  return { parentId: spanId, name: 'decision', kind: 'INTERNAL', startedAt: arrival?.at ?? at, attributes };
}

function describeTask(record: RecordOf<'done' | 'dead' | 'superseded'>, context: TraceContext): SpanFacts {
  const { type, slot, at } = record;
  const general = generalOfSlot(slot);
  const incomplete = type === 'done' ? record.result.incomplete : undefined;
  const earlier = listOfSlot(context, slot);
  const retries = earlier.filter((each) => each.type === 'retried');
  return {
    spanId: deriveTaskSpanId(context, slot),
    parentId: context.spanId,
    name: `invoke_agent ${general}`,
    kind: 'INTERNAL',
    startedAt: findLatest(retries) ?? Math.min(at, ...earlier.map((each) => each.at)),
    attributes: {
      'gen_ai.operation.name': 'invoke_agent',
      'gen_ai.agent.name': general,
      'mindmesh.task.slot': slot,
      'mindmesh.task.state': toDisplayState(type, incomplete?.state),
    },
    error: type === 'dead' ? type : incomplete?.cause,
  };
}

function placeInTask(
  { slot, at }: RecordOf<'failed' | 'run-ended'>,
  startTypes: readonly RecordType[],
  context: TraceContext,
): Pick<Span, 'parentId' | 'kind' | 'startedAt'> {
  const starts = listOfSlot(context, slot).filter((each) => startTypes.includes(each.type) && each.at <= at);
  return { parentId: deriveTaskSpanId(context, slot), kind: 'INTERNAL', startedAt: findLatest(starts) ?? at };
}

function findLatest(records: readonly MeshRecord[]): number | undefined {
  return records.length === 0 ? undefined : Math.max(...records.map(({ at }) => at));
}
