import { type EffectKey, sharedKey } from '#protocols/effects/effects.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { HandlerSelector } from '#roles/general/workflow/runner.ts';
import { toAgentHandler } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { StepResult, TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import { canAnswerQuestions, parseQuestion } from '#roles/policy/question.ts';
import type { AgentParts } from '../../../context/task/agent-parts.ts';
import { createStepContext, pinToHead, type StepContext } from '../../../context/task/step-context.ts';
import { toIssueRef } from '../../../context/task/tool-context.ts';
import { EMPTY_TRANSCRIPT } from '../../../runtime/loop/transcript.ts';
import { performPlan } from '../../default-workflow/publish.ts';
import { countObjection } from '../../outcomes/count-outcomes.ts';
import { withdrawRemark } from '../../remarks/verdicts.ts';
import { learn } from './lesson.ts';
import { findReachedLimit, LIMIT_NOTICES, toQuestionTakenAction } from './limits.ts';
import { deriveAnswerKey, openConversation } from './open.ts';
import { type Consequences, formatReply } from './reply-text.ts';
import { type Conversation, type ConversationState, decodeState, type Verdict } from './state.ts';
import { askModel, callTools } from './think.ts';

type State = ConversationState | null;
type ConversationStep = (state: ConversationState, step: StepContext) => Promise<StepResult<State>>;

/** Answers replies in the mesh's threads, `/mindmesh ask`, and questions that mention the mesh's account. */
export function selectConversation(parts: AgentParts): HandlerSelector {
  const converse = toAgentHandler(createConversationWorkflow(parts));
  const isQuestion = ({ general, event, assignment }: TaskContext) =>
    assignment !== undefined && canAnswerQuestions(general.name) && parseQuestion(event) !== undefined;
  return (context) => (isQuestion(context) ? converse : undefined);
}

/** The answer is checkpointed before anything is recorded, and the reply before it is posted. */
function createConversationWorkflow(parts: AgentParts): Workflow<State> {
  const toStep = (run: ConversationStep) => (state: State, context: TaskContext) => {
    const step = createStepContext(context, parts);
    return state === null ? open(step) : run(state, pinToHead(step, state.conversation.pull));
  };
  return {
    begin: () => ({ step: 'open', state: null }),
    decode: (state) => (state === null ? null : decodeState(state)),
    steps: {
      open: (_state, context) => open(createStepContext(context, parts)),
      think: toStep(askModel),
      act: toStep(callTools),
      record: toStep(recordConsequences),
      reply: toStep(postAnswer),
    },
  };
}

async function open(step: StepContext): Promise<StepResult<State>> {
  const { task, toolContext, manifest, trust, parts } = step;
  const { event } = task;
  const skip = (reason: string) => ({ end: createNoteAnalysis(`No answer: ${reason}.`) });
  const [question, ref, forge] = [parseQuestion(event, parts.approvers), toIssueRef(toolContext), toolContext.forge];
  if (question === undefined) return skip('the comment was written by mindmesh or addresses somebody else');
  if (!manifest.trust.includes(trust))
    return skip(`this general does not accept the trust level ${trust} (see trust in its manifest)`);
  if (ref === undefined || forge === undefined || parts.effects?.serves('reply') !== true)
    return skip('this node cannot post comments');
  const opened = await openConversation(question, { forge, ref }, step);
  if ('skip' in opened) return skip(opened.skip);
  const { conversation } = opened;
  const limit = await findReachedLimit(event.subject, opened, parts.tables);
  if (limit !== undefined) {
    const key = sharedKey(event.subject, `answer-limit-${limit === 'thread' ? conversation.thread?.root : limit}`);
    const text = LIMIT_NOTICES[limit];
    return post({ key, text, analysis: createNoteAnalysis(text) }, conversation, step);
  }
  const transcript = { ...EMPTY_TRANSCRIPT, began: parts.runtime.wall(), leftAt: parts.runtime.wall() };
  return { to: 'think', state: { conversation, transcript }, actions: [toQuestionTakenAction(conversation)] };
}

async function recordConsequences(state: ConversationState, step: StepContext): Promise<StepResult<State>> {
  const { conversation, verdict } = state;
  const { task, toolContext, parts } = step;
  const { assignment, event, general } = task;
  const reply = verdict?.reply ?? '';
  const isApprover = conversation.standing === 'approver';
  const target = findTarget(conversation, verdict);
  const wrong = verdict?.isRemarkWrong === true ? target : undefined;
  const isWithdrawn = wrong !== undefined && isApprover && assignment !== undefined;
  if (isWithdrawn) {
    const { eventId, slot } = assignment;
    const by = { subject: event.subject, eventId, slot, general: general.name, actor: event.actor };
    await withdrawRemark({ ...by, remark: wrong.id, title: wrong.title, reason: reply.slice(0, 1_000) }, parts);
  }
  const disputed = verdict?.isObjection === true ? target : wrong;
  if (disputed !== undefined) await countObjection({ subject: event.subject, remark: disputed.id, isWithdrawn }, parts);
  const lesson = isApprover && verdict?.lesson ? await learn(verdict.lesson, conversation, step) : undefined;
  const consequences: Consequences = {
    remark: verdict?.isRemarkWrong !== true ? undefined : isWithdrawn ? 'withdrawn' : wrong ? 'kept' : 'unknown',
    finding: conversation.thread?.remark === undefined ? wrong?.id : undefined,
    lesson,
  };
  return { to: 'reply', state: { ...state, text: formatReply(reply, consequences, toolContext.redact) } };
}

/** Returns the remark that the comment is about. One that names none must at least be an objection. */
function findTarget({ thread, findings, target }: Conversation, verdict: Verdict | undefined) {
  const isMeant = target?.isNamed === true || verdict?.isObjection === true;
  return thread?.remark ?? (isMeant ? findings?.find(({ id }) => id === target?.id) : undefined);
}

async function postAnswer(state: ConversationState, step: StepContext): Promise<StepResult<State>> {
  const { conversation, text = '', transcript } = state;
  const analysis = transcript.analysis ?? createNoteAnalysis(text);
  if (text === '') return { end: analysis };
  const key = deriveAnswerKey(step.task.event.subject, conversation.comment.id);
  return post({ key, text, analysis }, conversation, step);
}

interface Reply {
  readonly key: EffectKey;
  readonly text: string;
  /** The result of the task. */
  readonly analysis: Analysis;
}

async function post({ key, text, analysis }: Reply, { thread }: Conversation, step: StepContext) {
  const ref = toIssueRef(step.toolContext);
  const place =
    thread === undefined
      ? ({ kind: 'comment', target: { ...ref } } as const)
      : ({ kind: 'reply', target: { ...ref, comment: thread.root } } as const);
  const effect = { ...place, name: 'answer', key, body: text, hops: step.task.event.hops + 1 };
  const actions = await performPlan([effect], step);
  return isWait(actions) ? actions : { end: analysis, actions };
}
