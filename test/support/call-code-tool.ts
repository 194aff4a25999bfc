import assert from 'node:assert/strict';
import type { ToolContext } from '../../agents/context/task/tool-context.ts';
import { type BuiltInToolName, TOOLS } from '../../agents/runtime/tools/tools.ts';

export async function call(tool: BuiltInToolName, given: object, toolContext: ToolContext): Promise<string> {
  const checked = TOOLS[tool].check(JSON.stringify(given));
  if (!checked.ok) return `Invalid: ${checked.problem}`;
  const outcome = await checked.run(toolContext);
  return 'text' in outcome ? outcome.text : `Refused: ${'refusal' in outcome && outcome.refusal}`;
}

/** Returns what a task still needs after a valid call. */
export async function readNeed(tool: BuiltInToolName, given: object, toolContext: ToolContext): Promise<string> {
  const checked = TOOLS[tool].check(JSON.stringify(given));
  assert.ok(checked.ok);
  const outcome = await checked.run(toolContext);
  return ('needs' in outcome && outcome.needs) || ('refusal' in outcome ? 'retry' : 'nothing');
}

/** Returns the text between the markers of a result. */
export const unfence = (result: string) => /^<<<.*\n([\s\S]*)\n.*>>>$/m.exec(result)?.[1] ?? '';
