import { truncate } from '#lib/truncate.ts';
import { isMeshStatusUrl, parseEffectKey } from '#protocols/effects/marker.ts';
import { compareText } from '#protocols/ids.ts';
import type { Finding } from '#protocols/work/result.ts';
import type { ForgeCheck } from '#roles/ports/forge/forge.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode } from '../../context/markdown/outgoing.ts';
import { toSafeUrl } from '../../context/markdown/web-address.ts';

/** none: the commit has no checks · running: one is unfinished, and none has failed. */
export type CheckVerdict = 'none' | 'running' | 'passed' | 'failed';

/** Conclusions that GitHub accepts. https://docs.github.com/rest/checks/runs */
const PASSING_CONCLUSIONS: readonly (string | undefined)[] = ['success', 'neutral', 'skipped'];
/** Their result is unknown: usually a newer commit replaced them. */
const STOPPED_CONCLUSIONS: readonly (string | undefined)[] = ['cancelled', 'stale'];
const CONCLUSION_LABELS: Readonly<Record<string, string>> = {
  failure: 'failed',
  timed_out: 'timed out',
  startup_failure: 'did not start',
  action_required: 'needs an action',
  cancelled: 'was cancelled',
  stale: 'never ended',
};
/** Summaries come from third parties and may be long. */
const MAX_SUMMARY_CHARS = 300;
const MAX_NAME_CHARS = 200;
/** All names must fit into a record. */
const MAX_REPORTED_CHECKS = 50;

/** Returns the combined result of a commit's checks. */
export function combineChecks(checks: readonly ForgeCheck[]): CheckVerdict {
  if (checks.length === 0) return 'none';
  if (checks.some(hasFailed)) return 'failed';
  return checks.some(({ status }) => status !== 'completed') ? 'running' : 'passed';
}

/** Returns a finding for each check that did not pass. Stopped checks come last. */
export function toCheckFindings(checks: readonly ForgeCheck[], redact: Redact): Finding[] {
  return checks
    .filter(hasFailed)
    .sort((a, b) => Number(isStopped(a)) - Number(isStopped(b)) || compareText(a.name, b.name))
    .slice(0, MAX_REPORTED_CHECKS)
    .map((check) => {
      const { name, conclusion = 'failure', summary = '', url } = check;
      const where = redact(name).slice(0, MAX_NAME_CHARS);
      // GitHub would render a URL fragment as an issue reference.
      const page = toSafeUrl(url)?.replace(/#.*$/, '') ?? '';
      return {
        severity: isStopped(check) ? 'low' : 'medium',
        title: `${renderCode(where, redact)} ${CONCLUSION_LABELS[conclusion] ?? `ended with ${conclusion}`}`,
        detail: [truncate(redact(summary).trim(), MAX_SUMMARY_CHARS), page].filter((part) => part !== '').join(' '),
        where,
      };
    });
}

/**
 * Recognises the checks of generals: a check run with our marker, or the status that replaces one. Generals report
 * their findings themselves.
 */
export function isMeshCheck({ summary = '', url = '' }: ForgeCheck): boolean {
  return parseEffectKey(summary) !== undefined || isMeshStatusUrl(url);
}

function hasFailed({ status, conclusion }: ForgeCheck): boolean {
  return status === 'completed' && !PASSING_CONCLUSIONS.includes(conclusion);
}

function isStopped({ conclusion }: ForgeCheck): boolean {
  return STOPPED_CONCLUSIONS.includes(conclusion);
}
