import { plural } from '#lib/plural.ts';
import { formatCause, type IncompleteCause } from '#protocols/work/incomplete.ts';
import type { Incomplete } from '#protocols/work/result.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { fitAnswer } from '#roles/policy/fit-answer.ts';
import type { Listing } from '#roles/ports/forge/forge.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';
import type { GatedForge, SealedForge } from '../../context/gate/forge-methods.ts';
import { bypassGate } from '../../context/gate/gate-forge.ts';
import { isMarkdownGeneral } from '../../context/prompts/definitions.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { describeUnread, fetchChangedFiles, findSkipReason, lacksPatch } from '../../repository/diff/changed-files.ts';
import type { ChangeUnderReview, LineFinding } from './facts/change.ts';
import { ALL_FACT_TOPICS, type FactTopic, findFacts, needsPaths, selectFullTextFiles } from './facts/facts.ts';
import { analyseOffline, describeFallback, type FallbackReason, formatFallbackCause } from './offline-rules.ts';

/** Facts that concern each general. An org's own generals look for all of them. */
const TOPICS_BY_GENERAL: Readonly<Record<string, readonly FactTopic[]>> = {
  'security-general': ['secrets', 'workflows', 'unpinned', 'code'],
  'architecture-general': ['migrations'],
  'quality-assurance-general': ['migrations', 'leftBehind'],
  'deployment-general': ['dependencies', 'unpinned'],
  'documentation-general': [],
  'analytics-general': [],
  'metrics-general': [],
  'triage-general': [],
  'priority-general': [],
};

/**
 * Answers with fixed rules instead of a model. To avoid noise, it reports only what is certain, on its line.
 * @param failure absent: no model is configured
 */
export async function answerOffline(step: StepContext, failure?: FallbackReason): Promise<Analysis> {
  const { task, parts } = step;
  const { offline } = parts;
  const cause = failure?.cause;
  if (isMarkdownGeneral(task.general.name, parts)) return leaveUnanswered(failure);
  // Noise matters only in public answers: a client with a direct request has asked for everything.
  const isPublic = task.assignment !== undefined && task.event.repository !== '';
  if (!isPublic) return { ...analyseOffline(task, failure), ...markNotDone(cause) };
  if (offline === 'all') return answerWithEverything(step, failure);
  const scan = offline === 'off' ? DISABLED : await scanChange(step);
  return {
    answer: {
      summary: `${formatFallbackCause(failure)}: ${scan.summary}.`,
      findings: scan.findings,
      recommendations: [],
      confidence: 0.5,
    },
    ...describeFallback(failure),
    ...scan.coverage,
    ...markNotDone(cause),
  };
}

/** Fixed rules cannot follow instructions, so their findings would pass for an answer that nobody gave. */
function leaveUnanswered(failure: FallbackReason | undefined): Analysis {
  const cause = failure?.cause ?? 'no-model';
  const summary = `Not answered, because ${formatCause({ cause })}.`;
  const answer = { summary, findings: [], recommendations: [], confidence: 0 };
  return { answer, ...describeFallback(failure), ...markNotDone(cause) };
}

/** Returns what the general's rules find in the change, and whether they saw all of it. */
export async function findRuleFindings(step: StepContext): Promise<RuleFindings> {
  if (step.parts.offline === 'off') return { findings: [], isComplete: false, hasGap: false };
  const { findings, coverage } = await scanChange(step);
  const hasGap = coverage?.incomplete !== undefined;
  return { findings, isComplete: coverage?.read === 'rules' && !hasGap, hasGap };
}

interface RuleFindings {
  readonly findings: readonly LineFinding[];
  readonly isComplete: boolean;
  /** Whether the rules ran, but could not read everything that they need. */
  readonly hasGap: boolean;
}

/** What the rules found in the changed lines, and how many of these they saw. */
interface Scan {
  readonly summary: string;
  readonly findings: LineFinding[];
  readonly coverage?: Pick<Analysis, 'read' | 'incomplete'>;
}

const DISABLED: Scan = {
  summary: 'fixed rules are disabled on this node (effects.offline)',
  findings: [],
  coverage: markNotDone('no-model'),
};

