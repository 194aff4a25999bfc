import { hasCode, type MeshError } from '#protocols/errors.ts';
import { findReachedLimit, type IncompleteCause } from '#protocols/work/incomplete.ts';
import { type Analysis, NO_USAGE } from '#roles/general/workflow/analysis.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { isUnavailable, isUnusableAnswer, shutdownError } from '#roles/policy/failure.ts';
import { isContextOverflow, isModelFailure } from '#roles/ports/models/model.ts';
import { isPolicyRefusal } from '#roles/ports/models/model-provider.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { answerByRules } from './answer.ts';
import { profileOf } from './profiles/profiles.ts';

export const NO_MODEL = 'no model is configured';

/**
 * Analyses an event by fixed rules, weighted and worded for the general's specialisation (W9). The result says that no
 * model was used, or that its answer was unusable, and why.
 * @param failure absent if no model is configured
 */
export function analyseOffline(
  { general, event }: Pick<TaskContext, 'general' | 'event'>,
  failure?: FallbackReason,
): Analysis {
  return {
    answer: answerByRules(profileOf(general.name), event, formatFallbackCause(failure)),
    ...describeFallback(failure),
  };
}

/** Returns the fields that mark an analysis as made by rules. */
export function describeFallback(failure: FallbackReason | undefined): Omit<Analysis, 'answer'> {
  const why = failure ? { degraded: failure.reason } : ({ degraded: NO_MODEL, degradedCause: 'no-model' } as const);
  return { engine: 'offline-rules', ...why, usage: NO_USAGE };
}

export function formatFallbackCause(failure: FallbackReason | undefined): string {
  if (findReachedLimit(failure?.reason) === 'budget.seconds') return 'The model did not answer in time';
  return failure?.cause === 'answer' ? 'The model’s answer could not be used' : 'No model was used';
}

/** Why rules answer in place of a configured model. */
export interface FallbackReason {
  /** For operators. */
  readonly reason: string;
  readonly cause: IncompleteCause;
}

/**
 * Returns why rules should answer after this model error. If the model is only unavailable, the task waits for it,
 * except for a direct request, which gets the rules' answer immediately.
 * @throws the error itself if rules cannot help
 */
export function toFallbackReason(error: unknown, context: TaskContext, { log }: Pick<Runtime, 'log'>): FallbackReason {
  const { general, event, signal, assignment } = context;
  if (signal.aborted) throw shutdownError({ cause: error });
  if (!isModelFailure(error) || (assignment !== undefined && isUnavailable(error))) throw error;
  const { code, message } = error;
  log.warn({ general: general.name, eventId: event.id, code, problem: message }, 'the model gave no answer');
  return describeModelFailure(error);
}

export function describeModelFailure(error: MeshError): FallbackReason {
  // `mindmesh status` shows the fix for other failures, but a refusal concerns one task alone.
  const reason = isPolicyRefusal(error) ? `${error.message}. ${error.fix}` : error.message;
  return { reason, cause: classifyModelFailure(error) };
}

function classifyModelFailure(error: MeshError): IncompleteCause {
  if (isUnusableAnswer(error)) return 'answer';
  // The budget is the quota of the org that asked.
  if (String(error.facts.key).startsWith('orgs.')) return hasCode(error, 'budget-too-small') ? 'quota-size' : 'quota';
  if (hasCode(error, 'allowance-spent')) return 'allowance';
  if (hasCode(error, 'budget-exceeded')) return 'budget';
  if (hasCode(error, 'budget-too-small')) return 'budget-size';
  return hasCode(error, 'session-over-budget') || isContextOverflow(error) ? 'size' : 'model';
}
