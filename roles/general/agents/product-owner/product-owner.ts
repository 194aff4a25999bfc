import * as z from 'zod';
import { CONVERSATION_STATES, type ConversationState } from '../../../../protocols/records/agent-records.ts';
import { ResultSchema } from '../../../../protocols/result.ts';
import { approvalCode } from '../../../policy/approval-code.ts';
import { trustOf } from '../../../policy/trust.ts';
import { tableKey } from '../../../ports/tables.ts';
import { getRow } from '../../../replica/tables/rows.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { stepContext } from '../../context/step-context.ts';
import { perform } from '../../loop/publish.ts';
import { manifestOf } from '../../prompts/manifests.ts';
import { type Analysis, noted } from '../../workflow/analysis.ts';
import { isWait } from '../../workflow/waits.ts';
import type { AuditedAction, Next, TaskContext, Workflow } from '../../workflow/workflow.ts';
import { type Asked, analyse } from './ask.ts';
import { effectsOf, isToldReady } from './effects.ts';
import { IssueAnalysisSchema } from './form.ts';
import { type Known, type Plan, planFor, verdictOf } from './machine.ts';
import { conversationRecord, type Kept, knownOf } from './memory.ts';
import { type Reading, readIssue } from './reading.ts';

const KnownSchema = z.object({
  status: z.enum(CONVERSATION_STATES),
  textHash: z.string(),
  heard: z.string(),
  asked: z.array(z.string()),
  code: z.string().optional(),
});
const ReadingSchema = z.object({
  number: z.int(),
  title: z.string(),
  body: z.string(),
  author: z.string(),
  labels: z.array(z.string()),
  isOpen: z.boolean(),
  textHash: z.string(),
  comments: z.array(z.object({ author: z.string(), body: z.string() })),
  ranks: z.array(z.number()).optional(),
  isCut: z.boolean().optional(),
  heard: z.string().optional(),
  isAddedTo: z.boolean().optional(),
  said: z.object({ questions: z.array(z.string()), hashes: z.array(z.string()) }),
});
const StateSchema = z.object({
  reading: ReadingSchema.optional(),
  known: KnownSchema.optional(),
  asked: z
    .object({
      analysis: IssueAnalysisSchema,
      by: ResultSchema.pick({ engine: true, model: true, degraded: true, incomplete: true }),
      usage: ResultSchema.shape.usage,
    })
    .optional(),
});

/**
 * State of the work on one event. It includes what was read at the start, so that repeating a step gives the same
 * result.
 */
interface OwnerState {
  readonly reading?: Reading | undefined;
  readonly known?: Known | undefined;
  readonly asked?: Asked | undefined;
}

const AGAIN = { to: 'read', state: {}, isCheap: true } as const;

/**
 * The product owner's workflow for one event of an issue: read its current state, decide what to do, analyse, ask or
 * report it ready, and remember. Waiting for answers holds no resources: the task ends, and the next event of the issue
 * continues from the record of the conversation.
 */
export function productOwner(options: AgentOptions, parts: AgentParts): Workflow<OwnerState> {
  return {
    begin: () => ({ step: 'read', state: {} }),
    decode: (state) => StateSchema.safeParse(state).data as OwnerState | undefined,
    steps: {
      read: (_state, context) => read(context, parts),
      analyse: async ({ reading, known }, context) => {
        if (reading === undefined) return AGAIN;
        const asked = await analyse({ context, reading, known }, options, parts);
        const state = { reading, known, asked };
        return { to: 'say', state, isCheap: asked.by.engine !== 'model', actions: [analysed(asked, reading)] };
      },
      say: async ({ reading, known, asked }, context) => {
        if (reading === undefined || asked === undefined) return AGAIN;
        return say({ reading, known, asked }, context, options, parts);
      },
    },
  };
}

async function read(context: TaskContext, parts: AgentParts): Promise<Next<OwnerState>> {
  const { event, general } = context;
  const trust = trustOf(event);
  if (!manifestOf(general, parts.manifests).trust.includes(trust)) {
    return { end: noted(`This general does not work on events of the trust level ${trust}.`) };
  }
  const known = knownOf(event.subject, parts.tables);
  const reading = await readIssue(context, parts.forge, { approvers: parts.approvers, heard: known?.heard });
  if (reading === undefined) return { end: noted('The event is not about an issue.') };
  if (reading.isLocked === true) return { end: noted('The issue is locked: nobody can comment there.') };
  const isBegun = getRow(parts.tables, 'developments', tableKey(event.subject, reading.textHash)) !== undefined;
  const plan = planFor(known, { ...reading, isBegun });
  await keepPlan(plan, { context, reading, known }, parts);
  if (plan.do === 'analyse') return { to: 'analyse', state: { reading, known } };
  const status = plan.do === 'become' ? plan.status : known?.status;
  if (status === undefined) return { end: noted(`No conversation; ${plan.why}.`) };
  // A result never changes, so it must not claim a state that the developer's task may have left.
  if (status === 'in_development') return { end: noted('Handed over to the developer: see its task for the outcome.') };
  const asked =
    status === 'needs_clarification' ? `. ${known?.asked.length ?? 0} asked before, 0 of them asked now` : '';
  return { end: noted(`State: ${status}${asked}; ${plan.why}.`) };
}

