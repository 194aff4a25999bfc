import type { CheckBody } from '../../../protocols/effects/effect-bodies.ts';
import { sharedKey } from '../../../protocols/effects/effects.ts';
import type { Analysis } from '../../../roles/general/workflow/analysis.ts';
import { takeFirstSentence } from '../../../roles/text/markdown/first-sentence.ts';
import { renderInline } from '../../context/markdown/outgoing.ts';
import { formatAnswerBody, formatFooter, formatHeading, joinBlocks } from '../../context/markdown/result-comment.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import type { Intent } from '../tools/tool.ts';
import { createSignature, type Output } from './output.ts';
import { RESULT_EFFECT } from './repeated-findings.ts';

const MISSING_LOG = '<sub>The job’s log could not be read. mindmesh needs read permission for Actions.</sub>';

/**
 * Publishes the explanation of a failed CI run, with or without findings. Each one covers all failures of its commit,
 * so it replaces the one before.
 */
export function buildExplanationOutputs(analysis: Analysis, step: StepContext): Output[] {
  const { repository, number, sha, since, redact, by } = step.toolContext;
  if (analysis.engine !== 'model' || sha === undefined) return [];
  const hint = step.task.failedRun?.isLogMissing ? MISSING_LOG : '';
  const signature = createSignature(step);
  const text = joinBlocks([formatAnswerBody(analysis.answer, redact), hint, formatFooter(analysis, signature)]);
  const comment = joinBlocks([formatHeading(signature), `CI failed on ${sha.slice(0, 7)}.`, text]);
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
      : { kind: 'comment', target: { repository, number, since }, body: comment };
  return [
    { name: RESULT_EFFECT, intent, isStanding: true, key: sharedKey(repository, `${by.general} explains ${sha}`) },
  ];
}
