import { plural } from '../../../lib/plural.ts';
import type { IncompleteCause } from '../../../protocols/work/incomplete.ts';
import type { Listing } from '../../ports/forge/forge.ts';
import { maskSecrets } from '../../text/secrets/redact.ts';
import type { StepContext } from '../context/step-context.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { fetchChangedFiles } from '../diff/changed-files.ts';
import type { Analysis } from '../workflow/analysis.ts';
import type { ChangeUnderReview, LineFinding } from './facts/change.ts';
import { ALL_FACT_TOPICS, type FactTopic, findFacts, selectFullTextFiles } from './facts/facts.ts';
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
  // Noise matters only in public answers: a client with a direct request has asked for everything.
  const isPublic = task.assignment !== undefined && task.event.repository !== '';
  if (offline === 'all' || !isPublic) return { ...analyseOffline(task, failure), ...markNotDone(cause) };
  const facts = offline === 'off' ? [] : await loadChangeFacts(step);
  const findings = facts?.map(maskFact) ?? [];
  const why = formatFallbackCause(failure);
  const summary = facts === undefined ? 'fixed rules could not read the diff' : describeFacts(findings, step);
  const what = offline === 'off' ? 'fixed rules are disabled on this node (effects.offline)' : summary;
  return {
    answer: { summary: `${why}: ${what}.`, findings, recommendations: [], confidence: 0.5 },
    ...describeFallback(failure),
    ...markNotDone(cause ?? (offline === 'off' ? 'no-model' : facts === undefined ? 'diff' : undefined)),
  };
}

function markNotDone(cause: IncompleteCause | undefined): Pick<Analysis, 'incomplete'> {
  return cause === undefined ? {} : { incomplete: { state: 'not-done', cause } };
}

function describeFacts({ length }: readonly LineFinding[], step: StepContext): string {
  if (!hasOpenChange(step)) return 'fixed rules check only pushes and open pull requests';
  if (length === 0) return 'fixed rules found nothing in the changed lines';
  return `fixed rules found ${plural(length, 'problem')} in the changed lines, and nothing else was reviewed`;
}

function hasOpenChange({ task, toolContext }: StepContext): boolean {
  const { pullRequest, push } = task.event.data;
  return push !== undefined || (toolContext.isPullRequest && pullRequest?.state !== 'closed');
}

function maskFact({ title, detail, ...rest }: LineFinding): LineFinding {
  return { ...rest, title: maskSecrets(title), detail: maskSecrets(detail) };
}

/** Undefined if the forge denies access. */
async function loadChangeFacts(step: StepContext): Promise<readonly LineFinding[] | undefined> {
  const { task, toolContext } = step;
  const topics = TOPICS_BY_GENERAL[task.general.name] ?? ALL_FACT_TOPICS;
  if (toolContext.forge === undefined || topics.length === 0 || !hasOpenChange(step)) return [];
  const change = await unlessRefused(loadChange(step, toolContext.forge), toolContext.signal);
  return change && findFacts(change, topics);
}

async function loadChange(
  { task, toolContext }: StepContext,
  forge: NonNullable<StepContext['toolContext']['forge']>,
): Promise<ChangeUnderReview> {
  const { repository, ref, signal } = toolContext;
  const { items: files } = await fetchChangedFiles(toolContext, forge);
  const none: Listing<string> = { items: [], cut: false };
  const { items: paths } = files.length === 0 ? none : await forge.paths({ repository, ref }, signal);
  const texts = new Map<string, string>();
  for (const path of selectFullTextFiles(files, paths)) {
    const file = await forge.file({ repository, path, ref }, signal);
    if (file?.cut === false) texts.set(path, file.text);
  }
  return { title: task.event.data.pullRequest?.title, files, paths, texts };
}
