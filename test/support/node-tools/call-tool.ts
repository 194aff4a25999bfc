import assert from 'node:assert/strict';
import { locateEvent, type NodeAccess, type ToolContext } from '../../../agents/context/task/tool-context.ts';
import type { TextResult } from '../../../agents/context/tools/tool.ts';
import { type BuiltInToolName, TOOLS } from '../../../agents/runtime/tools/tools.ts';
import { NO_REVIEW_DEFAULTS } from '../../../protocols/repositories/review-defaults.ts';
import type { Journal } from '../../../roles/ports/store/journal.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { meshEvent } from '../../fakes/events.ts';
import { MemoryDisk } from '../../fakes/memory-disk.ts';

const NO_JOURNAL = {} as Journal;

/** Calls a tool of the node as a model does, and returns what the model reads. */
export async function runTool(
  tool: BuiltInToolName,
  given: object,
  node: Partial<NodeAccess>,
  more: Partial<ToolContext> = {},
): Promise<TextResult> {
  const checked = TOOLS[tool].check(JSON.stringify(given));
  if (!checked.ok) return { text: `Refused: ${checked.problem}` };
  const outcome = await checked.run({
    ...locateEvent(meshEvent()),
    labels: [],
    reviewDefaults: NO_REVIEW_DEFAULTS,
    by: { general: 'triage-general', cluster: 'test' },
    redact: maskSecrets,
    signal: new AbortController().signal,
    node: { history: { tables: new MemoryDisk(), journal: NO_JOURNAL }, now: Date.now, ...node },
    ...more,
  });
  if ('text' in outcome) return outcome;
  return 'refusal' in outcome
    ? { text: `Refused: ${outcome.refusal}` }
    : assert.fail('a tool of the node writes nothing');
}

export async function callTool(...args: Parameters<typeof runTool>): Promise<string> {
  return (await runTool(...args)).text;
}