/** The observations about the event are no review of its lines, so a pull request without a model gets both. */
async function answerWithEverything(step: StepContext, failure: FallbackReason | undefined): Promise<Analysis> {
  const observed = analyseOffline(step.task, failure);
  if (failure !== undefined || !step.toolContext.isPullRequest) return { ...observed, ...markNotDone(failure?.cause) };
  const { findings, coverage } = await scanChange(step);
  const answer = { ...observed.answer, findings: [...findings, ...observed.answer.findings] };
  return { ...observed, answer: fitAnswer(answer), ...coverage };
}

function markNotDone(cause: IncompleteCause | undefined, unread?: Incomplete['unread']): Pick<Analysis, 'incomplete'> {
  return cause === undefined ? {} : { incomplete: { state: 'not-done', cause, ...(unread && { unread }) } };
}

async function scanChange(step: StepContext): Promise<Scan> {
  const { forge, isPullRequest, signal } = step.toolContext;
  const topics = TOPICS_BY_GENERAL[step.task.general.name] ?? ALL_FACT_TOPICS;
  if (!hasOpenChange(step)) return { summary: 'fixed rules check only pushes and open pull requests', findings: [] };
  if (topics.length === 0) return { summary: 'this general has no fixed rules for changed lines', findings: [] };
  // Whether that leaves the review undone depends on the other nodes, which the workflow knows.
  if (forge === undefined)
    return { summary: 'fixed rules did not read the diff, because this node has no forge credential', findings: [] };
  // The rules must see a committed key to report it, so the raw forge replaces the gated one. Their findings quote none.
  const raw: SealedForge = bypassGate(forge);
  const change = await unlessRefused(loadChange(step, raw as GatedForge, topics), signal);
  if (change === undefined)
    return { summary: 'fixed rules could not read the diff', findings: [], coverage: markNotDone('diff') };
  const findings = (await findFacts(change, topics)).map(maskFact);
  const source = change.files.filter((file) => findSkipReason(file) === undefined);
  const patchless = source.filter(lacksPatch);
  const isPartial = change.isCut || change.lacksContext || patchless.length > 0;
  const lines = isPartial ? 'the part of the diff that they could read' : 'the changed lines';
  const summary =
    findings.length === 0
      ? `fixed rules found nothing in ${lines}`
      : `fixed rules found ${plural(findings.length, 'problem')} in ${lines}, and nothing else was reviewed`;
  const unread = change.isCut || change.lacksContext ? undefined : describeUnread(patchless, source.length);
  const gap = isPartial && markNotDone(change.isCut ? 'size' : 'diff', unread);
  return { summary, findings, coverage: { ...(isPullRequest && { read: 'rules' }), ...gap } };
}

function hasOpenChange({ task, toolContext }: StepContext): boolean {
  const { pullRequest, push } = task.event.data;
  return push !== undefined || (toolContext.isPullRequest && pullRequest?.state !== 'closed');
}

function maskFact({ title, detail, ...rest }: LineFinding): LineFinding {
  return { ...rest, title: maskSecrets(title), detail: maskSecrets(detail) };
}

/** If the forge refuses the tree or a file, the rules that need only the diff still run. */
async function loadChange(
  { task, toolContext }: StepContext,
  forge: GatedForge,
  topics: readonly FactTopic[],
): Promise<ChangeUnderReview & { readonly isCut: boolean; readonly lacksContext: boolean }> {
  const { repository, ref, signal } = toolContext;
  const { items: files, cut: isCut } = await fetchChangedFiles({ ...toolContext, forge }, forge);
  const none: Listing<string> = { items: [], cut: false };
  const isTreeNeeded = files.length > 0 && needsPaths(topics);
  const paths = (isTreeNeeded ? await unlessRefused(forge.paths({ repository, ref }, signal), signal) : none)?.items;
  let lacksContext = paths === undefined;
  const texts = new Map<string, string>();
  for (const path of selectFullTextFiles(files, paths ?? [])) {
    const file = await unlessRefused(forge.file({ repository, path, ref }, signal), signal);
    lacksContext ||= file === undefined;
    if (file?.cut === false) texts.set(path, file.text);
  }
  return { title: task.event.data.pullRequest?.title, files, paths, texts, isCut, lacksContext };
}
