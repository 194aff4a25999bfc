import { type ProcessReply, type ProcessRequest, SourceEventSchema } from '#protocols/api/mindos.ts';
import { MeshError } from '#protocols/errors.ts';
import { type Kind, type MeshEvent, MeshEventSchema } from '#protocols/events/event.ts';
import { resolveGeneralName } from '#protocols/generals.ts';
import type { Result } from '#protocols/work/result.ts';
import { type ApiEventContext, eventFromSource, toMeshEvent } from './api-event.ts';

/**
 * Returns the event of `POST /process`. `data` may be a normalised event, the fields of a `SourceEvent`, or a payload
 * as its sender posts it, which `normalize` reads.
 */
export function eventFromProcessRequest(
  { event_type, timestamp, data }: ProcessRequest,
  context: ApiEventContext,
  normalize: (event: string, payload: Readonly<Record<string, unknown>>) => MeshEvent | undefined,
): MeshEvent {
  const meshEvent = MeshEventSchema.safeParse(data);
  if (meshEvent.success) return toMeshEvent(meshEvent.data, context);
  const kind = SourceEventSchema.shape.type.safeParse(event_type);
  const normalized = kind.success ? undefined : normalize(event_type, data);
  return normalized ?? eventFromSource(toSourceEvent(kind.data ?? 'other', timestamp, data), context);
}

function toSourceEvent(type: Kind, timestamp: string | undefined, data: Readonly<Record<string, unknown>>) {
  const time = timestamp !== undefined && { timestamp };
  const parsed = SourceEventSchema.safeParse({ ...data, type, ...time });
  if (parsed.success) return parsed.data;
  // Unknown format: its values are passed on as facts.
  const repository = typeof data.repository === 'string' && data.repository !== '' ? data.repository : 'unknown';
  return SourceEventSchema.parse({ type, repository, metadata: toMetadata(data), ...time });
}

function toMetadata(data: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const { pr_number: _, title, description, ...others } = data;
  return {
    ...others,
    ...(typeof title === 'string' && { title }),
    ...(typeof description === 'string' && { description }),
  };
}

/**
 * Returns the requested general.
 * @param offered names of the generals on this node
 * @throws MeshError `general-not-here`, or `request-invalid` if none is named and there are several.
 */
export function chooseGeneral({ general_info }: ProcessRequest, offered: readonly string[]): string {
  const [only, ...others] = offered;
  if (general_info === undefined) {
    if (only !== undefined && others.length === 0) return only;
    throw new MeshError('request-invalid', {
      problem: `general_info.name is missing; this node runs ${offered.join(', ')}`,
    });
  }
  const name = resolveGeneralName(general_info.name);
  if (offered.includes(name)) return name;
  throw new MeshError('general-not-here', { general: general_info.name, offered: offered.join(', ') });
}

export interface ProcessTimes {
  /** Wall-clock milliseconds. */
  readonly startedAt: number;
  readonly endedAt: number;
}

/** Builds the response of `POST /process`, with its usage. */
export function buildProcessReply(result: Result, request: ProcessRequest, times: ProcessTimes): ProcessReply {
  const { general, cluster, answer, engine, model, degraded, usage, durationMs } = result;
  const ended = new Date(times.endedAt).toISOString();
  return {
    general,
    cluster,
    event_type: request.event_type,
    status: 'processed',
    timestamp: ended,
    processing_started: new Date(times.startedAt).toISOString(),
    estimated_completion: ended,
    analysis: answer.summary,
    recommendations: answer.recommendations,
    findings: answer.findings,
    confidence: answer.confidence,
    engine,
    model,
    degraded,
    usage,
    duration_ms: durationMs,
  };
}
