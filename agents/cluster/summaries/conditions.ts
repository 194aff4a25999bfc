import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';

const MAX_NAME_CHARS = 100;

/** The meaning of these conditions is agreed, by Kubernetes, kstatus, the Gateway API or common use. */
const BAD_UNLESS_TRUE = [
  /^(?:Ready|Available|Healthy|Established|Synced|Reconciled|Succeeded|Valid)$/,
  /^(?:Accepted|Programmed|ResolvedRefs|AbleToScale|ScalingActive)$/,
  /^(?:Kernel|Storage|Networking|ContainerRuntime|AcceleratedHardware)Ready$/,
];
const BAD_IF_TRUE = [
  /^(?:Stalled|Conflicted|Denied|NotReady|InvalidSpec|FailureTarget)$|(?:Degraded|Failed|Failure|Error|Invalid)$/,
  /^(?:(?:Memory|Disk|PID)Pressure|NetworkUnavailable|KernelDeadlock|ReadonlyFilesystem|Frequent\w+)$/,
  /^(?:Kubelet|ContainerRuntime|FilesystemCorruption)(?:Problem|Unhealthy)$/,
];
/** These conditions may concern an optional part of the object, so they prove nothing. */
const SUSPECT_UNLESS_TRUE = /(?:Ready|Healthy|Succeeded|Admitted)$/;

/** Returns a test for whole words in a name like `UpgradeFailed` or `HEALTH_ERR`. `NoErrors` does not have `errors`. */
export function matchWords(...patterns: readonly string[]): (name: unknown) => boolean {
  const pattern = new RegExp(`(?<!\\b(?:no|not|non|without) (?:\\w+ )?)\\b(?:${patterns.join('|')})\\b`);
  return (name) => pattern.test(splitWords(name));
}

function splitWords(name: unknown): string {
  if (typeof name !== 'string') return '';
  return name
    .slice(0, MAX_NAME_CHARS)
    .replace(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|[_-]/g, ' ')
    .toLowerCase();
}

/** Whether a state, a reason or the type of a condition names a failure. */
export const isFailureWord = matchWords(
  'fail(?:s|ed|ing|ures?)?|err(?:ors?|ored)?|warn(?:ing)?|degraded|broken|crash\\w*|aborted|stalled|lost|missing',
  'denied|rejected|forbidden|expired|exceeded|timed out|invalid|mismatch|out of sync|unable|cannot',
  'un(?:healthy|available|reachable|recoverable|schedulable|authorized|supported)',
  'not (?:found|ready|healthy|allowed)',
);

/** Some controllers omit the status, and list a condition only while it holds. */
export function isTrue(condition: JsonObject): boolean {
  return /^(?:true)?$/i.test(readText(condition, 'status'));
}

/**
 * A condition is `failing` or `good` only by an agreed meaning. Any other is at most `suspect`, by its words: operators
 * add conditions of their own, and either status can be the healthy one.
 */
export function judgeCondition(condition: JsonObject): 'failing' | 'suspect' | 'good' | undefined {
  const [type, holds] = [readText(condition, 'type'), isTrue(condition)];
  // A run has this status until it ends, however long it takes.
  if (type === 'Succeeded' && condition.status === 'Unknown') return 'suspect';
  if (BAD_UNLESS_TRUE.some((each) => each.test(type))) return holds ? 'good' : 'failing';
  if (BAD_IF_TRUE.some((each) => each.test(type))) return holds ? 'failing' : 'good';
  if (isFailureWord(type)) return holds ? 'suspect' : undefined;
  const hasFailed = !holds && isFailureWord(condition.reason || condition.message);
  // Some controllers set this condition to false when they have finished, so only its reason shows a failure.
  if (type === 'Progressing' && hasFailed) return 'failing';
  return hasFailed || (!holds && SUSPECT_UNLESS_TRUE.test(type)) ? 'suspect' : undefined;
}

/** Controllers write the year 1 or 1970 for a time that they have not set. */
export function readTime(object: JsonObject, path: string): number | undefined {
  const time = Date.parse(readText(object, path));
  return time > 0 ? time : undefined;
}
