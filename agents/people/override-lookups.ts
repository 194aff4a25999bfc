import type { MeshEvent } from '#protocols/events/event.ts';
import { buildSlotId, computeDigest, type EventId } from '#protocols/ids.ts';
import type { ActionRecord } from '#protocols/records/agent-records.ts';
import { getAcceptedCodes, type OverrideRecord } from '#protocols/records/override-record.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import {
  OVERRIDE_REFUSED,
  type OverrideLookup,
  OverrideLookupSchema,
  type OverrideRefusal,
} from '#protocols/work/override.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getLookupPayload } from '#roles/replica/queries/permissions.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

export const COMMANDS_SLOT = buildSlotId('commands');

/** Returns the forge's answer for the `/mindmesh override` of a comment; undefined if none is recorded. */
export function getOverrideLookup(eventId: EventId, tables: Pick<Tables, 'get'>): OverrideLookup | undefined {
  return OverrideLookupSchema.safeParse(getLookupPayload(eventId, 'override', tables)).data;
}

export function listOverrideRefusals(eventId: EventId, tables: Pick<Tables, 'get'>): readonly OverrideRefusal[] {
  const payload = getRow(tables, 'agent_actions', deriveRefusalId(eventId))?.payload;
  return OVERRIDE_REFUSED.schema.safeParse(payload).data?.refusals ?? [];
}

export function buildRefusalRecord(
  { id: eventId, subject, actor }: MeshEvent,
  refusals: readonly OverrideRefusal[],
  at: number,
): NewRecord<ActionRecord> {
  const action = { actionId: deriveRefusalId(eventId), actionType: OVERRIDE_REFUSED.type, payload: { refusals } };
  const source = { eventId, slot: COMMANDS_SLOT, conversationId: subject, agentType: COMMANDS_SLOT, actor };
  return { type: 'action', at, ...source, ...action };
}

/** Returns the line of the audit for an override, whose own record has another type. */
export function buildAuditRecord({
  subject,
  eventId,
  at,
  target,
  by,
  reason,
}: NewRecord<OverrideRecord>): NewRecord<ActionRecord> {
  const actionType = 'remark' in target ? 'finding_overridden' : 'check_overridden';
  const actionId = `act-${computeDigest([eventId, COMMANDS_SLOT, actionType, ...Object.values(target)], 20)}`;
  const source = { eventId, slot: COMMANDS_SLOT, conversationId: subject, agentType: COMMANDS_SLOT, actor: by };
  const codes = getAcceptedCodes(target);
  const action = codes
    ? { actionType: 'files_accepted', payload: { by, codes } }
    : { actionType, payload: { by, reason, ...target } };
  return { type: 'action', at, ...source, actionId, ...action };
}

function deriveRefusalId(eventId: EventId): string {
  return `act-${computeDigest([eventId, COMMANDS_SLOT, OVERRIDE_REFUSED.type], 20)}`;
}
