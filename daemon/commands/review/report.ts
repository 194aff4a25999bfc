import type { PullRecords } from '#agents/review/pull-records.ts';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import type { LocalGeneralReview, LocalReviewView, ReviewFinding, ReviewUsage } from '#protocols/api/review.ts';
import { describeAssumedContext } from '#protocols/display/context-text.ts';
import { gradeProof, type ProofGrade } from '#protocols/display/proof-text.ts';
import type { ErrorCode, MeshError } from '#protocols/errors.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { type AssumedContext, CONTEXT_FULL, ContextFullSchema } from '#protocols/work/context-window.ts';
import { formatCause, type IncompleteCause, type PartnerCause } from '#protocols/work/incomplete.ts';
import { formatWaitingFiles } from '#protocols/work/waiting-files.ts';
import { getContextOverflow, isPolicyRefusal, isWorkspaceRefused } from '#roles/ports/models/model-provider.ts';
import type { ConfiguredProvider } from '../../node/models/model-plan.ts';
import type { GeneralOutcome } from './generals.ts';

export const NO_MODEL_NOTE =
  'No model was used, so only fixed rules checked the change. For a full review, set OPENAI_API_KEY, or AI_MODEL_PROVIDER=anthropic and ANTHROPIC_API_KEY.';

export const MODEL_FIX =
  'Set OPENAI_API_KEY, or AI_MODEL_PROVIDER=anthropic and ANTHROPIC_API_KEY. An empty variable counts as unset. To use the model of a node, pass its mindmesh.yaml with --config FILE.';

export const INTERRUPTED_NOTE =
  'The review was interrupted: its findings were not verified against the code, and nothing was posted.';

const CONTEXT_FULL_NOTE =
  'The model’s context window was full, so a reviewer lost tool results or could not use tools. Choose a model with a larger window.';

const USE_OTHER_MODEL = 'Run the command again, or choose a stronger model with --model.';
const CHECK_BY_HAND = 'Check these files yourself before you merge the change.';

/** The default fixes of these errors describe what a node does next, which does not apply here. */
const FIX_BY_CODE: Readonly<Partial<Record<ErrorCode, string>>> = {
  'model-unavailable':
    'Check the URL (model.baseUrl or OPENAI_BASE_URL) and the provider’s status page, then run the command again.',
  'model-refused':
    'Check the API key (OPENAI_API_KEY, ANTHROPIC_API_KEY or AI_API_KEY), the model (--model) and the provider’s account.',
  'model-nonsense': USE_OTHER_MODEL,
  'model-cut': 'Raise the output token limit (AI_MAX_TOKENS), or review fewer commits at a time.',
  'endpoint-missing': 'Pass --config FILE, whose `endpoints` has an entry with that name that allows this general.',
  'endpoint-unavailable': 'Start the service, or correct its url under `endpoints`, then run the command again.',
  'budget-exceeded': 'Raise model.budgets in mindmesh.yaml.',
  'budget-too-small': 'Raise model.budgets in mindmesh.yaml.',
};

const FIX_BY_CAUSE: Readonly<Record<string, string>> = {
  model: USE_OTHER_MODEL,
  answer: USE_OTHER_MODEL,
  budget: 'Raise model.budgets in mindmesh.yaml.',
  'budget-size': 'Raise model.budgets in mindmesh.yaml.',
  size: 'Review fewer commits at a time, or exclude files with reviews.paths in .mindmesh.yaml.',
  diff: 'Exclude oversized and binary files with reviews.paths in .mindmesh.yaml. A source file that counts as binary may be UTF-16 without a byte order mark: save it as UTF-8.',
  'fork-source': CHECK_BY_HAND,
  'fork-binary': CHECK_BY_HAND,
  'fork-excluded': CHECK_BY_HAND,
  'fork-masked': CHECK_BY_HAND,
  'fork-large': CHECK_BY_HAND,
  'own-exclusion': 'Commit the pattern to the default branch first, or check these files yourself.',
  settings: 'Fix .mindmesh.yaml on the base branch and commit it.',
  'no-model':
    'Pass the mindmesh.yaml of your node with --config FILE, or set OPENAI_API_KEY. To accept the fixed rules, set effects.offline to "findings" in that file.',
  failures: 'Run the command again.',
} satisfies Record<Exclude<IncompleteCause, PartnerCause>, string>;