interface Place {
  readonly context: TaskContext;
  readonly reading: Reading;
  readonly known: Known | undefined;
}

/** Records the new state before the work begins, for anybody who is watching. */
async function keepPlan(plan: Plan, place: Place, parts: AgentParts): Promise<void> {
  if (plan.do === 'nothing') return;
  const { known } = place;
  const status = plan.do === 'analyse' ? 'analyzing' : plan.status;
  // New comments count as heard only after their analysis.
  const reading = plan.do === 'analyse' ? { ...place.reading, heard: known?.heard } : place.reading;
  if (known?.status === status) return;
  const code = status === 'ready_for_dev' ? await codeOf(place, '', parts) : keptCode(status, place);
  await keep({ status, asked: known?.asked ?? [], code }, { ...place, reading }, parts);
}

/**
 * A code stays valid for the same text until somebody who may not approve adds to it. During development, it shows what
 * was approved.
 */
function keptCode(status: ConversationState, { reading, known }: Place): string | undefined {
  const isHeld = status === 'in_development' || reading.isAddedTo !== true;
  return isHeld && known?.textHash === reading.textHash ? known.code : undefined;
}

/** Returns the code that approves the current issue; undefined if its hash serves. */
async function codeOf({ context, reading }: Place, understood: string, parts: AgentParts) {
  const key = reading.textHash === '' ? undefined : await parts.codeKey?.();
  const { textHash, comments: answers } = reading;
  return key && approvalCode(key, { subject: context.event.subject, textHash, understood, answers });
}

async function say(
  { reading, known, asked }: { readonly reading: Reading; readonly known: Known | undefined; readonly asked: Asked },
  context: TaskContext,
  options: AgentOptions,
  parts: AgentParts,
): Promise<Next<OwnerState>> {
  const verdict = verdictOf(known, asked.analysis, reading);
  const place = { context, reading, known };
  const isNew = verdict.status === 'ready_for_dev' && !isToldReady(known, reading);
  const code = isNew
    ? await codeOf(place, asked.analysis.refined_description, parts)
    : verdict.status === 'ready_for_dev'
      ? known?.code
      : undefined;
  const effects = effectsOf({ ...place, verdict, asked, code }, options, parts);
  const refused = await perform(effects, stepContext(context, options, parts));
  if (isWait(refused)) return refused;
  const { status } = verdict;
  const kept = { status, asked: verdict.asked, analysis: asked.analysis, engine: asked.by.engine, code };
  await keep(kept, place, parts);
  const shown = effects.map(({ name }) => name).filter((name) => refused.every((each) => each.name !== name));
  const action: AuditedAction = {
    type: status,
    name: 'verdict',
    payload: { asked: verdict.ask, shown, textHash: reading.textHash },
  };
  return { end: answerOf(asked, verdict.ask, status), actions: [action, ...refused] };
}

async function keep(kept: Kept, place: Place, { journal, tables, runtime }: AgentParts): Promise<void> {
  const record = conversationRecord(kept, place, { tables, now: runtime.wall() });
  if (record !== undefined) await journal.append(record);
}

function analysed({ analysis, by }: Asked, { textHash, heard }: Reading): AuditedAction {
  return { type: 'analysed', name: 'analysis', payload: { ...analysis, ...by, textHash, heard: heard ?? '' } };
}

function answerOf({ analysis, by, usage }: Asked, ask: readonly string[], status: string): Analysis {
  const isOpen = analysis.needs_clarification;
  const summary = isOpen
    ? `State: ${status}. ${analysis.questions.length} open, ${ask.length} of them asked now.`
    : `State: ${status}. ${analysis.refined_description}`.slice(0, 2_000);
  const findings = analysis.questions.map((question) => {
    return { severity: 'medium' as const, title: 'Question', detail: question, where: 'description' };
  });
  const recommendations = isOpen ? [] : ['Approve exactly this text, or edit it.'];
  return {
    answer: { summary, findings, recommendations, confidence: by.engine === 'model' ? 0.7 : 0.3 },
    ...by,
    usage,
  };
}
