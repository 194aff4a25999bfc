import * as z from 'zod';
import { type SharedEvent, SharedEventSchema } from '../../../protocols/border.ts';
import type { MeshEvent } from '../../../protocols/event.ts';
import { digestOf } from '../../../protocols/ids.ts';
import { coreOf, itemOf, shapeOf } from '../../../protocols/settings/shapes.ts';
import { isRecord } from '../../../protocols/settings/tree.ts';
import { type Redact, redactJson } from '../../text/secrets/redact.ts';
import { PART_OF, type SharedPart } from './shared-parts.ts';

/** Longest type and subject that the border accepts. */
const MOST_CHARS = 256;

/**
 * Builds what may leave of an event: kind, time, severity and title, and the parts that the rule names. Copies listed
 * fields and never removes any from the whole event, so that a field that nobody thought of stays here.
 */
export function sharedEventOf(event: MeshEvent, parts: readonly SharedPart[], redact: Redact): SharedEvent {
  const may = (part: string) => part === 'title' || parts.some((each) => each === part);
  const data = copied(event.data, PART_OF, SharedEventSchema.shape.data, may) ?? {};
  return SharedEventSchema.parse({
    kind: event.kind,
    type: may('details') ? redact(event.type).slice(0, MOST_CHARS) : `mindmesh.shared.${event.kind}`,
    subject: subjectOf(event, may('ids'), redact),
    time: event.time,
    ...(event.severity && { severity: event.severity }),
    data: redactJson({ ...titleIn(event), ...(isRecord(data) ? data : {}) }, redact),
  });
}

/**
 * Events of one subject wait for each other at the receiver (W2). A subject that must stay here becomes one that nobody
 * can guess, because the id of the event is random.
 */
function subjectOf({ id, subject }: MeshEvent, isShared: boolean, redact: Redact): string {
  const shown = isShared ? redact(subject) : '';
  return shown === '' || shown.length > MOST_CHARS ? `event-${digestOf([id], 16)}` : shown;
}

/** Events that a script reports have their title among the facts. */
function titleIn({ data: { facts } }: MeshEvent): { facts?: { title: string } } {
  return typeof facts?.title === 'string' ? { facts: { title: facts.title } } : {};
}

interface Parts {
  readonly [name: string]: string | Parts;
}

/** Returns the shared part of a value; undefined if nothing of it is shared. */
function copied(value: unknown, part: string | Parts, schema: z.ZodType, may: (part: string) => boolean): unknown {
  if (typeof part === 'string') return may(part) ? value : undefined;
  const item = itemOf(schema);
  if (Array.isArray(value) && item !== undefined) {
    const items = value.map((each: unknown) => copied(each, part, item, may)).filter((each) => each !== undefined);
    return items.length === 0 ? undefined : items;
  }
  if (!isRecord(value)) return undefined;
  const found = Object.entries(shapeOf(schema) ?? {}).map(([name, child]) => {
    const below = part[name];
    const own = Object.hasOwn(value, name) && below !== undefined ? copied(value[name], below, child, may) : undefined;
    return { name, child, own };
  });
  if (found.every(({ own }) => own === undefined)) return undefined;
  const kept = found.filter(({ child, own }) => own !== undefined || !(child instanceof z.ZodOptional));
  return Object.fromEntries(kept.map(({ name, child, own }) => [name, own ?? emptyOf(child)]));
}

/** Returns what stands for a value that must be there but is not shared. */
function emptyOf(schema: z.ZodType): unknown {
  const core = coreOf(schema);
  if (core instanceof z.ZodArray) return [];
  if (core instanceof z.ZodNumber) return 0;
  if (core instanceof z.ZodBoolean) return false;
  const required = Object.entries(shapeOf(core) ?? {}).filter(([, child]) => !(child instanceof z.ZodOptional));
  const isMapping = core instanceof z.ZodObject || core instanceof z.ZodRecord;
  return isMapping ? Object.fromEntries(required.map(([name, child]) => [name, emptyOf(child)])) : '';
}
