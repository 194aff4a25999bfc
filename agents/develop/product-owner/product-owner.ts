import * as z from 'zod';
import { plural } from '#lib/plural.ts';
import { parseHops } from '#protocols/effects/marker.ts';
import { CONVERSATION_STATES, type ConversationState } from '#protocols/records/agent-records.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { IssuePlanSchema } from '#protocols/work/issue-plan.ts';
import { isProposalText } from '#protocols/work/proposal.ts';
import { ResultSchema } from '#protocols/work/result.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { AuditedAction, StepResult, TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import { scopeApprovers } from '#roles/policy/approvers.ts';
import { getTrustLevel } from '#roles/policy/trust.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { isProposalIssue } from '#roles/replica/queries/proposals.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { resolveManifest } from '../../context/prompts/manifests.ts';
import { createStepContext } from '../../context/task/step-context.ts';
import { performPlan } from '../../review/default-workflow/publish.ts';
import { act } from '../../runtime/loop/act.ts';
import { grantTools } from '../../runtime/loop/toolbox.ts';
import { type Transcript, TranscriptSchema } from '../../runtime/loop/transcript.ts';
import { parseRelayFacts } from '../tables/development-rule.ts';
import { countDevelopments, type DevelopmentState, loadDevelopmentState } from '../tables/rounds.ts';
import { computeApprovalCode } from './approval-code.ts';
import { type AnalysisResult, analyseIssue } from './ask.ts';
import { unlabelClosedIssue } from './closed-issue.ts';
import { createCodeStep, listCodeTools } from './code-tools.ts';
import { loadStoredConversation, recordConversation } from './conversation-store.ts';
import { isReportedReady, planIssueEffects } from './effects.ts';
import { followProposal } from './follow-proposal.ts';
import { IssueAnalysisSchema } from './form.ts';
import { type IssueSnapshot, readIssue } from './issue-snapshot.ts';
import {
  type ConversationPlan,
  decideVerdict,
  type IssueScope,
  type ObservedIssue,
  planTransition,
  type StoredConversation,
} from './machine.ts';
import { hasBuilder, type ProductOwnerParts } from './parts.ts';
import { addressesMesh, asksForFirstReading } from './requests.ts';
import { advancePlan, findActivePlan } from './split/parent.ts';
import { followPart } from './split/part.ts';
import { canSplit } from './split/proposal.ts';

const StoredConversationSchema = z.object({
  status: z.enum(CONVERSATION_STATES),
  textHash: z.string(),
  heard: z.string(),
  asked: z.array(z.string()),
  draft: z.string().optional(),
  code: z.string().optional(),
  builds: z.int().optional(),
  resumed: z.int().optional(),
  plan: IssuePlanSchema.optional(),
});
const IssueSnapshotSchema = z.object({
  number: z.int(),
  title: z.string(),
  body: z.string(),
  author: z.string(),
  labels: z.array(z.string()),
  isOpen: z.boolean(),
  textHash: z.string(),
  comments: z.array(z.object({ author: z.string(), body: z.string() })),
  ranks: z.array(z.number()).optional(),
  ownComments: z.array(z.object({ author: z.string(), body: z.string(), before: z.int() })).optional(),
  isCut: z.boolean().optional(),
  attachments: z.int().optional(),
  heard: z.string().optional(),
  isAddedTo: z.boolean().optional(),
  said: z.object({ questions: z.array(z.string()), hashes: z.array(z.string()) }),
});
const StateSchema = z.object({
  reading: IssueSnapshotSchema.optional(),
  known: StoredConversationSchema.optional(),
  asked: z
    .object({
      analysis: IssueAnalysisSchema,
      by: ResultSchema.pick({ engine: true, model: true, degraded: true, incomplete: true }),
      usage: ResultSchema.shape.usage,
      plan: IssuePlanSchema.optional(),
      isOversized: z.boolean().optional(),
    })
    .optional(),
  transcript: TranscriptSchema.optional().catch(undefined),
});

