import * as z from 'zod';
import { PEOPLE_SLOT } from '#agents/people/audit/lines.ts';
import { asObject } from '#lib/json.ts';
import type { OperatorAction } from '#protocols/api/endpoint.ts';
import { computeDigest, EventIdSchema } from '#protocols/ids.ts';
import { ACTION_PAYLOAD_BYTES, type ActionRecord } from '#protocols/records/agent-records.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';

export interface OperatorActionParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'ulid'>;
}

/** Number of records per commit. */
const BATCH_SIZE = 100;
const EventRefSchema = z.object({ eventId: EventIdSchema, subject: z.string().optional() });

/**
 * Adds an operator's action to the audit, beside those of agents, for each event that its response names.
 * @param unique actions with the same one are listed once
 */
export async function recordOperatorAction(
  { name, by, request, answer }: OperatorAction,
  parts: OperatorActionParts,
  unique: string = parts.runtime.ulid(),
): Promise<void> {
  if (Array.isArray(answer)) {
    for (let from = 0; from < answer.length; from += BATCH_SIZE) {
      const batch = answer.slice(from, from + BATCH_SIZE);
      await Promise.all(batch.map((each) => recordOperatorAction({ name, by, request, answer: each }, parts)));
    }
    return;
  }
  const target = EventRefSchema.safeParse(answer);
  if (!target.success) return;
  const { eventId, subject = (await loadEventHistory(eventId, parts)).event?.subject } = target.data;
  const { journal, runtime } = parts;
  const record: NewRecord<ActionRecord> = {
    type: 'action',
    at: timestamp(runtime),
    eventId,
    slot: PEOPLE_SLOT,
    actionId: `act-${computeDigest([eventId, unique], 20)}`,
    conversationId: subject,
    agentType: PEOPLE_SLOT,
    actionType: toKebabCase(name),
    payload: toAuditPayload(request),
    actor: by,
  };
  await journal.append(record);
}

/** Omits the task of a run: every viewer can read the audit, and the variables of a run may be secret. */
function toAuditPayload(request: unknown): unknown {
  const { by: _by, task: _task, ...fields } = asObject(request);
  return Buffer.byteLength(JSON.stringify(fields)) <= ACTION_PAYLOAD_BYTES ? fields : { cut: true };
}

function toKebabCase(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}
