import { Task } from '@a2a-js/sdk';
import { type AnswersView, buildAnswersView, formatAnswerText } from '#protocols/api/answers.ts';
import type { ExplainView } from '#protocols/api/operator.ts';

export function hasEnded(view: ExplainView): boolean {
  return readAnswers(view).state !== 'open';
}

/** Shows a question as an A2A task, with an artifact for each answer, including partial ones. */
export function toTask(view: ExplainView, context = ''): Task {
  const { eventId: id, state, answers } = readAnswers(view);
  const problems = answers.flatMap(({ from, problem }) => (problem === undefined ? [] : `${from}: ${problem}`));
  const contextId = context || id;
  const ids = { messageId: `${id}/status`, taskId: id, contextId };
  const message = { ...ids, role: 'ROLE_AGENT', parts: [{ text: problems.join('\n') }] };
  return Task.fromJSON({
    id,
    contextId,
    status: { state: toState(state, view), message: problems.length > 0 ? message : undefined },
    artifacts: answers.flatMap(({ from, answer }) =>
      answer === undefined
        ? []
        : { artifactId: from, name: from, parts: [{ text: formatAnswerText(answer) }, { data: answer }] },
    ),
  });
}

function readAnswers(view: ExplainView): AnswersView {
  return buildAnswersView(view, { eventId: view.eventId, asked: [], notAsked: view.question?.notAsked ?? [] });
}

function toState(state: AnswersView['state'], { tasks }: ExplainView): string {
  if (state === 'complete') return 'TASK_STATE_COMPLETED';
  if (state !== 'open') return tasks.some((task) => task.isCancelled) ? 'TASK_STATE_CANCELED' : 'TASK_STATE_FAILED';
  return tasks.some(({ attempts }) => attempts.length > 0) ? 'TASK_STATE_WORKING' : 'TASK_STATE_SUBMITTED';
}
