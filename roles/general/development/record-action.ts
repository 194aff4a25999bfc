import type { AgentParts } from '../context/agent-parts.ts';
import { buildActionRecord } from '../workflow/actions.ts';
import type { AuditedAction, TaskContext } from '../workflow/workflow.ts';

/** Records an action immediately, for decisions that later tasks depend on. Idempotent. */
export async function recordAction(
  action: AuditedAction,
  context: TaskContext,
  { journal, runtime, redact }: Pick<AgentParts, 'journal' | 'runtime' | 'redact'>,
): Promise<void> {
  const record = buildActionRecord(action, context, { at: runtime.wall(), redact });
  if (record !== undefined) await journal.append(record);
}
