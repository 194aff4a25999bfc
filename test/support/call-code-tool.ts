import assert from 'node:assert/strict';
import type { ToolContext } from '../../agents/context/task/tool-context.ts';
import { type BuiltInToolName, TOOLS } from '../../agents/runtime/tools/tools.ts';

export async function call(tool: BuiltInToolName, given: object, toolContext: ToolContext): Promise<string> {
  const checked = TOOLS[tool].check(JSON.stringify(given));
  if (!checked.ok) return `Invalid: ${checked.problem}`;
  const outcome = await checked.run(toolContext);
  return 'text' in outcome ? outcome.text : `Refused: ${'refusal' in outcome && outcome.refusal}`;
}

/** Whether a valid call reports that its source could not be read. */
export async function isUnreadable(tool: BuiltInToolName, given: object, toolContext: ToolContext): Promise<boolean> {
  const checked = TOOLS[tool].check(JSON.stringify(given));
  assert.ok(checked.ok);
  const outcome = await checked.run(toolContext);
  return 'isUnreadable' in outcome && outcome.isUnreadable === true;
}

/** Returns the text between the markers of a result. */
export const unfence = (result: string) => /^<<<.*\n([\s\S]*)\n.*>>>$/m.exec(result)?.[1] ?? '';
