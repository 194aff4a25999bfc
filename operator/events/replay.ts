import type { MeshEvent } from '#protocols/events/event.ts';
import { buildEventId } from '#protocols/ids.ts';
import { buildQuestionId } from '#protocols/work/question.ts';

export interface ReplayOptions {
  /** Makes the id of the new event unique. */
  readonly unique: string;
  /** Only this general gets the event, whatever the routes say. */
  readonly to?: string;
}

/**
 * Returns a copy of an event as a new event, which is routed and processed like any other. It names the original as its
 * cause and keeps its hop count, so that a replay cannot extend a chain of agents (T6).
 */
export function createReplayEvent(event: MeshEvent, { unique, to }: ReplayOptions): MeshEvent {
  const asked = to === undefined ? event.data.asked : { generals: [to] };
  const { asked: _, question, ...data } = event.data;
  if (question !== undefined) {
    // No task waits for this answer, so the terms of a parent do not apply.
    const id = buildQuestionId(unique);
    return {
      ...event,
      id,
      subject: id,
      causationid: event.id,
      data: { ...data, asked, question: { text: question.text } },
    };
  }
  return {
    ...event,
    id: buildEventId('replay', unique),
    causationid: event.id,
    data: asked === undefined ? data : { ...data, asked },
  };
}
