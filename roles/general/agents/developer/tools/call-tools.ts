import type { StepContext } from '../../../context/step-context.ts';
import { executeLocalCalls } from '../../../loop/act.ts';
import { ANSWER_DEADLINE_SHARE } from '../../../loop/budget.ts';
import type { AuditedAction } from '../../../workflow/workflow.ts';
import type { DeveloperState } from '../state.ts';
import type { WorkbenchParts } from '../workbench.ts';
import type { Conversation } from './conversation.ts';
import { selectWorkTools } from './tools.ts';
import type { WorkContext } from './work-context.ts';
import { WorkingCopy } from './working-copy.ts';

/** Executes the calls of the model's last turn. They change nothing but the state, so the step may be repeated. */
export async function callWorkTools(
  conversation: Conversation,
  { plan, changes, trials, workedMs = 0 }: DeveloperState,
  { task, manifest, toolContext, parts: { runtime } }: StepContext,
  bench: WorkbenchParts,
): Promise<{ readonly conversation: Conversation; readonly actions: readonly AuditedAction[] }> {
  const { transcript } = conversation;
  const deadline = runtime.monotonic() + ANSWER_DEADLINE_SHARE * manifest.budget.seconds * 1_000 - workedMs;
  const copy = await WorkingCopy.open(changes, conversation.draft, bench);
  const [written, read, readTo] = [new Set<string>(), new Set<string>(), new Map(conversation.readTo)];
  const context: WorkContext = {
    ...toolContext,
    copy,
    hasSeen: (path) => conversation.seen.includes(path) || written.has(path),
    noteRead: (path, { from, to, of }) => {
      const before = readTo.get(path) ?? 0;
      if (from > before + 1) return;
      readTo.set(path, Math.max(before, to));
      if (to >= of) read.add(path);
    },
    noteWritten: (path) => written.add(path),
    remainingMs: () => deadline - runtime.monotonic(),
  };
  const last = transcript.messages.at(-1);
  const calls = last?.role === 'assistant' ? (last.calls ?? []) : [];
  // Action names must be unique within the task, but turns are counted per conversation.
  const turn = {
    turn: `${trials}-${changes.length}-${plan === undefined ? 0 : 1}-${transcript.turns}`,
    room: transcript.room,
  };
  const { messages, actions } = await executeLocalCalls(
    calls,
    turn,
    selectWorkTools(conversation.tools),
    context,
    task,
  );
  const next = {
    ...conversation,
    transcript: { ...transcript, messages: [...transcript.messages, ...messages] },
    draft: copy.draft,
    seen: [...new Set([...conversation.seen, ...written, ...read])],
    readTo: [...readTo],
  };
  return { conversation: next, actions };
}
