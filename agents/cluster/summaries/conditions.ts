import type { JsonObject } from '#lib/json.ts';

/** Conditions that Kubernetes, kstatus, OpenShift and the Gateway API agree to be a failure unless they are true. */
const BAD_UNLESS_TRUE =
  /^(?:Ready|Available|Healthy|Accepted|Admitted|Programmed|ResolvedRefs|Established|Synced|Reconciled|Succeeded|Valid)$/;
const BAD_IF_TRUE = /^(?:Stalled|Degraded|Failed|Failure|Error|Conflicted|Invalid)$/;

/** The name of these conditions suggests a meaning, but they may concern an optional part of the object. */
const SUSPECT_UNLESS_TRUE = /(?:Ready|Available|Healthy|Succeeded|Success|Valid|Synced)$/;
const FAILURE_WORD =
  /\b(?:fail(?:s|ed|ing|ures?)?|err(?:ors?|ored)?|degraded|invalid|unhealthy|unavailable|unreachable|missing|denied|rejected|expired|exceeded|timed out|crash\w*|broken|not found|not ready|out of sync)\b/;
const NEGATION = /\b(?:no|not|non|without|nothing) (?!found|ready)|\bfree$/;

/** `UpgradeFailed` and `UPGRADE_FAILED` become `upgrade failed`. */
export function splitWords(name: unknown): string {
  if (typeof name !== 'string') return '';
  return name
    .slice(0, 100)
    .replace(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|[_-]/g, ' ')
    .toLowerCase();
}

/** Whether a state, a reason or the type of a condition names a failure. `NoErrors` does not. */
export function isFailureWord(name: unknown): boolean {
  const words = splitWords(name);
  return FAILURE_WORD.test(words) && !NEGATION.test(words);
}

/** A condition that is neither `failing` nor `good` by an agreed meaning may be `suspect` by its words. */
export function judgeCondition(condition: JsonObject): 'failing' | 'suspect' | 'good' | undefined {
  // Some controllers omit the status, and list a condition only while it holds.
  const [type, isTrue] = [String(condition.type), /^true$/i.test(String(condition.status ?? true))];
  if (BAD_UNLESS_TRUE.test(type)) return isTrue ? 'good' : 'failing';
  if (BAD_IF_TRUE.test(type)) return isTrue ? 'failing' : 'good';
  if (isFailureWord(type)) return isTrue ? 'suspect' : undefined;
  return !isTrue && (SUSPECT_UNLESS_TRUE.test(type) || isFailureWord(condition.reason)) ? 'suspect' : undefined;
}
