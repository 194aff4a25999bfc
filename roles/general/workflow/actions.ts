import { truncate } from '#lib/truncate.ts';
import { computeDigest, type TaskId } from '#protocols/ids.ts';
import { ACTION_PAYLOAD_BYTES, type ActionRecord } from '#protocols/records/agent-records.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { type Redact, redactJson } from '../../text/secrets/redact.ts';
import type { AuditedAction, TaskContext } from './workflow.ts';

export interface ActionOptions {
  /** Wall-clock milliseconds. */
  readonly at: number;
  readonly redact: Redact;
}

/** Returns the audit record of an action (`logAction`); undefined for work outside the log. */
export function buildActionRecord(
  action: AuditedAction,
  context: TaskContext,
  { at, redact }: ActionOptions,
): NewRecord<ActionRecord> | undefined {
  const { assignment, event, general } = context;
  if (assignment === undefined) return undefined;
  const { eventId, slot } = assignment;
  const { type, payload } = action;
  return {
    at: Math.max(0, Math.round(at)),
    type: 'action',
    eventId,
    slot,
    actionId: deriveTaskActionId(assignment, action),
    conversationId: event.subject,
    agentType: general.name,
    actionType: type,
    payload: fitPayload(redactJson(payload, redact)),
    actor: event.actor,
  };
}

export function deriveTaskActionId({ eventId, slot }: TaskId, { type, name }: Omit<AuditedAction, 'payload'>): string {
  return `act-${computeDigest([eventId, slot, type, name], 20)}`;
}

/** Truncates strings progressively until the payload fits its record. */
function fitPayload(payload: unknown): unknown {
  for (let chars = 4_000; chars > 1; chars = Math.floor(chars / 2)) {
    const fitted = truncateDeep(payload, chars);
    if (Buffer.byteLength(JSON.stringify(fitted)) <= ACTION_PAYLOAD_BYTES) return fitted;
  }
  return { cut: true };
}

function truncateDeep(value: unknown, chars: number): unknown {
  if (typeof value === 'string') return truncate(value, chars);
  if (Array.isArray(value)) return value.slice(0, chars).map((each) => truncateDeep(each, chars));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, truncateDeep(each, chars)]));
}
