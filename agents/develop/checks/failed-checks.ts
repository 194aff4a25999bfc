import { plural } from '#lib/plural.ts';
import { findActionsRun } from '#protocols/repositories/actions-run.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import type { ForgeCheck } from '#roles/ports/forge/forge.ts';
import { LOG_GAP } from '#roles/text/ci-log.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { isPathReadable } from '#roles/text/patterns/selection.ts';
import { stripTerminalCodes } from '#roles/text/terminal-codes.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { bypassGate } from '../../context/gate/gate-forge.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { loadKeyMask } from '../../context/task/key-mask.ts';
import { openGate } from '../../context/task/open-gate.ts';
import { locateEvent } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { formatTruncationCaveat, truncateAtLine } from '../../repository/briefing/document.ts';
import { decodeGoEvents } from '../../repository/testing/go-events.ts';
import { isFixableFailure } from '../routing/repair.ts';
import { isMeshCheck } from './check-report.ts';
import { hideExcludedLines } from './excluded-lines.ts';
import { excerptLog, identifyFailures } from './log-excerpt.ts';

type Commit = { readonly sha: string };
type AtCommit = { readonly repository: string; readonly head: Commit; readonly base?: Commit };
type CheckParts = Pick<AgentParts, 'redact' | 'reviewDefaults' | 'git'> & { readonly forge: SealedForge };

export const FIX_CHECKS_PROMPT =
  'Checks failed on the latest commit. Fix what this pull request broke, without weakening a test or a check. If the cause lies elsewhere, such as in a flaky test or an outage, change nothing and say so.';

/** The jobs of a matrix usually fail for one reason. */
export const MAX_CHECKS = 5;
const MAX_NAMES = 50;
const MAX_ANNOTATIONS = 20;
export const MAX_CHARS = { name: 200, summary: 2_000, annotation: 500, total: 24_000 };
/** Share of a check's space that its summary and annotations may take from its log. */
const DETAILS_SHARE = 0.3;
/** For the note that they are truncated. */
const NOTE_CHARS = 30;
const LOG_HEADING = '\nLog:\n';
const NEXT_CHECK = /\n\n(?==== (?:.*: (?:failure|timed_out)\n|Failed, without details: ))/;

interface FailedChecks {
  readonly text: string;
  /** For people: what the text omits. */
  readonly caveats: readonly string[];
  /** Returns the masked log of the failed check with a name; by default, of the first. */
  readonly readLog: (name?: string) => Promise<string | undefined>;
}

/** Returns the failed third-party checks that a code change could fix. */
export async function listFailedChecks(
  { repository, head }: AtCommit,
  forge: SealedForge,
  signal: AbortSignal,
): Promise<readonly ForgeCheck[]> {
  const checks = await unlessRefused(forge.checks({ repository, sha: head.sha }, signal), signal);
  return checks?.items.filter((check) => !isMeshCheck(check) && isFixableFailure(check)) ?? [];
}

/** Describes failed checks for a model: summary, annotations and excerpts of logs, without excluded files. */
export async function describeFailedChecks(...args: Parameters<typeof readFailedChecks>): Promise<string> {
  return (await readFailedChecks(...args)).text;
}

