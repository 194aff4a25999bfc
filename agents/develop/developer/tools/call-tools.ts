import { isWait, type Wait } from '#roles/general/workflow/waits.ts';
import type { AuditedAction } from '#roles/general/workflow/workflow.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { formatTextResult } from '../../../context/tools/tool-result.ts';
import { act } from '../../../runtime/loop/act.ts';
import { ANSWER_DEADLINE_SHARE } from '../../../runtime/loop/budget.ts';
import { bindTools } from '../../../runtime/loop/toolbox.ts';
import { DOUBT_NOTE, listDoubts } from '../doubts/texts.ts';
import type { DeveloperState } from '../state.ts';
import type { WorkbenchParts } from '../workbench.ts';
import type { Conversation } from './conversation.ts';
import { selectWorkTools } from './tools.ts';
import { viewWorkingCopy, type WorkContext } from './work-context.ts';
import { WorkingCopy } from './working-copy.ts';

interface CalledTools {
  readonly conversation: Conversation;
  readonly actions: readonly AuditedAction[];
  readonly refused: string[];
  readonly heardDoubts: string[];
}

/** Executes the calls of the model's last turn. They change nothing but the state, so the step may be repeated. */
export async function callWorkTools(
  conversation: Conversation,
  { changes, review, workedMs = 0, heardDoubts }: DeveloperState,
  step: StepContext,
  bench: WorkbenchParts,
): Promise<CalledTools | Wait> {
  const {
    manifest,
    toolContext,
    parts: { runtime },
  } = step;
  const { transcript } = conversation;
  const deadline = runtime.monotonic() + ANSWER_DEADLINE_SHARE * manifest.budget.seconds * 1_000 - workedMs;
  const copy = await WorkingCopy.open(changes, conversation.draft, bench);
  const [seen, read, readTo] = [new Set(conversation.seen), new Set<string>(), new Map(conversation.readTo)];
  // A merge starts from the tip of the base branch, and its changes include those of the pull request.
  const base = { sha: bench.workspace.baseSha, pull: review?.merge?.seeds === undefined ? review : undefined };
  const heard = new Set(heardDoubts);
  const context: WorkContext = {
    ...toolContext,
    copy,
    workingFiles: {
      ...viewWorkingCopy(copy, base, toolContext),
      noteRead: (path, { from, to, of }) => {
        const before = readTo.get(path) ?? 0;
        if (seen.has(path) || from > before + 1) return;
        readTo.set(path, Math.max(before, to));
        if (to >= of) read.add(path);
      },
    },
    hasSeen: (path) => seen.has(path),
    noteWritten: (path, by) => {
      for (const known of [seen, read, readTo]) known.delete(path);
      if (by === 'model') seen.add(path);
    },
    withDoubts: (result) => {
      const doubts = copy.takeDoubts().filter(({ id }) => !heard.has(id));
      if (doubts.length === 0) return result;
      for (const { id } of doubts) heard.add(id);
      return `${result}\n${formatTextResult('SYNTAX', listDoubts(doubts), toolContext.redact, [DOUBT_NOTE])}`;
    },
    remainingMs: () => deadline - runtime.monotonic(),
  };
  const acted = await act(transcript, bindTools(selectWorkTools(conversation.tools), context), step);
  if (isWait(acted)) return acted;
  const next = {
    ...conversation,
    transcript: acted.transcript,
    draft: copy.draft,
    seen: [...new Set([...seen, ...read])],
    readTo: [...readTo],
  };
  return { conversation: next, actions: acted.actions, refused: [...copy.refused], heardDoubts: [...heard] };
}
