import { sumBy } from '#lib/sum.ts';
import { truncateWithCount } from '#lib/truncate.ts';
import { classifyFailure, LOG_GAP, MAX_LOG_LINE_CHARS } from '#roles/text/ci-log.ts';
import { TASK_PREFIX } from '../../repository/testing/runner-summaries.ts';

/** Lines are chosen by rank, the lowest first. A failure has rank 0, and each line after it one more. */
const RANKS = {
  /** Added for each line before a failure. */
  lineBefore: 2,
  /** Added for each earlier failure of the same kind, so that one kind cannot displace the others. */
  laterFailure: 4,
  /** A line that only sounds like a failure. */
  suspect: 20,
  /** Multiplies the rank of a line that resembles many others. */
  noise: 8,
  /** Two logs that agree up to this rank show the same failure. */
  compared: 20,
  worst: 150,
};
const SUSPECT =
  /(?:error|exception|\b(?:fail(?:ed|ure)?|fatal|denied|refused|cannot|unable|unbound|no such|not found|timed out|killed|ERR))\b(?![./]\w)/i;
const MAX_SIMILAR_LINES = 20;
const OMISSION = /^\[lines omitted: (\d+)\]$/;
const OMISSION_CHARS = '[lines omitted: 1000000]\n'.length;
const MIN_LINE_CHARS = 120;
/** As runners print it. Any other duration may be the failure. */
const TIMING =
  /(?:[(\t]|\bin |\b(?:[Tt]ime|elapsed|Duration):? {1,10})\d[\d.]{0,20} ?(?:ms|s|secs?|seconds)\b|duration_ms:? [\d.]+|\d\d:\d\d:\d\d[\d.]*/g;

/** Shortens a log to the lines around its failures, and its first and last lines. An excerpt can be shortened again. */
export function excerptLog(log: string, maxChars: number): string {
  if (log.length <= maxChars) return log;
  const lineChars = Math.min(MAX_LOG_LINE_CHARS, Math.max(MIN_LINE_CHARS, Math.floor(maxChars / 6)));
  const lines = log.split('\n');
  const candidates = [...rankLines(lines).entries()].filter(([, rank]) => rank <= RANKS.worst);
  const shown = new Map<number, string>();
  let free = maxChars - OMISSION_CHARS;
  for (const [at] of candidates.sort(([, a], [, b]) => a - b)) {
    const text = truncateWithCount(lines[at] ?? '', lineChars);
    if (OMISSION.test(text)) continue;
    const newGaps = 1 - Number(at === 0 || shown.has(at - 1)) - Number(shown.has(at + 1));
    free -= text.length + 1 + newGaps * OMISSION_CHARS;
    if (free < 0) break;
    shown.set(at, text);
  }
  let next = 0;
  return [...shown.keys(), lines.length]
    .sort((a, b) => a - b)
    .flatMap((at) => {
      const omitted = sumBy(lines.slice(next, at), (line) => Number(OMISSION.exec(line)?.[1] ?? 1));
      next = at + 1;
      return [omitted > 0 ? `[lines omitted: ${omitted}]` : [], shown.get(at) ?? []].flat();
    })
    .join('\n');
}

/** Returns a text that is equal for logs that fail in the same way, whatever their setup and timing. */
export function identifyFailures(log: string): string {
  const lines = log.split('\n');
  const kinds = classifyLines(lines);
  const ranks = spreadRanks(kinds.map((kind, at) => (kind !== undefined || at === lines.length - 1 ? 0 : Infinity)));
  const isRecognised = kinds.some((kind) => kind !== undefined);
  const compared = isRecognised ? lines.filter((_, at) => (ranks[at] ?? 0) <= RANKS.compared) : lines;
  return compared.join('\n').replaceAll(TIMING, '');
}

function rankLines(lines: readonly string[]): number[] {
  const shapes = lines.map(toShape);
  const similar = Map.groupBy(lines.keys(), (at) => shapes[at]);
  const isNoise = (at: number) => shapes[at] !== '' && (similar.get(shapes[at])?.length ?? 0) > MAX_SIMILAR_LINES;
  const isRepeat = (at: number) => isNoise(at) && similar.get(shapes[at])?.[0] !== at;
  const seen = new Map<unknown, number>();
  const rankNext = (kind: unknown) => {
    const count = seen.get(kind) ?? 0;
    seen.set(kind, count + 1);
    return count * RANKS.laterFailure;
  };
  const kinds = classifyLines(lines);
  // If no failure is recognised, any unusual line may be one.
  const unusual = kinds.some((kind) => kind !== undefined) ? Infinity : RANKS.worst;
  const anchors = kinds.map((kind, at) => {
    if (at === lines.length - 1) return 0;
    if (kind !== undefined) return rankNext(isRepeat(at) ? 'repeat' : kind);
    return !isRepeat(at) && SUSPECT.test(lines[at] ?? '') ? RANKS.suspect + rankNext('suspect') : Infinity;
  });
  return spreadRanks(anchors).map((rank, at) => {
    if (at === 0) return -1;
    if (lines[at] === LOG_GAP) return RANKS.suspect;
    return isRepeat(at) ? rank * RANKS.noise : Math.min(rank, unusual);
  });
}

/** The first words of a line, without numbers. */
function toShape(line: string): string {
  return line.slice(0, MIN_LINE_CHARS).replaceAll(/\d+/g, '0').trim().split(/\s+/, 8).join(' ');
}

/** `go test -v` prints the messages of a test as they happen, which may be long before its result. */
function classifyLines(raw: readonly string[]): (number | 'go message' | undefined)[] {
  const lines = raw.map((line) => line.slice(0, MAX_LOG_LINE_CHARS).replace(TASK_PREFIX, ''));
  const failed = new Set(lines.flatMap((line) => /--- FAIL: (\S+)/.exec(line)?.[1] ?? []));
  let test = '';
  return lines.map((line) => {
    test = /^(?:=== (?:RUN|CONT|NAME)| *--- [A-Z]+:) +(\S+)/.exec(line)?.[1] ?? test;
    return failed.has(test) && /^ +\S+\.go:\d+:/.test(line) ? 'go message' : classifyFailure(line);
  });
}

/** Ranks each line by its distance from those that have a rank. */
function spreadRanks(anchors: readonly number[]): number[] {
  const spread = (ranks: readonly number[], step: number) => {
    let last = Infinity;
    return ranks.map((rank) => {
      last = Math.min(rank, last + step);
      return last;
    });
  };
  return spread(spread(anchors, 1).reverse(), RANKS.lineBefore).reverse();
}