/**
 * State of the work on one event. It includes what was read at the start, so that repeating a step gives the same
 * result.
 */
interface OwnerState {
  readonly reading?: IssueSnapshot;
  readonly known?: StoredConversation;
  readonly asked?: AnalysisResult;
  /** What the model has read of the code so far. */
  readonly transcript?: Transcript;
}

const RESTART = { to: 'read', state: {}, skipCheckpoint: true } as const;
const STATUS_SUMMARIES: Readonly<Record<Exclude<ConversationState, 'in_development'>, string>> = {
  analyzing: 'Analysis in progress',
  needs_clarification: 'Waiting for answers',
  ready_for_dev: 'Ready for development',
  completed: 'Completed',
};

/**
 * The product owner's workflow for one issue event: read the current state, decide what to do, analyse, ask questions
 * or report it ready, and record the result. Waiting for answers holds no resources: the task ends, and the next event
 * of the issue continues from the conversation record.
 */
export function createProductOwnerWorkflow(parts: ProductOwnerParts): Workflow<OwnerState> {
  return {
    begin: () => ({ step: 'read', state: {} }),
    decode: (state) => StateSchema.safeParse(state).data as OwnerState | undefined,
    steps: {
      read: async (_state, context) => {
        const next = await readAndPlan(context, parts);
        if (!('end' in next)) return next;
        const refused = await unlabelClosedIssue(context, parts);
        return isWait(refused) ? refused : { ...next, actions: [...(next.actions ?? []), ...refused] };
      },
      analyse: async ({ reading, known, transcript }, context) => {
        if (reading === undefined) return RESTART;
        const { actions, ...asked } = await analyseIssue({ context, reading, known, transcript }, parts);
        if ('next' in asked) {
          const to = asked.next === 'act' ? 'act' : 'analyse';
          return { to, state: { reading, known, transcript: asked.transcript }, actions };
        }
        const state = { reading, known, asked };
        return {
          to: 'say',
          state,
          skipCheckpoint: !getAnswerer(asked.by).judges,
          actions: [...actions, toAnalysisAction(asked, reading)],
        };
      },
      act: async (state, context) => {
        if (state.transcript === undefined) return RESTART;
        const step = await createCodeStep(context, parts);
        const called = await act(state.transcript, grantTools(await listCodeTools(step), step), step);
        if (isWait(called)) return called;
        return { to: 'analyse', state: { ...state, transcript: called.transcript }, actions: called.actions };
      },
      say: async ({ reading, known, asked }, context) => {
        if (reading === undefined || asked === undefined) return RESTART;
        // The whole text may have been approved while the model was reading.
        const isWhole = asked.plan !== undefined && !(await canSplit({ context, reading, known }, parts));
        return publishVerdict(
          { reading, known, asked: isWhole ? { ...asked, plan: undefined } : asked },
          context,
          parts,
        );
      },
    },
  };
}

async function readAndPlan(context: TaskContext, parts: ProductOwnerParts): Promise<StepResult<OwnerState>> {
  const { event, general } = context;
  if (isProposalIssue(event, parts.tables)) return followProposal(context, parts);
  const trust = getTrustLevel(event);
  if (!resolveManifest(general, parts.manifests).trust.includes(trust)) {
    return {
      end: createNoteAnalysis(
        `Skipped: this general does not accept events with trust level ${trust} (see trust in its manifest).`,
      ),
    };
  }
  const relayed = parseRelayFacts(event);
  if (parts.forge === undefined && Object.keys(relayed ?? {}).length > 0)
    return { end: createNoteAnalysis('This node cannot read the issue, because it has no credentials for the forge.') };
  const known = loadStoredConversation(event.subject, parts.tables);
  const approvers = scopeApprovers(parts.approvers, context.event.repository);
  const reading = await readIssue(context, parts.forge, { approvers, heard: known?.heard, code: known?.code });
  if (reading === undefined) return { end: createNoteAnalysis('The event is not about an issue.') };
  if (isProposalText(reading.body)) return followProposal(context, parts);
  if (reading.isLocked === true) return { end: createNoteAnalysis('Skipped: the issue is locked.') };
  const scope = { context, reading, known };
  if (known?.partOf !== undefined) return followPart(known.partOf, scope, parts);
  if (parseHops(reading.body) > 0 && approvers.isOwn?.(reading.author) === true)
    return { end: createNoteAnalysis('Skipped: mindmesh opened this issue.') };
  const decidedAt = relayed?.decidedAt;
  if (decidedAt !== undefined) {
    // The event may arrive before the verdict that it reports.
    const verdicts = await rangeRows(parts.tables, 'approvals', { prefix: tableKey(event.subject, '') });
    if (verdicts.every(([, { at }]) => at < decidedAt)) return { wait: 'approval' };
  }
  const split = findActivePlan(scope, parts);
  return split === undefined ? converse(scope, parts) : advancePlan(split, scope, parts);
}

