import assert from 'node:assert/strict';
import type { AgentParts } from '../../agents/context/task/agent-parts.ts';
import { createAgentHandler } from '../../agents/handlers.ts';
import type { Analysis } from '../../roles/general/workflow/analysis.ts';
import { WorkflowRunner } from '../../roles/general/workflow/runner.ts';
import { isWait } from '../../roles/general/workflow/waits.ts';
import type { TaskContext } from '../../roles/general/workflow/workflow.ts';
import { defaultParts } from './agent-parts.ts';
import { MemoryJournal } from './journal.ts';
import { countingMeter } from './manual-runtime.ts';

type Parts = Pick<AgentParts, 'model' | 'templates' | 'runtime'> & Partial<AgentParts>;

/**
 * Returns a general's answer to an event that a caller on a connection waits for: without records and without effects.
 */
export async function oneAnswer(context: TaskContext, parts: Parts): Promise<Analysis> {
  const journal = new MemoryJournal();
  const whole = { ...defaultParts(), journal, tables: journal.tables, meter: countingMeter(), ...parts };
  const handler = createAgentHandler(whole);
  const analysis = await handler(new WorkflowRunner(whole), context);
  assert.ok(!isWait(analysis));
  return analysis;
}
