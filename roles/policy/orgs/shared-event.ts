import * as z from 'zod';
import { isObject } from '#lib/json.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest } from '#protocols/ids.ts';
import { type SharedEvent, SharedEventSchema } from '#protocols/orgs/border.ts';
import { getItemSchema, getShape, unwrapSchema } from '#protocols/settings/shapes.ts';
import { SHARED_QUESTION_TYPE } from '#protocols/work/question.ts';
import { type Redact, redactJson } from '../../text/secrets/redact.ts';
import { PART_BY_FIELD, type SharedPart } from './shared-parts.ts';

/** Longest type and subject that the border accepts. */
const MAX_CHARS = 256;

/**
 * Builds the shareable form of an event: kind, time, severity and title, and the parts that the rule names. Works as an
 * allowlist, so that a field that nobody thought of is never shared.
 */
export function toSharedEvent(event: MeshEvent, parts: readonly SharedPart[], redact: Redact): SharedEvent {
  if (event.data.question !== undefined) return toSharedQuestion(event, parts, redact);
  const isAllowed = (part: string) => part === 'title' || parts.some((each) => each === part);
  const data = copyShared(event.data, PART_BY_FIELD, SharedEventSchema.shape.data, isAllowed) ?? {};
  return SharedEventSchema.parse({
    kind: event.kind,
    type: isAllowed('details') ? redact(event.type).slice(0, MAX_CHARS) : `mindmesh.shared.${event.kind}`,
    subject: toSharedSubject(event, isAllowed('ids'), redact),
    time: event.time,
    ...(event.severity && { severity: event.severity }),
    data: redactJson({ ...pickFactsTitle(event), ...(isObject(data) ? data : {}) }, redact),
  });
}

/** Shares a question in a form that every version of a partner can read. */
function toSharedQuestion(event: MeshEvent, parts: readonly SharedPart[], redact: Redact): SharedEvent {
  const comment = { id: 0, body: event.data.question?.text ?? '', author: '', url: '' };
  const plain = { ...event, kind: 'other', data: { comment, facts: { title: 'A question' } } } as const;
  return { ...toSharedEvent(plain, parts, redact), type: SHARED_QUESTION_TYPE };
}

/**
 * Events of one subject are serialised at the receiver (W2). A subject that is not shared is replaced by an unguessable
 * one, derived from the event's random id.
 */
function toSharedSubject({ id, subject }: MeshEvent, isShared: boolean, redact: Redact): string {
  const redacted = isShared ? redact(subject) : '';
  return redacted === '' || redacted.length > MAX_CHARS ? `event-${computeDigest([id], 16)}` : redacted;
}

/** Events that a script reports have their title among the facts. */
function pickFactsTitle({ data: { facts } }: MeshEvent): { facts?: { title: string } } {
  return typeof facts?.title === 'string' ? { facts: { title: facts.title } } : {};
}

interface PartMap {
  readonly [name: string]: string | PartMap;
}

/** Returns the shared part of a value; undefined if nothing of it is shared. */
function copyShared(
  value: unknown,
  part: string | PartMap,
  schema: z.ZodType,
  isAllowed: (part: string) => boolean,
): unknown {
  if (typeof part === 'string') return isAllowed(part) ? value : undefined;
  const item = getItemSchema(schema);
  if (Array.isArray(value) && item !== undefined) {
    const items = value
      .map((each: unknown) => copyShared(each, part, item, isAllowed))
      .filter((each) => each !== undefined);
    return items.length === 0 ? undefined : items;
  }
  if (!isObject(value)) return undefined;
  const fields = Object.entries(getShape(schema) ?? {}).map(([name, child]) => {
    const childPart = part[name];
    const own =
      Object.hasOwn(value, name) && childPart !== undefined
        ? copyShared(value[name], childPart, child, isAllowed)
        : undefined;
    return { name, child, own };
  });
  if (fields.every(({ own }) => own === undefined)) return undefined;
  const kept = fields.filter(({ child, own }) => own !== undefined || !(child instanceof z.ZodOptional));
  return Object.fromEntries(kept.map(({ name, child, own }) => [name, own ?? createPlaceholder(child)]));
}

/** Returns a placeholder for a required value that is not shared. */
function createPlaceholder(schema: z.ZodType): unknown {
  const core = unwrapSchema(schema);
  if (core instanceof z.ZodArray) return [];
  if (core instanceof z.ZodNumber) return 0;
  if (core instanceof z.ZodBoolean) return false;
  const required = Object.entries(getShape(core) ?? {}).filter(([, child]) => !(child instanceof z.ZodOptional));
  const isMapping = core instanceof z.ZodObject || core instanceof z.ZodRecord;
  return isMapping ? Object.fromEntries(required.map(([name, child]) => [name, createPlaceholder(child)])) : '';
}