async function converse(
  { context, reading, known }: IssueScope,
  parts: ProductOwnerParts,
): Promise<StepResult<OwnerState>> {
  const { event } = context;
  const text = { subject: event.subject, textHash: reading.textHash };
  const builds = countDevelopments(text, parts.tables);
  const same = known?.textHash === reading.textHash ? known : undefined;
  const ofParts = same?.plan?.isDone === true ? ({ is: 'over' } as const) : undefined;
  const development = builds > (same?.builds ?? 0) ? await loadDevelopmentState(text, parts) : ofParts;
  const plan = planTransition(known, {
    ...reading,
    isBegun: development !== undefined,
    development: development?.is,
    news: readTransition(event, development),
    // The record of a conversation may have expired, or may not have arrived yet.
    isUnasked:
      reading.said.questions.length + reading.said.hashes.length === 0 && !asksForFirstReading(event, parts.approvers),
    ignoresTalk: parts.rereadsOn === 'mentions' && !addressesMesh(event, parts.approvers),
  });
  if (plan.do === 'analyse' && plan.isResumed === true) return resume({ context, reading, known }, builds, parts);
  await recordPlan(plan, { context, reading, known }, parts);
  if (plan.do === 'analyse') return { to: 'analyse', state: { reading, known } };
  const status = plan.do === 'become' ? plan.status : known?.status;
  if (status === undefined) return { end: createNoteAnalysis(`Skipped: ${plan.why}.`) };
  // A result never changes, so it must not claim a state that the developer's task may have left.
  if (status === 'in_development')
    return { end: createNoteAnalysis('Handed over to the developer agent: see its task for the outcome.') };
  return { end: createNoteAnalysis(`${STATUS_SUMMARIES[status]}: ${plan.why}.`) };
}

function readTransition(event: TaskContext['event'], development: DevelopmentState | undefined): ObservedIssue['news'] {
  const closed = parseRelayFacts(event)?.closedPull;
  const hasAnother = development?.is === 'proposed' && development.pull !== closed;
  if (closed !== undefined && !hasAnother) return 'pull-closed';
  return event.data.action === 'reopened' ? 'reopened' : undefined;
}

/** Restarts the conversation and keeps the questions already asked. The next announcement is a new comment. */
async function resume(scope: IssueScope, builds: number, parts: ProductOwnerParts): Promise<StepResult<OwnerState>> {
  const { reading } = scope;
  const { heard = '', asked = [], resumed = 0 } = scope.known ?? {};
  const known = {
    status: 'analyzing',
    textHash: reading.textHash,
    heard,
    asked,
    builds,
    resumed: resumed + 1,
  } as const;
  await recordConversation({ status: 'analyzing', asked }, { ...scope, known, reading: { ...reading, heard } }, parts);
  return { to: 'analyse', state: { reading, known } };
}

