import type { LabelBody } from '../../../protocols/effect-bodies.ts';
import type { OutputKind } from '../../../protocols/manifest.ts';
import type { StepContext } from '../context/step-context.ts';
import { commentOf } from '../markdown/result-comment.ts';
import type { Intent } from '../tools/tool.ts';
import type { Analysis } from '../workflow/analysis.ts';
import { checkIntent, type Whole } from './check.ts';
import { isWorthSaying, type Output, signatureOf } from './output.ts';
import { releaseNoteOutputs } from './release/outputs.ts';
import { RESULT } from './repeated-findings.ts';

/**
 * @param analysis without what was said before
 * @param whole including it, for outputs about one commit that do not continue the last one
 */
type Show = (analysis: Analysis, step: StepContext, whole: Analysis) => Promise<readonly Output[]>;

/** How each kind of output is shown. A general without findings shows nothing. */
export const OUTPUTS: Readonly<Record<OutputKind, Show>> = {
  comment: async (analysis, step) => (isWorthSaying(analysis, 'low') ? commentOutputs(analysis, step) : []),
  // Figures are worth reporting on their own.
  report: async (analysis, step, whole) => reportOutputs(analysis, step, whole),
  'release-note': releaseNoteOutputs,
  // Only open pull requests can have a review.
  review: async (analysis, step) => (isWorthSaying(analysis, 'low') ? commentOutputs(analysis, step) : []),
  'check-run': async (analysis, step, whole) => checkRunOutputs(analysis, step, whole),
  label: async (analysis, step) => [
    ...labelOutputs(analysis, step),
    ...(isWorthSaying(analysis, 'high') ? commentOutputs(analysis, step) : []),
  ],
};

/** What each general writes to an open pull request itself; one node writes the rest for all of them. */
export const OWN_AT_PULLS: Readonly<Record<OutputKind, (whole: Whole, step: StepContext) => readonly Output[]>> = {
  comment: () => [],
  report: () => [],
  'release-note': () => [],
  review: () => [],
  'check-run': (whole, step) => {
    const intent = checkIntent(whole, step);
    return intent === undefined ? [] : [{ name: RESULT, intent }];
  },
  label: labelOutputs,
};

function commentOutputs(analysis: Analysis, step: StepContext): Output[] {
  const intent = commentIntent(analysis, step);
  return intent === undefined ? [] : [{ name: RESULT, intent }];
}

function commentIntent(analysis: Analysis, step: StepContext): Intent | undefined {
  const target = targetOf(step);
  return target && { kind: 'comment', target, body: commentOf(analysis, signatureOf(step)) };
}

/** Nobody reads comments on a push, so figures go beside its commit instead. */
function reportOutputs(analysis: Analysis, step: StepContext, whole: Analysis): Output[] {
  if (step.site.number !== undefined) return isWorthSaying(analysis, 'info') ? commentOutputs(analysis, step) : [];
  const intent = isWorthSaying(whole, 'info') ? checkIntent(whole, step, { isReport: true }) : undefined;
  return intent === undefined ? [] : [{ name: RESULT, intent }];
}

function checkRunOutputs(analysis: Analysis, step: StepContext, whole: Analysis): Output[] {
  const instead = isWorthSaying(analysis, 'low') ? commentIntent(analysis, step) : undefined;
  const intent = checkIntent(whole, step) ?? instead;
  return intent === undefined ? [] : [{ name: RESULT, intent, instead }];
}

/** Keeps a label of the manifest that somebody has already set. */
function labelOutputs({ answer }: Analysis, step: StepContext): Output[] {
  const { manifest, task } = step;
  const target = targetOf(step);
  const { pullRequest, issue } = task.event.data;
  const set = pullRequest?.labels ?? issue?.labels ?? [];
  if (target === undefined || set.some((label) => manifest.labels.includes(label))) return [];
  const add = [...new Set(answer.labels ?? [])].filter((label) => manifest.labels.includes(label));
  const body: LabelBody = { add };
  return add.length === 0 ? [] : [{ name: 'labels', intent: { kind: 'label', target, body } }];
}

function targetOf({ site: { repository, number, since } }: StepContext) {
  return number === undefined || repository === '' ? undefined : { repository, number, since };
}
