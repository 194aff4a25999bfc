import { effectKey } from '#protocols/effects/effects.ts';
import { MeshError } from '#protocols/errors.ts';
import { timestamp } from '#protocols/time.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Journal } from '../../ports/store/journal.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { getRow, type Row } from '../../replica/tables/rows.ts';
import type { TaskContext } from './workflow.ts';

/** Question to a person. */
export interface ApprovalRequest {
  /** Distinguishes the questions of one task. */
  readonly name: string;
  /** What would happen, for people. */
  readonly what: string;
  /** Hash of exactly what would be done: a different text is a different question. */
  readonly textHash: string;
}

export interface AskApprovalParts {
  readonly journal: Journal;
  readonly tables: Pick<Tables, 'get'>;
  readonly runtime: Pick<Runtime, 'wall'>;
}

/**
 * Returns a person's decision about exactly this text. Until there is one, asks once and returns a wait, which the step
 * must pass on. Approvals that came before the question count.
 */
export async function requireApproval(
  request: ApprovalRequest,
  context: TaskContext,
  parts: AskApprovalParts,
): Promise<Row<'approvals'> | { readonly wait: 'approval' }> {
  const { assignment, event, general } = context;
  const { name, what, textHash } = request;
  const decision = getRow(parts.tables, 'approvals', tableKey(event.subject, textHash));
  if (decision !== undefined) return decision;
  // Work that ends with its connection cannot wait for a person.
  if (assignment === undefined)
    throw new MeshError(
      'not-allowed',
      { who: general.name, action: `continue without approval (${what})` },
      {
        fix: 'This action needs a person’s approval, which a direct request cannot wait for. Submit the work as an event instead.',
      },
    );
  const { eventId, slot } = assignment;
  const key = effectKey(eventId, slot, `approval-${name}`);
  const pending = getRow(parts.tables, 'approvals_asked', tableKey(eventId, slot, key));
  if (pending?.textHash !== textHash) {
    const at = Math.max(timestamp(parts.runtime), (pending?.at ?? -1) + 1);
    const details = { general: general.name, subject: event.subject, what, textHash };
    await parts.journal.append({ at, type: 'approval-asked', eventId, slot, key, ...details });
  }
  return { wait: 'approval' };
}
