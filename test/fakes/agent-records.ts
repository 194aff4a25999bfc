import { effectKey } from '../../protocols/effects/effects.ts';
import type { RemarkOutcomes } from '../../protocols/records/outcome-records.ts';
import type { MeshRecord, RecordType } from '../../protocols/records/record.ts';
import { buildQuestionId } from '../../protocols/work/question.ts';
import { AT, eventId, SLOT } from './records.ts';

type Of<T extends RecordType> = Extract<MeshRecord, { type: T }>;
type Fields<T extends RecordType> = Partial<Omit<Of<T>, 'type' | 'v'>>;

const ISSUE = 'acme/app#7';
const HASH = 'a'.repeat(64);

export function usageRecord(number: number, fields: Fields<'usage'> = {}): Of<'usage'> {
  const who = { general: 'security-general', repository: 'acme/app', provider: 'openai', model: 'gpt-4o-mini' };
  const spent = { modelClass: 'small', promptTokens: 1_000, completionTokens: 100, costNanoUsd: 210_000 } as const;
  return { v: 1, type: 'usage', ...work(number), ...who, ...spent, ...fields };
}

export function actionRecord(number: number, fields: Fields<'action'> = {}): Of<'action'> {
  const what = { agentType: 'product-owner-general', actionType: 'analysed', payload: { questions: 2 }, actor: 'ada' };
  return {
    v: 1,
    type: 'action',
    ...work(number),
    actionId: `act-${number}`,
    conversationId: ISSUE,
    ...what,
    ...fields,
  };
}

export function conversationRecord(number: number, fields: Fields<'conversation'> = {}): Of<'conversation'> {
  const issue = { conversationId: ISSUE, issueNumber: 7, repoFullName: 'acme/app', textHash: HASH, createdAt: AT };
  return { v: 1, type: 'conversation', ...work(number), ...issue, status: 'analyzing', analysis: {}, ...fields };
}

export function codeGenerationRecord(number: number, fields: Fields<'code-generation'> = {}): Of<'code-generation'> {
  const made = { filesChanged: ['a.ts'], testsGenerated: ['a.test.ts'], createdAt: AT };
  const ids = { generationId: `gen-${number}`, conversationId: ISSUE };
  return { v: 1, type: 'code-generation', ...work(number), ...ids, ...made, status: 'generated', ...fields };
}

export function approvalAskedRecord(number: number, fields: Fields<'approval-asked'> = {}): Of<'approval-asked'> {
  const asked = { general: 'developer-general', subject: ISSUE, what: 'open a pull request', textHash: HASH };
  const key = effectKey(eventId(number), SLOT, 'approval');
  return { v: 1, type: 'approval-asked', ...work(number), key, ...asked, ...fields };
}

export function askedRecord(number: number, fields: Fields<'asked'> = {}): Of<'asked'> {
  const whom = { general: 'triage-general', cluster: 'prod-eu', from: 'prod-us' };
  const what = { child: buildQuestionId(`${number}`), question: 'Is the database up?', tokens: 50_000 };
  return { v: 1, type: 'asked', ...work(number), ...whom, ...what, deadline: AT + 600_000, ...fields };
}

export function approvalRecord(number: number, fields: Fields<'approval'> = {}): Of<'approval'> {
  const said = { subject: ISSUE, textHash: HASH, verdict: 'approved', by: 'ada', via: 'comment' } as const;
  return { v: 1, type: 'approval', at: AT + number, ...said, ...fields };
}

/** The totals of so many calls like that of `usageRecord`. */
export function usageTotalsRecord(calls: number, fields: Fields<'usage-totals'> = {}): Of<'usage-totals'> {
  const { general, repository, provider, model, modelClass } = usageRecord(0);
  const sum = {
    day: '2023-11-14',
    calls,
    promptTokens: calls * 1_000,
    completionTokens: calls * 100,
    costNanoUsd: calls * 210_000,
  };
  const days = [{ ...sum, general, repository, provider, model, modelClass }];
  return { v: 1, type: 'usage-totals', at: AT, days, pulls: [{ ...sum, pull: ISSUE }], ...fields };
}

/** Reports the outcomes of one remark. */
export function outcomesRecord(remark: Partial<RemarkOutcomes> = {}, fields: Fields<'outcomes'> = {}): Of<'outcomes'> {
  const whose = { general: 'security-general', model: 'gpt-4o-mini', language: 'TypeScript', repository: 'acme/app' };
  const remarks = [{ subject: ISSUE, id: 'aaaaaa', since: AT, ...whose, outcomes: ['posted'], ...remark }];
  return { v: 1, type: 'outcomes', at: AT, remarks, ...fields };
}

export function lessonRecord(fields: Fields<'lesson'> = {}): Of<'lesson'> {
  const lesson = { id: '0123abcd', repository: 'acme/app', text: 'Callers check that rows is not empty.' };
  const source = { by: 'ada', url: 'https://github.com/acme/app/pull/7#discussion_r1', taughtAt: AT };
  return { v: 1, type: 'lesson', at: AT, ...lesson, paths: ['/src'], ...source, ...fields };
}

export function overrideRecord(fields: Fields<'override'> = {}): Of<'override'> {
  const override = { target: { base: 'main', head: 'a'.repeat(40) }, by: 'ada', reason: 'hotfix', decidedAt: AT };
  return { v: 1, type: 'override', at: AT, subject: ISSUE, eventId: work(1).eventId, ...override, ...fields };
}

export function sessionOrderRecord(number: number, fields: Fields<'session-order'> = {}): Of<'session-order'> {
  return { v: 1, type: 'session-order', ...work(number), order: 'pause', by: 'ada', ...fields };
}

function work(number: number) {
  return { at: AT + number, eventId: eventId(number), slot: SLOT };
}
