import type { ConversationState } from '#protocols/records/agent-records.ts';
import type { IssuePlan } from '#protocols/work/issue-plan.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { normalizeText } from '../../review/remarks/same-problem.ts';
import { hasLabel, READY_LABEL, UNCLEAR_LABEL } from '../tables/development-rule.ts';
import type { DevelopmentState } from '../tables/rounds.ts';
import type { IssueAnalysis } from './form.ts';
import type { IssueSnapshot } from './issue-snapshot.ts';

/** The stored state of the conversation about an issue. */
export interface StoredConversation {
  readonly status: ConversationState;
  /** Hash of the analysed text. */
  readonly textHash: string;
  /** Cursor: the last human comment that was taken into account. */
  readonly heard: string;
  /** Every question asked so far. */
  readonly asked: readonly string[];
  /** The model's description of the issue when it asked its questions, which no comment shows. */
  readonly draft?: string;
  /** Code that approves the issue as it was last reported ready. */
  readonly code?: string;
  /** Number of developments of the text that had started before its last analysis. Default: 0. */
  readonly builds?: number;
  /** How often the conversation was resumed after a development, or after the issue was closed. Default: 0. */
  readonly resumed?: number;
  /** The parts that were announced with `code`. */
  readonly plan?: IssuePlan;
  /** Subject of the issue whose part this is. */
  readonly partOf?: string;
}

/** The input for processing one event. */
export interface IssueScope {
  readonly context: TaskContext;
  readonly reading: IssueSnapshot;
  readonly known: StoredConversation | undefined;
}

/** The current state of the issue. */
export interface ObservedIssue {
  readonly isOpen: boolean;
  readonly textHash: string;
  /** Undefined if unknown. */
  readonly heard: string | undefined;
  readonly labels: readonly string[];
  /** A development of exactly this text has begun since it was last analysed. */
  readonly isBegun: boolean;
  /** The state of that development. */
  readonly development?: DevelopmentState['is'];
  /** A transition that only the event shows. */
  readonly news?: 'reopened' | 'pull-closed';
  /** The mesh has never written on the issue, and the event neither opens it nor asks for a reading. */
  readonly isUnasked?: boolean;
  /** The comments below a ready issue are left to people, because the event does not address the mesh. */
  readonly ignoresTalk?: boolean;
}

export type ConversationPlan =
  | { readonly do: 'analyse'; readonly isResumed?: true }
  | { readonly do: 'become'; readonly status: ConversationState; readonly why: string }
  | { readonly do: 'nothing'; readonly why: string };

/**
 * Decides what an issue event requires. The event is only a trigger: the decision compares the current state with the
 * stored one, so that repeated events, and those caused by the product owner's own labels and comments, change nothing.
 */
export function planTransition(known: StoredConversation | undefined, observed: ObservedIssue): ConversationPlan {
  if (!observed.isOpen) return planClosed(known);
  const isTextChanged = known?.textHash !== observed.textHash;
  if (observed.isBegun)
    return isResumed(known, observed) ? { do: 'analyse', isResumed: true } : planInDevelopment(known, isTextChanged);
  if (known === undefined && observed.isUnasked === true)
    return { do: 'nothing', why: 'the issue is not new, and nobody asked for it to be read' };
  if (known === undefined || known.status === 'completed' || known.status === 'analyzing') return { do: 'analyse' };
  if (!isTextChanged && observed.ignoresTalk === true && isFinished(known))
    return { do: 'nothing', why: 'comments are read only if they mention mindmesh' };
  if (isTextChanged || (observed.heard !== undefined && known.heard !== observed.heard)) return { do: 'analyse' };
  if (known.status === 'needs_clarification' && hasLabel(observed.labels, READY_LABEL)) {
    return { do: 'become', status: 'ready_for_dev', why: 'the ready label was added' };
  }
  return { do: 'nothing', why: 'the issue has no new edits or comments' };
}

/** The announcement of a plan, or of another attempt, asks people for comments. */
function isFinished({ status, plan, resumed }: StoredConversation): boolean {
  return status === 'ready_for_dev' && plan === undefined && resumed === undefined;
}

function planClosed(known: StoredConversation | undefined): ConversationPlan {
  if (known === undefined || known.status === 'completed') return { do: 'nothing', why: 'the issue is closed' };
  return { do: 'become', status: 'completed', why: 'the issue is closed' };
}

/** Whether an issue is active again after its development ended. Another development requires a new approval. */
function isResumed(known: StoredConversation | undefined, { development, news, heard }: ObservedIssue): boolean {
  // The records of the pull request's end may not have arrived yet.
  if (news === 'pull-closed' && development !== 'building') return true;
  const isReopened = news === 'reopened' || known?.status === 'completed';
  if (development === 'unattended') return isReopened;
  const isCommented = known?.status === 'in_development' && heard !== undefined && heard !== known.heard;
  return development === 'over' && (isReopened || isCommented);
}

/** Asks nothing more about a text that is being built. */
function planInDevelopment(known: StoredConversation | undefined, isTextChanged: boolean): ConversationPlan {
  if (known?.status === 'in_development' && !isTextChanged)
    return { do: 'nothing', why: 'the issue is in development' };
  return { do: 'become', status: 'in_development', why: 'development has begun' };
}

/** The outcome of an analysis, and what people see of it. */
export interface IssueVerdict {
  readonly status: 'needs_clarification' | 'ready_for_dev';
  /** Questions that were not asked before. */
  readonly ask: readonly string[];
  readonly asked: readonly string[];
  readonly labels: { readonly add: readonly string[]; readonly remove: readonly string[] };
}

/** Asks each question only once: people who did not answer have seen it, and repeating it would be nagging. */
export function decideVerdict(
  known: StoredConversation | undefined,
  { needs_clarification, questions }: IssueAnalysis,
  { labels, said }: Pick<IssueSnapshot, 'labels' | 'said'>,
): IssueVerdict {
  const before = [...(known?.asked ?? []), ...said.questions];
  const ask = needs_clarification
    ? questions.filter((question) => !before.some((each) => isSameQuestion(each, question)))
    : [];
  const [add, remove] = needs_clarification ? [UNCLEAR_LABEL, READY_LABEL] : [READY_LABEL, UNCLEAR_LABEL];
  return {
    status: needs_clarification ? 'needs_clarification' : 'ready_for_dev',
    ask,
    asked: [...(known?.asked ?? []), ...ask],
    labels: { add: hasLabel(labels, add) ? [] : [add], remove: hasLabel(labels, remove) ? [remove] : [] },
  };
}

/** Compares questions without case and punctuation. Questions that a model rephrases count as new. */
function isSameQuestion(a: string, b: string): boolean {
  return normalizeText(a) === normalizeText(b);
}
