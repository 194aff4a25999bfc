import { asObject } from '#lib/json.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { buildSlotId, computeDigest, generalOfSlot } from '#protocols/ids.ts';
import type { ActionRecord } from '#protocols/records/agent-records.ts';
import type { AuditLine } from '#protocols/records/audit-line.ts';
import type { MeshRecord, NewRecord } from '#protocols/records/record.ts';
import { FINDING_REOPENED, FINDING_RESOLVED } from '#protocols/work/dismissal.ts';
import { REMARKS_JUDGED } from '#protocols/work/verdicts.ts';
import { COMMANDS_SLOT } from '../override-lookups.ts';

/** The general and slot under which the audit lists what people do through the API. */
export const PEOPLE_SLOT = buildSlotId('people');

/** These decide nothing, and a question would keep its whole text. */
const READING_ACTIONS: readonly string[] = ['ask', 'read-partner-text'];

export function toAuditLine(record: NewRecord<ActionRecord>): AuditLine {
  const { actionId: id, at, actionType: action, conversationId: subject, eventId, slot, actor, payload } = record;
  const general = generalOfSlot(slot);
  return { id, at, general, action, ...omitUndefined({ subject }), actor, eventId, slot, payload: payload ?? null };
}

/** Whether an action is a person's decision. Overrides and approvals have records of their own. */
export function isPersonsDecision({ slot, actionType, payload }: ActionRecord): boolean {
  if (slot === PEOPLE_SLOT) return !READING_ACTIONS.includes(actionType);
  // Only a withdrawal names a person: the one who objected.
  if (actionType === REMARKS_JUDGED) return asObject(payload).by !== undefined;
  return actionType === FINDING_RESOLVED || actionType === FINDING_REOPENED;
}

/**
 * Returns the line for `/mindmesh ok` or `/mindmesh deny`. A decision through the API is an action already, and a lapse
 * or the approval of a plan's part is the mesh's own.
 */
export function toApprovalLine(record: Extract<MeshRecord, { type: 'approval' }>): AuditLine | undefined {
  const { at, subject, textHash, verdict, by, via, eventId, reason, lapsed } = record;
  if (via !== 'comment' || eventId === undefined || lapsed) return undefined;
  return toAuditLine({
    type: 'action',
    at,
    eventId,
    slot: COMMANDS_SLOT,
    conversationId: subject,
    agentType: COMMANDS_SLOT,
    actor: by,
    actionId: `act-${computeDigest([eventId, COMMANDS_SLOT, verdict, textHash], 20)}`,
    actionType: verdict,
    payload: omitUndefined({ by, reason, textHash }),
  });
}