const INTERRUPTED = {
  state: 'not-done',
  problem: 'the review was interrupted',
  fix: 'Run the command again.',
} as const;

/** @param failure the error of the general's last model call */
export function toGeneralReview(
  { manifest, result, error }: GeneralOutcome,
  failure: MeshError | undefined,
): LocalGeneralReview {
  const { engine, model, answer, incomplete, degraded, joined } = result;
  const recommendations = getAnswerer(result).judges ? answer.recommendations : [];
  const general = {
    name: manifest.name,
    title: manifest.title,
    engine,
    ...(model && { model }),
    recommendations,
    joined,
  };
  if (incomplete === undefined) {
    const isPassed = !getAnswerer(result).judges && degraded === undefined;
    return { ...general, state: isPassed ? 'passed' : 'reviewed', summary: result.passed ?? answer.summary };
  }
  if (incomplete.cause === 'cancelled') return { ...general, ...INTERRUPTED, summary: answer.summary };
  const cause = error ?? failure;
  const detail = incomplete.problem ?? degraded;
  const problem = cause?.message ?? [...new Set([formatCause(incomplete), detail])].filter(Boolean).join(': ');
  const fix = (cause && findFix(cause)) ?? error?.fix ?? FIX_BY_CAUSE[incomplete.cause] ?? 'Run the command again.';
  const { state, unread, waiting } = incomplete;
  const acceptance = waiting && `${formatWaitingFiles(waiting, (text) => `\`${text}\``)} and run this review again.`;
  return { ...general, state, summary: answer.summary, problem, fix: acceptance ?? fix, unread };
}

/** Returns what a general did, for its last line of progress. */
export function describeWork({ state, engine }: LocalGeneralReview): string {
  if (state === 'passed') return 'skipped';
  if (state === 'not-done') return 'not done';
  const work = getAnswerer({ engine }).judges ? 'reviewed' : 'checked with fixed rules, without a model';
  return state === 'partial' ? `partly ${work}` : work;
}

function findFix(error: MeshError): string | undefined {
  if (isPolicyRefusal(error)) return `${error.fix} For one review, choose another model with --model.`;
  return getContextOverflow(error) === undefined && !isWorkspaceRefused(error) ? FIX_BY_CODE[error.code] : error.fix;
}

/** The state is `not-done` only if none of the relevant generals reviewed anything. */
export function combineStates(generals: readonly LocalGeneralReview[]): LocalReviewView['state'] {
  const concerned = generals.filter(({ state }) => state !== 'passed');
  if (concerned.every(({ state }) => state === 'reviewed')) return 'complete';
  return concerned.every(({ state }) => state === 'not-done') ? 'not-done' : 'partial';
}

export function formatVerdict(
  findings: readonly ReviewFinding[],
  generals: readonly LocalGeneralReview[],
  {
    hidden,
    isUnread,
    hasRejected,
  }: { readonly hidden: number; readonly isUnread: boolean; readonly hasRejected: boolean },
): string {
  const defects = findings.filter(({ kind }) => kind === 'defect');
  const count = countDefects(defects);
  const isByModel = generals.some((each) => getAnswerer(each).judges);
  const state = combineStates(generals);
  if (state === 'not-done') return defects.length === 0 ? 'Not reviewed.' : `Not reviewed; fixed rules found ${count}.`;
  if (state === 'partial') return `Partly reviewed, with ${defects.length === 0 ? 'no defect so far' : count}.`;
  if (generals.every((each) => each.state === 'passed')) return 'Nothing in this change needs a review.';
  if (defects.length === 0 && hidden > 0) return 'No defects at or above this repository’s severity threshold.';
  if (defects.length === 0 && isUnread) return 'Nothing was read: every changed file is skipped or excluded.';
  if (!isByModel) return `Fixed rules found ${defects.length === 0 ? 'nothing' : count}; no model was used.`;
  if (defects.length > 0) return `Found ${count}.`;
  // A weak model also rejects findings that are right.
  return hasRejected ? 'No defect was confirmed, but the verification rejected a finding.' : 'No defects found.';
}

function countDefects(defects: readonly ReviewFinding[]): string {
  const counts = SEVERITIES.toReversed().flatMap((severity) => {
    const { length } = defects.filter((each) => each.severity === severity);
    return length === 0 ? [] : [`${length} ${severity}`];
  });
  const grades = defects.flatMap(({ proof }) => (proof ? [gradeProof(proof)] : []));
  const count = (grade: ProofGrade) => grades.filter((each) => each === grade).length;
  const observed = count('observed') > 0 ? `, ${count('observed')} only observed` : '';
  const proved = grades.length > 0 ? `; ${count('reproduced')} reproduced${observed}` : '';
  return `${plural(defects.length, 'defect')}: ${counts.join(', ')}${proved}`;
}

export function describeInterruption(
  findings: readonly ReviewFinding[],
): Pick<LocalReviewView, 'state' | 'verdict' | 'interrupted'> {
  const defects = findings.filter(({ kind }) => kind === 'defect');
  const found = defects.length === 0 ? 'no defect so far' : countDefects(defects);
  return { state: 'partial', verdict: `Interrupted, with ${found}.`, interrupted: true };
}

/** @param head the commit that the earlier review read */
export function formatReusedNote(head: string | undefined): string {
  const earlier = head === undefined ? 'an earlier review' : `the review of commit ${head.slice(0, 7)}`;
  return `Reused ${earlier}, because the diff is unchanged.`;
}

/** Reports which findings the verification rejected, and which it could not verify. */
export function listCheckNotes({ judgements, verdicts }: Pick<PullRecords, 'judgements' | 'verdicts'>): string[] {
  const count = (n: number) => plural(n, 'finding');
  const rejected = verdicts.flatMap((each) => (each.outcome === 'rejected' ? [each.title] : []));
  const unchecked = judgements.flatMap((each) => each.unchecked ?? []);
  return [
    ...(rejected.length > 0
      ? [`Verification against the code rejected ${count(rejected.length)}: ${rejected.join('; ')}.`]
      : []),
    ...unchecked.map((each) => `${count(each.count)} could not be verified against the code: ${each.problem}.`),
  ];
}

/** Returns why the check of findings decided none of them, if so. */
export function findCheckFailure({ judgements }: Pick<PullRecords, 'judgements'>): string | undefined {
  return judgements.find(({ remarks, unchecked }) => unchecked?.count === remarks.length)?.unchecked?.problem;
}

/** Reports the context windows that limited prompts. */
export function listContextLimits(assumed: readonly AssumedContext[], records: readonly MeshRecord[]): string[] {
  if (assumed.length > 0) return assumed.map((each) => formatAssumedNote(each, wasSplit(records)));
  const wasFull = records.some((record) => record.type === 'action' && record.actionType === CONTEXT_FULL);
  return wasFull ? [CONTEXT_FULL_NOTE] : [];
}

/** Whether an assumed context window split a diff into batches. */
function wasSplit(records: readonly MeshRecord[]): boolean {
  return records
    .filter((record) => record.type === 'action')
    .some(
      ({ actionType, payload }) => actionType === CONTEXT_FULL && ContextFullSchema.safeParse(payload).data?.isSplit,
    );
}

/** @param isSplit whether the diff did not fit into the window */
export function formatAssumedNote(assumed: AssumedContext, isSplit = false): string {
  const { problem, fix } = describeAssumedContext(assumed);
  const effect = isSplit ? ', which split the review into batches' : '';
  const advice = assumed.isRateLimit
    ? fix
    : 'Set AI_CONTEXT_TOKENS to the size of the window, or context in model.catalog.';
  return `${problem.charAt(0).toUpperCase()}${problem.slice(1)}${effect}. ${advice}`;
}

/** Counts every billed call, including those with an unusable response. */
export function sumUsage(records: readonly MeshRecord[], providers: readonly ConfiguredProvider[]): ReviewUsage {
  const calls = records.filter((record) => record.type === 'usage');
  const sum = (field: 'promptTokens' | 'completionTokens' | 'costNanoUsd') => sumBy(calls, (call) => call[field]);
  const models = [...new Set(calls.map(({ model }) => model))].sort();
  const choices = providers.flatMap((provider) => provider.models);
  // A provider may report the cost of a model that has no price.
  const costless = models.filter((name) => calls.some(({ model, costNanoUsd }) => model === name && costNanoUsd === 0));
  return {
    calls: calls.length,
    promptTokens: sum('promptTokens'),
    completionTokens: sum('completionTokens'),
    costUsd: sum('costNanoUsd') / 1e9,
    models,
    unpriced: costless.filter((name) => choices.some(({ model, isUnpriced }) => model === name && isUnpriced)),
  };
}
