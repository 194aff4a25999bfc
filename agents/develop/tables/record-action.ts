import { buildActionRecord } from '#roles/general/workflow/actions.ts';
import type { AuditedAction, TaskContext } from '#roles/general/workflow/workflow.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';

/** Records an action immediately, for decisions that later tasks depend on. Idempotent. */
export async function recordAction(
  action: AuditedAction,
  context: TaskContext,
  { journal, runtime, redact }: Pick<AgentParts, 'journal' | 'runtime' | 'redact'>,
): Promise<void> {
  const record = buildActionRecord(action, context, { at: runtime.wall(), redact });
  if (record !== undefined) await journal.append(record);
}
