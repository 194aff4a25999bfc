import type { Severity } from '#protocols/events/event.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { isTestSuggestion } from '#protocols/work/result.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { Effect } from '#roles/ports/effects.ts';
import type { Signature } from '../../context/markdown/result-comment.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import type { Intent } from '../../context/tools/tool.ts';

/** A visible result of an answer. `name` identifies it among the effects of its task. */
export interface Output {
  readonly name: string;
  readonly intent: Intent;
  /** Shared by several events; the last one determines the content. */
  readonly isStanding?: boolean;
  readonly key?: Effect['key'];
  /** Used if the node cannot perform this kind of effect. */
  readonly fallback?: Intent;
}

/** An output as it is recorded: JSON, so that a repeat does exactly the same. */
export type PlannedEffect = Pick<Effect, 'name' | 'kind' | 'target' | 'body' | 'hops' | 'isStanding' | 'key'> & {
  /** Another node publishes it together with other findings; this task only gets it approved. */
  readonly isTold?: true;
};

export function hasFindingAtLeast({ answer }: Pick<Analysis, 'answer'>, minSeverity: Severity): boolean {
  return answer.findings.some(({ severity }) => SEVERITIES.indexOf(severity) >= SEVERITIES.indexOf(minSeverity));
}

export function hasDefectAtLeast({ answer }: Pick<Analysis, 'answer'>, minSeverity: Severity): boolean {
  const findings = answer.findings.filter((finding) => !isTestSuggestion(finding));
  return hasFindingAtLeast({ answer: { ...answer, findings } }, minSeverity);
}

/** Whether a finding should block a merge: only if a model is confident of it. */
export function hasBlockingFinding(analysis: Pick<Analysis, 'answer' | 'engine'>): boolean {
  return getAnswerer(analysis).decidesCheck && analysis.answer.confidence >= 0.5 && hasDefectAtLeast(analysis, 'high');
}

export function createSignature({ manifest, toolContext }: StepContext): Signature {
  return { ...toolContext.by, title: manifest.title, redact: toolContext.redact };
}