/** Records the new state before the work begins, so that observers see it. */
async function recordPlan(plan: ConversationPlan, scope: IssueScope, parts: ProductOwnerParts): Promise<void> {
  if (plan.do === 'nothing') return;
  const { known } = scope;
  const status = plan.do === 'analyse' ? 'analyzing' : plan.status;
  // The comment cursor advances only after the analysis.
  const reading = plan.do === 'analyse' ? { ...scope.reading, heard: known?.heard } : scope.reading;
  if (known?.status === status) return;
  const code =
    status === 'ready_for_dev' ? await computeApprovalCode(scope, {}, parts) : findRetainedCode(status, scope);
  await recordConversation({ status, asked: known?.asked ?? [], code }, { ...scope, reading }, parts);
}

/**
 * A code stays valid for the same text until somebody who may not approve comments. During development, it shows what
 * was approved.
 */
function findRetainedCode(status: ConversationState, { reading, known }: IssueScope): string | undefined {
  const isRetained = status === 'in_development' || reading.isAddedTo !== true;
  return isRetained && known?.textHash === reading.textHash ? known.code : undefined;
}

async function publishVerdict(
  {
    reading,
    known,
    asked,
  }: {
    readonly reading: IssueSnapshot;
    readonly known: StoredConversation | undefined;
    readonly asked: AnalysisResult;
  },
  context: TaskContext,
  parts: ProductOwnerParts,
): Promise<StepResult<OwnerState>> {
  const verdict = decideVerdict(known, asked.analysis, reading);
  const scope = { context, reading, known };
  // The plan that was announced has been approved while the model was reading.
  if (findActivePlan(scope, parts) !== undefined) return RESTART;
  const plan = verdict.status === 'ready_for_dev' ? asked.plan : undefined;
  const isNew = verdict.status === 'ready_for_dev' && !isReportedReady(known, reading, plan);
  const code = isNew
    ? await computeApprovalCode(scope, { understood: asked.analysis.refined_description, plan }, parts)
    : verdict.status === 'ready_for_dev'
      ? known?.code
      : undefined;
  const covered = parts.forge && reading.heard?.split(' ')[0];
  // Somebody may type the code as soon as the comment shows it.
  if (isNew && code !== undefined) {
    const unread = { ...scope, reading: { ...reading, heard: known?.heard } };
    await recordConversation(
      { status: 'analyzing', asked: known?.asked ?? [], code, covered, plan: plan ?? null },
      unread,
      parts,
    );
  }
  const effects = planIssueEffects({ ...scope, verdict, asked, code }, parts);
  const refused = await performPlan(effects, createStepContext(context, parts));
  if (isWait(refused)) return refused;
  const { status } = verdict;
  const update = { status, asked: verdict.asked, analysis: asked.analysis, engine: asked.by.engine, code };
  await recordConversation({ ...update, covered, plan: plan ?? null }, scope, parts);
  const published = effects.map(({ name }) => name).filter((name) => refused.every((each) => each.name !== name));
  const action: AuditedAction = {
    type: status,
    name: 'verdict',
    payload: { asked: verdict.ask, shown: published, textHash: reading.textHash },
  };
  return { end: toAnalysis(asked, verdict.ask, hasBuilder(parts)), actions: [action, ...refused] };
}

function toAnalysisAction({ analysis, by }: AnalysisResult, { textHash, heard }: IssueSnapshot): AuditedAction {
  return { type: 'analysed', name: 'analysis', payload: { ...analysis, ...by, textHash, heard: heard ?? '' } };
}

function toAnalysis({ analysis, by, usage }: AnalysisResult, ask: readonly string[], isBuildable: boolean): Analysis {
  const isOpen = analysis.needs_clarification;
  const summary = isOpen
    ? `Needs clarification. Asked ${plural(ask.length, 'new question')} (${analysis.questions.length} unanswered).`
    : `Ready for development. ${analysis.refined_description}`.slice(0, 2_000);
  const findings = analysis.questions.map((question) => {
    return { severity: 'medium' as const, title: 'Question', detail: question, where: 'description' };
  });
  const recommendations = isOpen || !isBuildable ? [] : ['Approve the issue with `/mindmesh ok`, or edit it.'];
  return {
    answer: { summary, findings, recommendations, confidence: getAnswerer(by).judges ? 0.7 : 0.3 },
    ...by,
    usage,
  };
}
