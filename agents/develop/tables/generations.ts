import type { CodeGenerationRecord, GenerationState } from '#protocols/records/agent-records.ts';
import { timestamp } from '#protocols/time.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import type { DevelopedPull } from '#roles/replica/tables/developed-pulls.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';

/** Current state of a generation. */
export type Generation = Omit<CodeGenerationRecord, 'v' | 'type' | 'at' | 'eventId' | 'slot'>;

/** Records the state of a generation, unless it equals the newest record. */
export async function recordGeneration(
  generation: Generation,
  { eventId, slot }: NonNullable<TaskContext['assignment']>,
  { tables, journal, runtime }: Pick<AgentParts, 'journal' | 'tables' | 'runtime'>,
): Promise<void> {
  const { generationId, prNumber = null, filesChanged, status, textHash } = generation;
  const row = getRow(tables, 'code_generations', generationId);
  const isSameText = textHash === undefined || getRow(tables, 'developed_pulls', generationId)?.textHash === textHash;
  const isSame = isSameText && row?.status === status && row.pr_number === prNumber;
  if (isSame && row.files_changed.join('\n') === filesChanged.join('\n')) return;
  // The newest record wins, even if this node's clock is behind.
  const previousAt = getRow(tables, 'agent_rows', tableKey('code_generations', generationId))?.at ?? -1;
  const at = Math.max(timestamp(runtime), previousAt + 1);
  await journal.append({ type: 'code-generation', at, eventId, slot, ...generation });
}

/** Returns the same generation in another state; undefined if this node has no record of it. */
export function withGenerationStatus(
  { generationId, generation, number: prNumber }: DevelopedPull,
  status: GenerationState,
): Generation | undefined {
  if (generation === undefined) return undefined;
  const { conversation_id: conversationId, files_changed, tests_generated, created_at: createdAt } = generation;
  const paths = { filesChanged: files_changed, testsGenerated: tests_generated };
  return { generationId, conversationId, prNumber, ...paths, status, createdAt };
}
