import type { CheckBody } from '#protocols/effects/effect-bodies.ts';
import { type EffectKey, sharedKey } from '#protocols/effects/effects.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { resolveSubjectName } from '#roles/replica/tables/repository-names.ts';
import { takeFirstSentence } from '#roles/text/markdown/first-sentence.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderInline } from '../../context/markdown/outgoing.ts';
import { formatAnswerBody, formatFooter, formatHeading, joinBlocks } from '../../context/markdown/result-comment.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import type { Intent } from '../../context/tools/tool.ts';
import { createSignature, type Output } from './output.ts';
import { RESULT_EFFECT } from './repeated-findings.ts';

const ONCE_NOTE = 'Each run is explained once. If a re-run has failed too, it may have another cause.';

/**
 * Publishes the explanation of a failed CI run, with or without findings. Each one covers all failures of its commit,
 * so it replaces the one before.
 */
export function buildExplanationOutputs(analysis: Analysis, step: StepContext): Output[] {
  const { repository, number, sha, redact, by } = step.toolContext;
  if (!getAnswerer(analysis).judges || sha === undefined) return [];
  const text = formatExplanation(analysis, redact);
  const comment = joinBlocks([formatHeading(createSignature(step)), formatFailedCommit(sha), text]);
  // Its own name keeps it from passing a required check of the same general.
  const check: CheckBody = {
    name: `${by.general} (explanation)`,
    conclusion: 'neutral',
    title: renderInline(takeFirstSentence(analysis.answer.summary), redact),
    summary: text,
  };
  const intent: Intent =
    number === undefined
      ? { kind: 'check-run', target: { repository, sha }, body: check }
      : { kind: 'comment', target: { repository, number }, body: comment };
  return [{ name: RESULT_EFFECT, intent, isStanding: true, key: getExplanationKey(step) }];
}

/** A general has one explanation for each pull request, and for each other commit. */
export function getExplanationKey({
  task,
  parts,
  toolContext: { repository, number, sha, by },
}: StepContext): EffectKey {
  return number === undefined
    ? sharedKey(repository, `${by.general} explains ${sha}`)
    : sharedKey(`${resolveSubjectName(task.event, parts.tables)}#${number}`, `${by.general} explains CI`);
}

export function formatFailedCommit(sha: string): string {
  return `CI failed on ${sha.slice(0, 7)}.`;
}

export function formatExplanation(analysis: Analysis, redact: Redact): string {
  const caveats = [...(analysis.caveats ?? []), ONCE_NOTE].map((text) => `<sub>${renderInline(text, redact)}</sub>`);
  return joinBlocks([formatAnswerBody(analysis.answer, redact), ...caveats, formatFooter(analysis, { redact })]);
}
