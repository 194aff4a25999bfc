import type { ToolName } from '../../../../protocols/manifest.ts';
import type { StepContext } from '../../context/step-context.ts';
import { executeToolCalls } from '../../loop/act.ts';
import { resumeTranscript, type Transcript } from '../../loop/transcript.ts';
import { isWait, type Wait } from '../../workflow/waits.ts';
import type { AuditedAction } from '../../workflow/workflow.ts';

/** These mask secrets and obey exclusions. The issue and its most relevant comments are already in the prompt. */
const CODE_TOOLS: readonly ToolName[] = ['read_file', 'list_paths', 'search_code', 'grep', 'line_history'];

/** Returns no tools while the exclusions are unknown, because anyone may write the issue and read the answer. */
export async function listCodeTools({ allowed, toolContext, parts }: StepContext): Promise<readonly ToolName[]> {
  const tools = allowed.filter((tool) => CODE_TOOLS.includes(tool));
  return tools.length === 0 || (await parts.settings(toolContext))?.lacksExclusions === true ? [] : tools;
}

/** Executes the calls of the model's last turn. */
export async function callCodeTools(
  before: Transcript,
  step: StepContext,
): Promise<{ readonly transcript: Transcript; readonly actions: readonly AuditedAction[] } | Wait> {
  const { task, toolContext, parts } = step;
  const transcript = resumeTranscript(before, parts.runtime.wall());
  const { turns: turn, writes, room, messages } = transcript;
  const last = messages.at(-1);
  const calls = last?.role === 'assistant' ? (last.calls ?? []) : [];
  const allowed = await listCodeTools(step);
  const results = await executeToolCalls(calls, { turn, writes, room }, { task, toolContext, allowed });
  if (isWait(results)) return results;
  const next = { ...transcript, messages: [...messages, ...results.messages], leftAt: parts.runtime.wall() };
  return { transcript: next, actions: results.actions };
}
