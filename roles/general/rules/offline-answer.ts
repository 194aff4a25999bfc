import type { IncompleteCause } from '../../../protocols/incomplete.ts';
import type { Listed } from '../../ports/forge.ts';
import { maskSecrets } from '../../text/secrets/redact.ts';
import type { StepContext } from '../context/step-context.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { changedFilesOf } from '../diff/changed-files.ts';
import { type Analysis, NO_USAGE } from '../workflow/analysis.ts';
import type { Change, Fact } from './facts/change.ts';
import { type About, EVERYTHING, factsOf, textsWanted } from './facts/facts.ts';
import { NO_MODEL, offlineRules, type RulesReason } from './offline-rules.ts';

/** Facts that concern each general. An org's own generals look for all of them. */
const MATTERS: Readonly<Record<string, readonly About[]>> = {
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
 * Answers by rules instead of a model. People should find it just as useful, so it reports only what is certain, on its
 * line, or nothing.
 * @param failure absent: no model is configured
 */
export async function offlineAnswer(step: StepContext, failure?: RulesReason): Promise<Analysis> {
  const { task, parts } = step;
  const { offline = 'all' } = parts;
  const { reason = NO_MODEL, cause } = failure ?? {};
  const isAnswered = cause === 'answer';
  // An answer that people do not see at a pull request disturbs nobody, and a client that waits on a connection has
  // asked for it.
  const isSeen = task.assignment !== undefined && task.event.repository !== '';
  if (offline === 'all' || !isSeen) return { ...offlineRules(task, reason, { isAnswered }), ...notDone(cause) };
  const facts = offline === 'off' ? [] : await factsAt(step);
  const findings = facts?.map(masked) ?? [];
  const why = isAnswered ? 'The model’s answer could not be used' : 'No model was used';
  const told = facts === undefined ? 'fixed rules could not read the diff' : toldOf(findings);
  const what = offline === 'off' ? 'fixed rules are switched off here (effects.offline)' : told;
  return {
    answer: { summary: `${why}: ${what}.`, findings, recommendations: [], confidence: 0.5 },
    engine: 'offline-rules',
    degraded: reason,
    usage: NO_USAGE,
    ...notDone(cause ?? (offline === 'off' ? 'no-model' : facts === undefined ? 'diff' : undefined)),
  };
}

function notDone(cause: IncompleteCause | undefined): Pick<Analysis, 'incomplete'> {
  return cause === undefined ? {} : { incomplete: { state: 'not-done', cause } };
}

function toldOf({ length }: readonly Fact[]): string {
  if (length === 0) return 'fixed rules found nothing in the changed lines';
  return `fixed rules found ${length === 1 ? 'this' : `these ${length} things`} in the changed lines, and the rest was not reviewed`;
}

function masked({ title, detail, ...rest }: Fact): Fact {
  return { ...rest, title: maskSecrets(title), detail: maskSecrets(detail) };
}

/** Undefined if the forge refuses. */
async function factsAt(step: StepContext): Promise<readonly Fact[] | undefined> {
  const { task, site } = step;
  const { pullRequest, push } = task.event.data;
  const about = MATTERS[task.general.name] ?? EVERYTHING;
  const isOpen = push !== undefined || (site.isPullRequest && pullRequest?.state !== 'closed');
  if (site.forge === undefined || about.length === 0 || !isOpen) return [];
  const change = await unlessRefused(changeAt(step, site.forge), site.signal);
  return change && factsOf(change, about);
}

async function changeAt(
  { task, site }: StepContext,
  forge: NonNullable<StepContext['site']['forge']>,
): Promise<Change> {
  const { repository, ref, signal } = site;
  const { items: files } = await changedFilesOf(site, forge);
  const none: Listed<string> = { items: [], cut: false };
  const { items: paths } = files.length === 0 ? none : await forge.paths({ repository, ref }, signal);
  const texts = new Map<string, string>();
  for (const path of textsWanted(files, paths)) {
    const file = await forge.file({ repository, path, ref }, signal);
    if (file?.cut === false) texts.set(path, file.text);
  }
  return { title: task.event.data.pullRequest?.title, files, paths, texts };
}
