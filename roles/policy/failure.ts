import { type ErrorCode, forgeErrorOf, hasCategory, hasCode, MeshError } from '#protocols/errors.ts';
import type { Source } from '#protocols/names.ts';
import type { Failure } from '#protocols/records/record.ts';
import { DAY_MS } from '#protocols/time.ts';
import { FORGES } from './forges/forges.ts';

/**
 * Failures have three kinds (W4). Unavailable: a service is unreachable or rate-limits; the task waits for the service,
 * which does not count as an attempt. Failed: counts as an attempt; another may succeed. Final: no retry can help until
 * a person changes something.
 */
type Service = Source | 'git' | 'model' | 'endpoint' | 'cluster' | 'discord' | 'slack' | 'org' | 'disk' | 'definitions';

const SERVICE_NAMES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(FORGES.map(({ source, name }) => [source, name])),
  git: 'the git server',
  model: 'the model',
  endpoint: 'the agent’s service',
  cluster: 'Kubernetes',
  discord: 'Discord',
  slack: 'Slack',
  org: 'the other organisation',
  disk: 'the disk',
  definitions: 'the organisation’s list of excluded paths',
  quota: 'the quota of the other organisation',
};

/** Display name of a service. A newer version may know more services. */
export function serviceName(service: string, endpoint?: string): string {
  if (service === 'endpoint' && endpoint !== undefined) return `the service ${endpoint}`;
  return (Object.hasOwn(SERVICE_NAMES, service) ? SERVICE_NAMES[service] : undefined) ?? service;
}

export interface ServiceOutage {
  readonly service: Service;
  /** Wall-clock milliseconds at which the service said it accepts requests again. */
  readonly until?: number;
}

const SERVICE_BY_ERROR: Partial<Record<ErrorCode, Service>> = {
  'model-unavailable': 'model',
  'endpoint-unavailable': 'endpoint',
  'cluster-unavailable': 'cluster',
  'discord-unavailable': 'discord',
  'slack-unavailable': 'slack',
  'disk-stalled': 'disk',
  'definitions-unapplied': 'definitions',
  'org-busy': 'org',
  'org-unreachable': 'org',
};

/** Messages of git and ssh for a server that was unreachable or overloaded. */
const GIT_UNREACHABLE =
  /could not resolve host|failed to connect|couldn't connect|connection (refused|reset|timed out|closed)|network is unreachable|no route to host|(operation|resolving) timed out|connection timeout|timeout was reached|empty reply from server|early eof|the remote end hung up|returned error: (408|429|5\d\d)/i;

/** The model is available, but this request timed out. It counts as an attempt, and pauses no other task. */
export function tooSlowError(model: string, problem: string, fix: string): MeshError {
  const facts = { model, problem, reason: 'slow' };
  return new MeshError('model-unavailable', facts, { fix });
}

/** The git server did not complete a fetch or a push in time. That is an outage. */
export function gitTimeoutError(what: string, timeMs: number): MeshError {
  const facts = { what, problem: `the git server did not finish within ${timeMs / 1_000} s`, reason: 'timeout' };
  const fix = 'The command is retried. If this persists, check the load of the git server and the connection to it.';
  return new MeshError('git-failed', facts, { fix });
}

/** Ends a running task because this node stops. */
export function shutdownError(options: { readonly cause?: unknown } = {}): MeshError {
  const fix = 'No action is needed: the task continues on another node, or after this node has restarted.';
  return new MeshError('overloaded', { reason: 'the node is shutting down' }, { ...options, fix });
}

export function isTooSlow(error: unknown): boolean {
  return hasCode(error, 'model-unavailable') && error.facts.reason === 'slow';
}

/** The model answered, but in the wrong format, truncated, or with a refusal. It pauses no other task. */
export function isUnusableAnswer(error: unknown): boolean {
  return (
    hasCode(error, 'model-nonsense') ||
    hasCode(error, 'model-cut') ||
    (hasCode(error, 'model-refused') && error.facts.reason === 'policy')
  );
}

