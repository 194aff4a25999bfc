import type { LabelBody } from '#protocols/effects/effect-bodies.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { OutputKind } from '#protocols/manifest.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { formatComment } from '../../context/markdown/result-comment.ts';
import { isLabelling } from '../../context/prompts/reply.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { toEffectTarget } from '../../context/task/tool-context.ts';
import type { Intent } from '../../context/tools/tool.ts';
import { buildCheckIntent, type CumulativeAnalysis } from './check.ts';
import { createSignature, hasFindingAtLeast, type Output } from './output.ts';
import { buildReleaseOutputs } from './release/outputs.ts';
import { RESULT_EFFECT } from './repeated-findings.ts';

/**
 * @param analysis without findings that were published before
 * @param fullAnalysis including them, for outputs about one commit that do not continue the last one
 */
type OutputBuilder = (analysis: Analysis, step: StepContext, fullAnalysis: Analysis) => Promise<readonly Output[]>;

/** How each kind of output is published. A general without findings publishes nothing. */
export const OUTPUT_BUILDERS: Readonly<Record<OutputKind, OutputBuilder>> = {
  comment: async (analysis, step) => (hasFindingAtLeast(analysis, 'low') ? buildCommentOutputs(analysis, step) : []),
  // Metrics are worth reporting on their own.
  report: async (analysis, step, fullAnalysis) => buildReportOutputs(analysis, step, fullAnalysis),
  'release-note': buildReleaseOutputs,
  // Only open pull requests can have a review.
  review: async (analysis, step) => (hasFindingAtLeast(analysis, 'low') ? buildCommentOutputs(analysis, step) : []),
  'check-run': async (analysis, step, fullAnalysis) => buildCheckRunOutputs(analysis, step, fullAnalysis),
  label: async (analysis, step) => [
    ...buildLabelOutputs(analysis, step),
    ...(hasFindingAtLeast(analysis, 'high') ? buildCommentOutputs(analysis, step) : []),
  ],
  // Aggregators post the result (`operator/notices`).
  chat: async () => [],
  // `agents/automate/proposals` writes these.
  issue: async () => [],
  'pull-request': async () => [],
};

/** What each general posts on an open pull request itself. One node publishes the rest for all generals. */
export const PULL_OUTPUT_BUILDERS: Readonly<
  Record<OutputKind, (fullAnalysis: CumulativeAnalysis, step: StepContext) => readonly Output[]>
> = {
  comment: buildReplyLabels,
  report: () => [],
  'release-note': () => [],
  review: () => [],
  'check-run': (fullAnalysis, step) => {
    // With one reviewer first, the check `mindmesh` speaks for all built-in reviewers.
    if (step.task.team !== undefined && hasTrait(step.manifest.name, 'specialist')) return [];
    const intent = buildCheckIntent(fullAnalysis, step);
    return intent === undefined ? [] : [{ name: RESULT_EFFECT, intent }];
  },
  label: buildLabelOutputs,
  chat: () => [],
  issue: () => [],
  'pull-request': () => [],
};

function buildCommentOutputs(analysis: Analysis, step: StepContext): Output[] {
  const intent = buildCommentIntent(analysis, step);
  return intent === undefined ? [] : [{ name: RESULT_EFFECT, intent }];
}

function buildCommentIntent(analysis: Analysis, step: StepContext): Intent | undefined {
  const target = toEffectTarget(step.toolContext);
  return target && { kind: 'comment', target, body: formatComment(analysis, createSignature(step)) };
}

/** Nobody reads comments on a push, so metrics go into a check on its commit instead. */
function buildReportOutputs(analysis: Analysis, step: StepContext, fullAnalysis: Analysis): Output[] {
  if (step.toolContext.number !== undefined)
    return hasFindingAtLeast(analysis, 'info') ? buildCommentOutputs(analysis, step) : [];
  const intent = hasFindingAtLeast(fullAnalysis, 'info')
    ? buildCheckIntent(fullAnalysis, step, { isReport: true })
    : undefined;
  return intent === undefined ? [] : [{ name: RESULT_EFFECT, intent }];
}

function buildCheckRunOutputs(analysis: Analysis, step: StepContext, fullAnalysis: Analysis): Output[] {
  const fallback = hasFindingAtLeast(analysis, 'low') ? buildCommentIntent(analysis, step) : undefined;
  const intent = buildCheckIntent(fullAnalysis, step) ?? fallback;
  return intent === undefined ? [] : [{ name: RESULT_EFFECT, intent, fallback }];
}

export function buildReplyLabels(analysis: Analysis, step: StepContext): Output[] {
  return getAnswerer(analysis).judges && isLabelling(step.manifest, step.parts)
    ? buildLabelOutputs(analysis, step)
    : [];
}

/** Adds nothing if one of the manifest's labels is already set. */
function buildLabelOutputs({ answer }: Analysis, step: StepContext): Output[] {
  const { manifest, task } = step;
  const target = toEffectTarget(step.toolContext);
  const { pullRequest, issue } = task.event.data;
  const currentLabels = pullRequest?.labels ?? issue?.labels ?? [];
  if (target === undefined || currentLabels.some((label) => manifest.labels.includes(label))) return [];
  const add = [...new Set(answer.labels ?? [])].filter((label) => manifest.labels.includes(label));
  const body: LabelBody = { add };
  return add.length === 0 ? [] : [{ name: 'labels', intent: { kind: 'label', target, body } }];
}
