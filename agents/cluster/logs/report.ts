import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { truncate } from '#lib/truncate.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { MAX_LOG_BYTES } from '#roles/ports/pod-logs.ts';
import { formatTime, joinParts, MAX_NODE_RESULT_CHARS } from '../../context/tools/node-tool.ts';
import { SEARCHED_LINE_CHARS } from './masked-lines.ts';
import { type Excerpt, findSpareLine, type Match } from './matches.ts';
import { describeFailure, type Findings, type SearchedLog } from './search.ts';
import { MAX_SHAPES, type Shape } from './shapes.ts';

export interface ReportOptions {
  /** Whether lines were selected by a pattern. */
  readonly isSearch: boolean;
  /** As given by the model. */
  readonly lines?: number;
  readonly context?: number;
}

interface Section {
  readonly lines: readonly string[];
  readonly notes: readonly string[];
}

const DEFAULT_LINES = 100;
/** Beside the shapes, a few of the last lines say enough. */
const DEFAULT_LAST_LINES = 20;
/** Headings take the rest. */
const BUDGET_CHARS = MAX_NODE_RESULT_CHARS - 300;
/** Of a result that cannot show all lines. */
const SHAPES_SHARE = { search: 0.35, overview: 0.6 };
/** A shape is new if it first occurs in this last part of the time that was read. */
const RECENT_SHARE = 0.25;
/** Or if it was absent for this many of its usual intervals, and for longer than a program takes to start. */
const ABSENT_INTERVALS = 5;
const STARTUP_MICROS = MINUTE_MS * 1000;
const FREQUENT_SHAPES = 3;
const MAX_RARE_COUNT = 9;
/** A stack trace inside a JSON string, up to the end of that string. */
const INLINE_TRACE = /\\n(?: |\\t)+(?:at|File) (?:[^"\\]|\\.)*/;
const COMPARED_TRACE_CHARS = 120;
const MAX_FAILURES = 3;
const COUNTS_CHARS = 600;

const GAP_REASONS = {
  'too-large': `the limit of ${MAX_LOG_BYTES / 2 ** 20} MiB`,
  timeout: 'the time limit of 20 s',
  disconnected: 'a broken connection',
};

/** Shows all selected lines if they fit, and otherwise their shapes and the lines at the ends. */
export function reportFindings(findings: Findings, options: ReportOptions): Section {
  const { logs } = findings;
  const failures = logs.flatMap((log) => {
    const problem = describeFailure(log);
    const subject = `${log.lines > 0 ? 'the rest of ' : ''}${log.source.name || 'the log'}`;
    return problem ? [truncate(`Cannot read ${subject}: ${problem}`, 300)] : [];
  });
  const shownFailures = failures.slice(0, MAX_FAILURES);
  const { lines, notes } = showMatches(findings, options, BUDGET_CHARS - measure(shownFailures));
  const failed = failures.length > 0 ? [`${plural(failures.length, 'log')} could not be read.`] : [];
  return { lines: [...shownFailures, ...lines], notes: [...describeReading(logs), ...failed, ...notes] };
}

function describeReading(logs: readonly SearchedLog[]): string[] {
  const lines = sumBy(logs, (log) => log.lines);
  const truncated = sumBy(logs, (log) => log.truncated);
  const gaps = logs.flatMap(({ gap }) => gap ?? []);
  const [gap] = gaps.toSorted((a, b) => a.from - b.from);
  const { first, last } = findSpan(logs);
  const fallbacks = logs.filter(({ isFallback }) => isFallback).length;
  const notes = [
    fallbacks > 0 &&
      `The previous log of ${plural(fallbacks, 'container')} is unavailable, so the current one was read.`,
    lines === 0
      ? 'Read no lines.'
      : `Read ${plural(lines, 'line')} from ${formatSecond(first)} to ${formatSecond(last)}.`,
    gap === undefined && 'Kubernetes serves nothing from before the last restart or rotation of a log.',
    gap !== undefined &&
      `Incomplete: ${plural(gaps.length, 'log')} stopped at ${GAP_REASONS[gap.reason]}${gap.to ? `, and continued at ${formatSecond(gap.to)}` : ''}. ${gap.from > 0 ? `Set since to ${formatExact(gap.from)} for the rest.` : 'Set since to read less.'}`,
    truncated > 0 &&
      `Of ${plural(truncated, 'long line')}, only about the first ${SEARCHED_LINE_CHARS} characters were read.`,
  ];
  return notes.filter((note) => note !== false);
}

function showMatches(findings: Findings, options: ReportOptions, budget: number): Section {
  const { isSearch, lines: limit = DEFAULT_LINES } = options;
  const { logs, shapes } = findings;
  const total = sumBy(logs, ({ matches }) => matches.count);
  const matches = logs.flatMap((log) => log.matches.list()).sort((a, b) => a.line.time - b.line.time);
  if (total === 0) return { lines: [], notes: [] };
  const last = Math.max(...matches.map((match) => match.last));
  const span = formatSpan(matches[0]?.line.time ?? 0, last);
  const counted = isSearch ? [`${plural(total, 'line matches', 'lines match')}, ${span}.`] : [];

  // Unless context was asked for, it gives way to more matches.
  const ends = [matches[0], matches.at(-1)];
  const hasContext = (match: Match) => options.context !== undefined || ends.includes(match);
  const format = (some: readonly Match[]) => formatMatches(some, hasContext, isSearch);
  if (countLines(matches) === total && matches.length <= limit) {
    const whole = [formatMatches(matches, () => true, isSearch), format(matches)];
    const lines = whole.find((each) => measure(each) <= budget);
    if (lines) return { lines, notes: counted };
  }

  const shapesBudget = budget * SHAPES_SHARE[isSearch ? 'search' : 'overview'];
  const overview = showShapes(shapes.list(), findSpan(logs), shapesBudget);
  const counts = isSearch && logs.length > 1 ? [countByLog(logs)] : [];
  const space = budget - measure([...counts, ...overview.lines]);
  const head = isSearch ? takeFitting(matches, Math.floor(limit / 2), space / 2, format) : [];
  const rest = (
    isSearch ? matches.slice(head.length) : matches.map((each) => omitShownTrace(each, overview.lines))
  ).toReversed();
  const tailSpace = space - measure(format(head));
  const tailLimit = isSearch ? limit - head.length : (options.lines ?? DEFAULT_LAST_LINES);
  const tail = takeFitting(rest, tailLimit, tailSpace, (some) => format(some.toReversed())).toReversed();
  const omitted = total - countLines(head) - countLines(tail);
  const range = joinParts(
    [
      head.length > 0 && `since to ${formatExact(head.at(-1)?.last ?? 0)}`,
      tail.length > 0 && `until to ${formatExact(tail[0]?.line.time ?? 0)}`,
    ],
    ' and ',
  );
  const noun = isSearch ? 'matches' : 'lines';
  const notes = [
    omitted > 0 && `${omitted} ${noun} are omitted. To see them, set ${range}, or narrow pattern or exclude.`,
    shapes.uncounted > 0 && `${shapes.uncounted} ${noun} exceed the limit of ${MAX_SHAPES} shapes.`,
  ];
  return {
    lines: [
      ...counts,
      ...overview.lines,
      ...entitle(`First ${noun}`, format(head)),
      ...entitle(`Last ${noun}`, format(tail)),
    ],
    notes: [...counted, ...overview.notes, ...notes.filter((note) => note !== false)],
  };
}

function countByLog(logs: readonly SearchedLog[]): string {
  const matched = logs.filter(({ matches }) => matches.count > 0).sort((a, b) => b.matches.count - a.matches.count);
  const counts = matched.map(({ source, matches }) => `${source.name} ×${matches.count}`);
  return truncate(`Matches in ${matched.length} of ${logs.length} logs: ${counts.join(', ')}`, COUNTS_CHARS);
}

/** Returns the most matches from the start that fit. */
function takeFitting(
  matches: readonly Match[],
  limit: number,
  space: number,
  format: (some: readonly Match[]) => readonly string[],
): Match[] {
  const taken: Match[] = [];
  for (const match of matches.slice(0, limit)) {
    if (measure(format([...taken, match])) > space) return taken.length > 0 ? taken : [trim(match, space, format)];
    taken.push(match);
  }
  return taken;
}

/** Drops context until a match fits, first the lines before it: a stack trace follows its error. */
function trim(match: Match, space: number, format: (some: readonly Match[]) => readonly string[]): Match {
  const { before, after } = match;
  if (before.length + after.length === 0 || measure(format([match])) <= space) return match;
  return trim(
    {
      ...match,
      ...(before.length > 0 ? { before: before.slice(1) } : { after: after.toSpliced(findSpareLine(after), 1) }),
    },
    space,
    format,
  );
}

/** Like grep: `--` separates lines that are not adjacent in their log. */
function formatMatches(matches: readonly Match[], hasContext: (match: Match) => boolean, isSearch: boolean): string[] {
  const isMarked =
    isSearch && matches.some((match) => hasContext(match) && match.before.length + match.after.length > 0);
  const lines: string[] = [];
  const shownUpTo = new Map<string, number>();
  for (const [at, match] of matches.entries()) {
    const { line, number, count } = match;
    const next = matches.find((other, position) => position > at && other.line.source === line.source);
    const free = Math.max(0, number - (shownUpTo.get(line.source) ?? 0));
    const before = hasContext(match) ? match.before.slice(Math.max(0, match.before.length - free)) : [];
    const after = hasContext(match) ? match.after.filter((each) => each.number < (next?.number ?? Infinity)) : [];
    if (before.length > 0 && before.length < free && at > 0) lines.push('--');
    lines.push(...before.map((each) => formatLine(each)));
    lines.push(`${isMarked ? '> ' : ''}${formatLine(line, count)}`);
    let end = number + count;
    for (const each of after) {
      if (each.number > end) lines.push(`[${plural(each.number - end, 'line')} omitted]`);
      lines.push(formatLine(each));
      end = each.number + 1;
    }
    shownUpTo.set(line.source, end);
  }
  return lines;
}

function formatLine({ time, source, text }: Excerpt, count = 1): string {
  const second = formatSecond(time);
  // The line's own time replaces the kubelet's only if it is the same second, in UTC.
  const hasOwnTime = /^\[?([\d-]{10}T[\d:]{8})(?:\.\d+)?Z/.exec(text)?.[1] === second.slice(0, -1);
  return joinParts([!hasOwnTime && second, source, count > 1 && `(×${count})`, text], ' ');
}

function showShapes(all: readonly Shape[], span: Span, budget: number): Section {
  const byCount = all.toSorted((a, b) => b.count - a.count);
  const byProblem = (a: Shape, b: Shape) => Number(b.isProblem) - Number(a.isProblem);
  const rare = all.filter(({ count }) => count <= MAX_RARE_COUNT);
  const groups = [
    {
      title: 'Most frequent shapes',
      shapes: byCount.filter((shape) => !isNew(shape, span) && shape.count > 1).slice(0, FREQUENT_SHAPES),
      share: 0.35,
    },
    {
      title: 'New shapes, which began later than the log',
      shapes: byCount.filter((shape) => isNew(shape, span)).sort(byProblem),
      share: 0.5,
    },
    {
      title: 'Other frequent shapes',
      shapes: byCount.filter(({ count }) => count > MAX_RARE_COUNT).sort(byProblem),
      share: 0.5,
    },
    {
      title: 'Rare shapes',
      shapes: rare.sort((a, b) => byProblem(a, b) || a.count - b.count || b.last - a.last),
      share: 1,
    },
  ];
  const lines: string[] = [];
  const unshown = new Set(all);
  for (const { title, shapes, share } of groups) {
    const space = (budget - measure(lines)) * share;
    const shown: string[] = [];
    for (const shape of shapes.filter((each) => unshown.has(each))) {
      const line = formatShape(shape);
      if (measure([...shown, line]) > space) break;
      shown.push(line);
      unshown.delete(shape);
    }
    lines.push(...entitle(title, shown));
  }
  const omitted = unshown.size;
  const note = `Lines that differ only in numbers and ids have one shape, shown with its count, times and an example.`;
  return { lines, notes: [omitted > 0 ? `${note} ${omitted} of ${all.length} shapes are omitted.` : note] };
}

function isNew({ count, first, last }: Shape, log: Span): boolean {
  const absence = first - log.first;
  if (absence > (log.last - log.first) * (1 - RECENT_SHARE)) return true;
  return (
    count > MAX_RARE_COUNT && absence > Math.max(STARTUP_MICROS, (ABSENT_INTERVALS * (last - first)) / (count - 1))
  );
}

function omitShownTrace(match: Match, shown: readonly string[]): Match {
  const text = match.line.text.replace(INLINE_TRACE, (trace) =>
    shown.some((line) => line.includes(trace.slice(0, COMPARED_TRACE_CHARS)))
      ? ' [stack trace, begins as above]'
      : trace,
  );
  return { ...match, line: { ...match.line, text } };
}

function formatShape({ count, first, last, sources, example, isLoose }: Shape): string {
  const where = sources.size > 1 ? `in ${sources.size} logs, such as ${example.source}` : example.source;
  return joinParts([`×${count}`, formatSpan(first, last), where, isLoose && '(words vary)', example.text], ' ');
}

function entitle(title: string, lines: readonly string[]): string[] {
  return lines.length > 0 ? [`# ${title}`, ...lines] : [];
}

function countLines(matches: readonly Match[]): number {
  return sumBy(matches, ({ count }) => count);
}

function measure(lines: readonly string[]): number {
  return sumBy(lines, ({ length }) => length + 1);
}

type Span = Pick<SearchedLog, 'first' | 'last'>;

function findSpan(logs: readonly Span[]): Span {
  return { first: Math.min(...logs.map(({ first }) => first)), last: Math.max(...logs.map(({ last }) => last)) };
}

function formatSpan(first: number, last: number): string {
  return [...new Set([first, last].map(formatSecond))].join(' to ');
}

function formatSecond(micros: number): string {
  // A virtual kubelet may add no times.
  return micros === 0 ? '(no time)' : formatTime(micros / 1000);
}

function formatExact(micros: number): string {
  return formatSecond(micros).replace('Z', `.${String(micros % 1_000_000).padStart(6, '0')}Z`);
}