/** Returns the outage behind an error; undefined for any other failure. */
export function detectOutage(error: unknown): ServiceOutage | undefined {
  if (!(error instanceof MeshError) || isTooSlow(error)) return undefined;
  const { code, retryAt, facts }: MeshError = error;
  const isGit =
    code === 'git-failed' &&
    (retryAt !== undefined || facts.reason === 'timeout' || GIT_UNREACHABLE.test(String(facts.problem)));
  const isForge = hasCategory(error, 'rate-limited') || hasCategory(error, 'unavailable');
  const service = isForge ? forgeErrorOf(error)?.forge : isGit ? 'git' : SERVICE_BY_ERROR[code];
  return service && { service, until: retryAt };
}

/**
 * Whether a service is unavailable for now, or was too slow this time. Rethrow such an error instead of working around
 * it: the task continues once the service is back, or with its next attempt.
 */
export function isUnavailable(error: unknown): boolean {
  return detectOutage(error) !== undefined || isTooSlow(error);
}

/** Values of `reason` with which a model or a service rejects the node, whatever its request. */
const ACCOUNT_REASONS: readonly unknown[] = ['key', 'workspace', 'account'];

/**
 * Returns what keeps every task from an answer: an outage, or a rejected key. The task waits for it to end, and uses no
 * attempt (W4).
 */
export function detectBlockage(error: MeshError): ServiceOutage | undefined {
  const forge = hasCategory(error, 'unauthorized') ? forgeErrorOf(error)?.forge : undefined;
  if (forge !== undefined) return { service: forge };
  if (!ACCOUNT_REASONS.includes(error.facts.reason)) return detectOutage(error);
  if (hasCode(error, 'model-refused')) return { service: 'model' };
  return hasCode(error, 'endpoint-failed') ? { service: 'endpoint' } : detectOutage(error);
}

/** An execution that only found a service unavailable or a budget spent is no attempt (W4). */
export function usesAttempt({ away, notBefore }: Pick<Failure, 'away' | 'notBefore'>): boolean {
  return away === undefined && notBefore === undefined;
}

/**
 * Returns how a task continues after a failed execution (W4). Every error outside `FINAL_CODES` is retried with
 * backoff: another node may succeed, and GitHub is eventually consistent.
 * @param wall milliseconds
 * @param retryAt wall time before which the node that failed does not retry
 */
export function toFailure(error: MeshError, wall: number, retryAt?: number): Failure {
  const { code, message, fix } = error;
  const outage = detectBlockage(error);
  if (outage === undefined) return { code, message, fix, ...decideRetry(error, wall) };
  const notBefore = retryAt ?? outage.until;
  return {
    code,
    message,
    fix,
    away: outage.service,
    ...(notBefore !== undefined && { notBefore: Math.round(notBefore) }),
  };
}

function decideRetry(error: MeshError, wall: number): Pick<Failure, 'final' | 'notBefore'> {
  // Only a limit that depends on the day may name a time, because the clocks of nodes differ. Budgets are for one day
  // or month of UTC.
  if (hasCode(error, 'budget-exceeded') || hasCode(error, 'allowance-spent')) {
    const now = new Date(wall);
    const nextMonth = Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + 1);
    return { notBefore: error.facts.period === 'month' ? nextMonth : (Math.floor(wall / DAY_MS) + 1) * DAY_MS };
  }
  return isFinal(error) ? { final: true } : {};
}

function isFinal(error: MeshError): boolean {
  if (hasCode(error, 'developer-unequipped')) return error.facts.reason === 'no node';
  return FINAL_CODES.some((code) => hasCode(error, code));
}

/**
 * Errors that recur on every node and on every day until a person changes something. A run had its own attempts, and
 * one more for each lost job, so hours of failed work are not repeated automatically.
 */
const FINAL_CODES = [
  'budget-too-small',
  'session-over-budget',
  'workspace-full',
  'record-too-large',
  'run-failed',
  'task-unanswered',
  'endpoint-question',
  'org-unshared',
  'org-refused',
  'org-denied',
  'org-result-invalid',
] as const;
