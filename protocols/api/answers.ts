import { describeAwaited } from '../display/capability-text.ts';
import { formatCause, toDisplayState } from '../work/incomplete.ts';
import type { Answer } from '../work/result.ts';
import type { AskedTree, AskResult } from './ask.ts';
import type { ExplainView, TaskView } from './operator.ts';

/** What `mindmesh ask` and the MCP tool `ask` show. */
export interface AnswersView extends AskResult {
  /** open: some may still answer · partial: some did not, did so in part, or could not be asked. */
  readonly state: 'open' | 'complete' | 'partial' | 'not-done';
  readonly answers: readonly AnswerLine[];
}

export interface AnswerLine {
  /** Such as `triage-general in eu`. */
  readonly from: string;
  readonly state: string;
  readonly answer?: Answer;
  /** Why there is no answer, none yet, or only a partial one. */
  readonly problem?: string;
  readonly tokens: number;
  readonly costUsd: number;
  /** The questions that it asked in turn. */
  readonly children?: AskedTree['children'];
}

/** @param asked the response to the question, if the caller has it */
export function buildAnswersView(view: ExplainView, asked = recallAsked(view)): AnswersView {
  const { tasks, waiting, settled, distributedAt } = view;
  const pending = waiting.map(({ general, cluster, reason }) => {
    const from = cluster === undefined ? general : `${general} in ${cluster}`;
    return { from, state: 'waiting', problem: reason, tokens: 0, costUsd: 0 };
  });
  const answers = [...tasks.map((task) => toAnswerLine(task, asked)), ...pending];
  const answered = answers.filter((line) => 'answer' in line).length;
  const isComplete = answers.every(({ state }) => state === 'done') && asked.notAsked.length === 0;
  // The end of an event may arrive before the records of its tasks.
  const isOpen = settled === undefined || distributedAt === undefined || !tasks.every(hasEnded);
  const state = isOpen ? 'open' : answered === 0 ? 'not-done' : isComplete ? 'complete' : 'partial';
  return { ...asked, state, answers };
}

function recallAsked({ eventId, tasks, question }: ExplainView): AskResult {
  const asked = tasks.map(({ general, result }) => (result ? `${general} in ${result.cluster}` : general));
  return { eventId, asked, notAsked: question?.notAsked ?? [] };
}

/** For readers that take only text, such as many A2A clients, and models. */
export function formatAnswerText({ summary, findings, recommendations }: Answer): string {
  const items = [...findings.map(({ title, detail }) => `${title}: ${detail}`), ...recommendations];
  return [summary, ...items.map((item) => `- ${item}`)].join('\n');
}

function hasEnded({ state }: TaskView): boolean {
  return state === 'done' || state === 'dead' || state === 'superseded';
}

function toAnswerLine(task: TaskView, { asked }: AskResult): AnswerLine {
  const { slot, state, result, dead, attempts, fix, tree, waitsFor } = task;
  const { promptTokens = 0, completionTokens = 0, costUsd = 0 } = result?.usage ?? {};
  const isAnswered = result !== undefined && result.incomplete?.state !== 'not-done';
  const unanswered = result && [result.answer.summary, result.incomplete?.problem].filter(Boolean).join(' ');
  const failure = dead ?? attempts.at(-1)?.error ?? (waitsFor && `Waiting for ${describeAwaited(waitsFor)}`);
  const gap = result?.incomplete && `The answer is partial, because ${formatCause(result.incomplete)}.`;
  const problem = isAnswered ? gap : (unanswered ?? (failure && fix ? `${failure}. ${fix}` : failure));
  return {
    // Only a question to several clusters has slots with their names.
    from: slot.includes('@') ? slot.replace('@', ' in ') : (asked[0] ?? slot),
    state: task.hold ?? toDisplayState(state, result?.incomplete?.state),
    ...(isAnswered && { answer: result.answer }),
    problem,
    ...(tree ?? { tokens: promptTokens + completionTokens, costUsd }),
  };
}
