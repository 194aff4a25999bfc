import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';
import { truncate, truncateMiddle } from '#lib/truncate.ts';
import { HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { type Container, chooseContainer, hasFailedRecently, hasLog, isFailing, toLogQuery } from './containers.ts';
import type { Match } from './matches.ts';
import { describeFailure, LogSearch, type SearchParts } from './search.ts';
import { type Shape, Shapes } from './shapes.ts';

/** Error lines that differ only in numbers, ids and times. */
export interface LoggedError {
  /** The last of them. Masked, but untrusted. */
  readonly text: string;
  readonly count: number;
  readonly first: number;
  readonly last: number;
  /** `new`: the log was free of it before. `start`: it began with the log. `earlier`: it began before what was read. */
  readonly onset: 'new' | 'start' | 'earlier';
  /** Its part of all lines since `first`. */
  readonly share: number;
  /** It says no more than that a server answered with a status of 500 or above. */
  readonly isResponse: boolean;
}

export interface LastErrors {
  readonly container: string;
  /** The oldest first. */
  readonly errors: readonly LoggedError[];
  /** The texts of the errors, or else just the last lines. */
  readonly lines: string[];
  /** The lines are of the run before the last restart. */
  readonly previous?: boolean;
  /** Why the log could not be read. */
  readonly problem?: string;
}

export const READ_LINES = 600;
/** Of a healthy container, older errors are over. It is read from further back, to find when the others began. */
const [RECENT_MS, READ_MS] = [15 * MINUTE_MS, 3 * HOUR_MS];
/** An error that comes at random is absent for eight times its usual pause only once in 3 000 cases. */
const [MIN_CALM_MS, CALM_PAUSES] = [20_000, 8];
const MAX_ERRORS = 5;
const LAST_LINES = 3;
const LINE_CHARS = 300;

/** Indented lines unless they name an exception, and the calls in a trace of Go. */
const FRAME = /^\s(?!.*(?:Exception|Error): )|^\s+at |^[\w./*()-]+\(.*\)$|^goroutine \d|^created by /;
/** The end of a program, or the root of a trace: Python names the exception in the last line. */
const CAUSE = /\b(?:fatal|panic|emerg|critical)\b|^Caused by|^F\d{4} |^[\w.]*(?:error|exception): /i;
const ERROR =
  /(?:error|exception)\b(?!-\w|"?[=:] ?(?:null|nil|<nil>|false|0\b|""))|\b(?:err|severe|fail|failed|failure|refused|denied|forbidden|unauthori[sz]ed|timed out|deadline exceeded|unable to|cannot|could not|can't|E(?:CONN|TIMEDOUT|NOTFOUND|AI_AGAIN|ACCES|NOSPC|ROFS|MFILE)\w*)\b|^E\d{4} |^\w+(?:\.\w+){2,}: /i;
/** A response of a server that has failed, which access logs write at any level. */
export const SERVER_ERROR =
  /(?:\bstatus(?:_?code)?\W{1,4}|HTTP\/[\d.]+"? |\b(?:GET|POST|PUT|PATCH|DELETE) \S+ (?:-> )?)5\d\d\b(?!\.)/i;
const IDLE_KEY = '(?:@?time(?:stamp)?|ts|pid|hostname|(?:[a-z]{1,20}[._]){0,2}(?:req|request|trace|span)[._]?id)';
/** The times and ids in a line say nothing about a cause, and would push its message out of a title. */
const BOOKKEEPING = new RegExp(
  String.raw`^\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,]{8,18}(?:Z| UTC|[+-][\d:]{4,5})? |"${IDLE_KEY}": ?(?:"[^"]{0,80}"|[\d.]+),? ?|(?<=^| )${IDLE_KEY}=(?:"[^"]{0,80}"|\S{1,80}) `,
  'gi',
);
/** A line of a low level is no error, whichever words it has. */
const LOW_LEVEL =
  /^.{0,60}\b(?:INFO|DEBUG|TRACE|Note)\b|(?:level|severity|"s)"?[=:] ?"?(?:info|debug|trace|INFO|DEBUG|I")|^I\d{4} /;

/** Returns the lines that best explain why a Pod fails, by default from the log of the run that failed last. */
export async function readLastErrors(
  pod: JsonObject,
  { now, ...parts }: SearchParts & { readonly now: number },
  chosen: Container | undefined = chooseContainer(pod, false, now),
): Promise<LastErrors> {
  const container = chosen?.name ?? '';
  if (chosen?.status === undefined || !hasLog(chosen, false)) return { container, errors: [], lines: [] };
  const query = toLogQuery(chosen, readText(pod, 'metadata.namespace'), hasFailedRecently(chosen, now));
  const [since, recent] = isFailing(chosen, now) ? [0, 0] : [now - READ_MS, now - RECENT_MS];
  const search = new LogSearch({ patterns: [], since: since * 1000, until: Infinity, context: 0 }, parts);
  const log = await search.read({ name: container, query: { ...query, tailLines: READ_LINES } });
  const matches = log.matches.list().filter(({ line: { text } }) => text !== '' && !FRAME.test(text));
  const started = Date.parse(readText(chosen.status, 'state.running.startedAt')) || now;
  const isCut = log.lines >= READ_LINES;
  // A quiet program has no line before its first error.
  const start = isCut ? log.first / 1000 : Math.min(log.first / 1000, Math.max(since, started));
  const errors = selectErrors(matches, recent).map((shape) =>
    toLoggedError(shape, matches, { start, isWhole: !isCut && started >= since }),
  );
  const last = matches.filter(({ last }) => last / 1000 >= recent).slice(-LAST_LINES);
  const problem = describeFailure(log) ?? (log.gap && `the log broke off (${log.gap.reason})`);
  return {
    container,
    errors,
    lines: errors.length > 0 ? errors.map(({ text }) => text) : last.map(({ line }) => fitText(line.text)),
    previous: query.previous,
    problem: problem && truncate(parts.redact(problem), LINE_CHARS),
  };
}

/** Selects causes first, then the newest. The times of the shapes are positions in `matches`. */
function selectErrors(matches: readonly Match[], recent: number): Shape[] {
  const shapes = new Shapes();
  for (const [at, { line, count }] of [...matches.entries()].reverse())
    for (let left = isError(line.text) ? count : 0; left > 0; left -= 1)
      shapes.add({ time: at, text: line.text }, '', 0);
  const isCause = ({ example }: Shape) => Number(CAUSE.test(example.text));
  return shapes
    .list()
    .filter(({ last }) => (matches[last]?.last ?? 0) / 1000 >= recent)
    .sort((a, b) => isCause(b) - isCause(a) || b.last - a.last)
    .slice(0, MAX_ERRORS)
    .sort((a, b) => a.last - b.last);
}

/** Returns the line that best explains the end of a program, or an empty string if none is an error. */
export function findLastError(log: string): string {
  const errors = log.split('\n').filter((line) => !FRAME.test(line) && isError(line));
  return errors.findLast((line) => CAUSE.test(line)) ?? errors.at(-1) ?? '';
}

function isError(text: string): boolean {
  return hasErrorWord(text) || SERVER_ERROR.test(text);
}

function hasErrorWord(text: string): boolean {
  return (CAUSE.test(text) || ERROR.test(text)) && !LOW_LEVEL.test(text);
}

function toLoggedError(
  shape: Shape,
  matches: readonly Match[],
  { start, isWhole }: { readonly start: number; readonly isWhole: boolean },
): LoggedError {
  const { example, count } = shape;
  const [first, last] = [(matches[shape.first]?.line.time ?? 0) / 1000, (matches[shape.last]?.last ?? 0) / 1000];
  const wasCalm = first - start > Math.max(MIN_CALM_MS, (CALM_PAUSES * (last - first)) / Math.max(1, count - 1));
  const share = count / sumBy(matches.slice(shape.first), (each) => each.count);
  return {
    text: fitText(example.text),
    count,
    first,
    last,
    share,
    isResponse: !hasErrorWord(example.text),
    onset: wasCalm ? 'new' : isWhole ? 'start' : 'earlier',
  };
}

function fitText(text: string): string {
  return truncateMiddle(
    text
      .replace(BOOKKEEPING, '')
      .replace(/,\s*\}$/, '}')
      .trim(),
    LINE_CHARS,
  );
}
