import type { TaskContext } from '../../../roles/general/workflow/workflow.ts';
import type { Forge, ForgeCheck } from '../../../roles/ports/forge/forge.ts';
import { cleanPlain } from '../../../roles/text/markdown/untrusted.ts';
import { isPathSelected } from '../../../roles/text/patterns/selection.ts';
import { stripTerminalCodes } from '../../../roles/text/terminal-codes.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { locateEvent } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { isFixableFailure } from '../routing/repair.ts';
import { isMeshCheck } from './check-report.ts';

type AtCommit = { readonly repository: string; readonly head: { readonly sha: string } };
type CheckParts = Pick<AgentParts, 'redact'> & { readonly forge: Forge };

export const FIX_CHECKS_PROMPT =
  'Checks failed on the latest commit. Fix what this pull request broke, without weakening a test or a check. If the cause lies elsewhere, such as in a flaky test or an outage, change nothing and say so.';

/** The jobs of a matrix usually fail for one reason. */
export const MAX_CHECKS = 5;
const MAX_NAMES = 50;
export const MAX_ANNOTATIONS = 20;
export const MAX_CHARS = { name: 200, summary: 2_000, annotation: 500, logs: 20_000 };

/** Returns the failed third-party checks that a code change could fix. */
export async function listFailedChecks(
  { repository, head }: AtCommit,
  forge: Forge,
  signal: AbortSignal,
): Promise<readonly ForgeCheck[]> {
  const checks = await unlessRefused(forge.checks({ repository, sha: head.sha }, signal), signal);
  return checks?.items.filter((check) => !isMeshCheck(check) && isFixableFailure(check)) ?? [];
}

/** Describes failed checks for a model: summary, annotations and the end of the log, without excluded files. */
export async function describeFailedChecks(...args: Parameters<typeof readFailedChecks>): Promise<string> {
  return (await readFailedChecks(...args)).text;
}

/** Returns that description, and the checks whose log the forge did not provide. */
export async function readFailedChecks(
  failed: readonly ForgeCheck[],
  { repository, head }: AtCommit,
  { event, signal }: Pick<TaskContext, 'event' | 'signal'>,
  { forge, redact }: CheckParts,
): Promise<{ readonly text: string; readonly withoutLog: readonly ForgeCheck[] }> {
  if (failed.length === 0) return { text: '', withoutLog: [] };
  const { branch } = locateEvent(event);
  const read = await loadSettingsWithProblems({ repository, branch, forge, signal });
  const exclusions = read.settings.reviews.paths.filter((pattern) => pattern.startsWith('!'));
  // Masks before truncating, because a partial secret is not recognised.
  const clean = (text: string) =>
    withoutExcluded(redact(cleanPlain(stripTerminalCodes(text)).value), exclusions).trim();
  const nameOf = ({ name }: ForgeCheck) => keepStart(clean(name), MAX_CHARS.name);
  const shown = read.lacksExclusions === true ? [] : failed.slice(0, MAX_CHECKS);
  const blocks: string[] = [];
  const withoutLog: ForgeCheck[] = [];
  for (const check of shown) {
    const query = { repository, sha: head.sha, name: check.name };
    const {
      text = '',
      annotations = [],
      log,
    } = (await unlessRefused(forge.checkOutput?.(query, signal), signal)) ?? {};
    if (log === undefined) withoutLog.push(check);
    const lines = [
      `=== ${nameOf(check)}: ${check.conclusion}`,
      keepStart(clean(`${check.summary ?? ''}\n${text}`), MAX_CHARS.summary),
      ...annotations
        .filter(({ path }) => isPathSelected(exclusions, path))
        .slice(0, MAX_ANNOTATIONS)
        .map(({ path, line, message }) => keepStart(clean(`${path}:${line}: ${message}`), MAX_CHARS.annotation)),
      annotations.length > MAX_ANNOTATIONS ? '[further annotations omitted]' : '',
      log === undefined ? '[log not available]' : `Log:\n${keepEnd(clean(log), MAX_CHARS.logs / shown.length)}`,
    ];
    blocks.push(lines.filter((line) => line !== '').join('\n'));
  }
  const others = failed.slice(shown.length, MAX_NAMES).map(nameOf);
  const rest = others.length === 0 ? [] : [`=== Failed, without details: ${others.join(', ')}`];
  return { text: [...blocks, ...rest].join('\n\n'), withoutLog };
}

/** Tools quote the line that they complain about, after its path, which may be absolute. */
function withoutExcluded(text: string, exclusions: readonly string[]): string {
  if (exclusions.length === 0) return text;
  const isExcluded = (word: string) => {
    const names = word.split('/').filter((name) => name !== '' && name !== '.');
    return names.some((_, i) => !isPathSelected(exclusions, names.slice(i).join('/')));
  };
  const namesExcluded = (line: string) =>
    (line.match(/[\w@./-]{1,300}/g) ?? []).some((word) => /[./]/.test(word) && isExcluded(word));
  return text
    .split('\n')
    .map((line) => (namesExcluded(line) ? '[a line about an excluded file]' : line))
    .join('\n');
}

function keepStart(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : `${text.slice(0, maxChars).toWellFormed()} [truncated]`;
}

function keepEnd(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : `[earlier lines omitted]\n${text.slice(-maxChars).toWellFormed()}`;
}