/** Returns that description, and access to the logs. */
export async function readFailedChecks(
  failed: readonly ForgeCheck[],
  { repository, head, base }: AtCommit,
  { event, signal }: Pick<TaskContext, 'event' | 'signal'>,
  { forge, git, redact, reviewDefaults }: CheckParts,
): Promise<FailedChecks> {
  if (failed.length === 0) return { text: '', caveats: [], readLog: async () => undefined };
  const { branch } = locateEvent(event);
  const source = { repository, branch, forge, reviewDefaults, signal };
  const gate = openGate(source, async () => ({ head: head.sha, base: base?.sha }));
  const known = await unlessRefused(gate.reviewedPaths(), signal);
  const patterns = known ?? [];
  const hideKeys = await loadKeyMask({ repository, ref: head.sha }, patterns, { forge, git }, signal);
  // Masks before truncating, because a partial secret is not recognised.
  const clean = (text: string) =>
    hideExcludedLines(redact(hideKeys(cleanPlain(stripTerminalCodes(text)).value)), patterns).trim();
  const jobs = failed.slice(0, MAX_NAMES).map((check, at) => {
    const { name, url } = check;
    const load = async () => {
      const output = await unlessRefused(
        bypassGate(forge).checkOutput?.({ repository, sha: head.sha, name, url }, signal),
        signal,
      );
      return { ...output, log: output?.log && clean(decodeGoEvents(output.log)) };
    };
    let loaded: Awaited<ReturnType<typeof load>> | undefined;
    const suffix = failed.findIndex((each) => each.name === name) < at ? ` #${at + 1}` : '';
    return {
      ...check,
      name: keepStart(clean(name), MAX_CHARS.name) + suffix,
      load: async () => (loaded ??= await load()),
    };
  });
  const readable = known === undefined ? [] : jobs;
  const blocks: string[] = [];
  const caveats = new Set<string>();
  const firstByFailures = new Map<string, string>();
  const formatLog = (name: string, log: string) => {
    const failures = identifyFailures(log);
    const first = firstByFailures.get(failures);
    if (first !== undefined) return `\n[log omitted: it shows the same failure as that of ${first}]`;
    firstByFailures.set(failures, name);
    return LOG_HEADING + log;
  };
  for (const { name, conclusion, summary = '', url, load } of readable.slice(0, MAX_CHECKS)) {
    const { text = '', annotations = [], log } = await load();
    if (log === undefined && findActionsRun(url) !== undefined)
      caveats.add(
        'The job’s log could not be read. mindmesh needs read permission for Actions; on Gitea, its account must be an owner.',
      );
    if (log?.includes(LOG_GAP)) caveats.add('Parts of a log were discarded because of its size.');
    const lines = [
      `=== ${name}: ${conclusion}`,
      keepStart(clean(`${summary}\n${text}`), MAX_CHARS.summary),
      ...annotations
        .filter(({ path }) => isPathReadable(patterns, path))
        .slice(0, MAX_ANNOTATIONS)
        .map(({ path, line, message }) => keepStart(clean(`${path}:${line}: ${message}`), MAX_CHARS.annotation)),
      annotations.length > MAX_ANNOTATIONS ? '[further annotations omitted]' : '',
    ];
    blocks.push(
      lines.filter((line) => line !== '').join('\n') + (log ? formatLog(name, log) : '\n[log not available]'),
    );
  }
  if (blocks.length < failed.length) {
    caveats.add(`The prompt omits the output of ${plural(failed.length - blocks.length, 'failed check')}.`);
    const names = jobs.slice(blocks.length).map(({ name }) => name);
    const more = failed.length > jobs.length ? ` and ${failed.length - jobs.length} more` : '';
    blocks.push(`=== Failed, without details: ${names.join(', ')}${more}`);
  }
  const text = fitBlocks(blocks, MAX_CHARS.total);
  if (text !== blocks.join('\n\n')) caveats.add(formatTruncationCaveat('CHECKS'));
  const readLog = async (wanted?: string) => {
    // Gitea adds the workflow and the trigger to the name of a job.
    const similar = readable.filter(({ name }) => ` ${name} `.includes(` ${wanted} `));
    const job =
      readable.find(({ name }) => !wanted || name === wanted) ?? (similar.length === 1 ? similar[0] : undefined);
    return job && ((await job.load()).log ?? '');
  };
  return { text, caveats: [...caveats], readLog };
}

/** Shortens a description of failed checks for a smaller prompt. Each check keeps the lines around its failures. */
export function shortenFailedChecks(text: string, maxChars: number): string {
  const fitted = fitBlocks(text.split(NEXT_CHECK), maxChars);
  // The notes about omissions need space too.
  return fitted.length <= maxChars ? fitted : excerptLog(text, maxChars);
}

/** Checks get equal shares, and short ones leave the rest of theirs to the others. */
function fitBlocks(blocks: readonly string[], maxChars: number): string {
  const fitted = [...blocks];
  const shortestFirst = [...blocks.entries()].sort(([, a], [, b]) => a.length - b.length);
  let free = maxChars - 2 * (blocks.length - 1);
  for (const [done, [at, block]] of shortestFirst.entries()) {
    fitted[at] = fitBlock(block, Math.max(0, Math.floor(free / (blocks.length - done))));
    free -= fitted[at].length;
  }
  return fitted.join('\n\n');
}

function fitBlock(block: string, maxChars: number): string {
  if (block.length <= maxChars) return block;
  const at = block.indexOf(LOG_HEADING);
  const log = at < 0 ? '' : block.slice(at + 1);
  const detailChars = Math.max(Math.floor(maxChars * DETAILS_SHARE), maxChars - log.length - NOTE_CHARS);
  const details = truncateAtLine(at < 0 ? block : block.slice(0, at), detailChars);
  return at < 0 ? details : `${details}\n${excerptLog(log, maxChars - details.length - 1)}`;
}

function keepStart(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : `${text.slice(0, maxChars).toWellFormed()} [truncated]`;
}
