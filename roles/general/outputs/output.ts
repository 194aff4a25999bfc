import type { Severity } from '../../../protocols/event.ts';
import { SEVERITIES } from '../../../protocols/event-words.ts';
import type { Effect } from '../../ports/effects.ts';
import type { StepContext } from '../context/step-context.ts';
import type { Signature } from '../markdown/result-comment.ts';
import type { Intent } from '../tools/tool.ts';
import type { Analysis } from '../workflow/analysis.ts';

/** Something that people see of an answer. `name` identifies it among the effects of its task. */
export interface Output {
  readonly name: string;
  readonly intent: Intent;
  /** Shared by several events; the last one determines the content. */
  readonly isStanding?: boolean;
  /** Shown if the node cannot perform this kind of effect. */
  readonly instead?: Intent | undefined;
}

/** An output as it is recorded: JSON, so that a repeat does exactly the same. */
export type Planned = Pick<Effect, 'name' | 'kind' | 'target' | 'body' | 'hops' | 'isStanding'> & {
  /** Another node writes it together with other findings; here it is only approved. */
  readonly isTold?: true;
};

export function isWorthSaying({ answer }: Pick<Analysis, 'answer'>, least: Severity): boolean {
  return answer.findings.some(({ severity }) => SEVERITIES.indexOf(severity) >= SEVERITIES.indexOf(least));
}

/** Returns whether a finding should block a merge: only if a model is sure of it. */
export function isGrave(analysis: Analysis): boolean {
  return analysis.engine === 'model' && analysis.answer.confidence >= 0.5 && isWorthSaying(analysis, 'high');
}

export function signatureOf({ manifest, site }: StepContext): Signature {
  return { ...site.by, title: manifest.title, redact: site.redact };
}
