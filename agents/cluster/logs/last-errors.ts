import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { truncate, truncateMiddle } from '#lib/truncate.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { chooseContainer, hasFailedRecently, hasLog, isFailing, toLogQuery } from './containers.ts';
import type { Excerpt } from './matches.ts';
import { describeFailure, LogSearch, type SearchParts } from './search.ts';
import { Shapes } from './shapes.ts';

export interface LastErrors {
  readonly container: string;
  /** Masked, but untrusted; oldest first. */
  readonly lines: string[];
  /** Otherwise the lines are just the last ones. */
  readonly hasErrors: boolean;
  /** The lines are of the run before the last restart. */
  readonly previous?: boolean;
  /** Why the log could not be read. */
  readonly problem?: string;
}

const READ_LINES = 300;
/** Of a healthy container, older errors are over. */
const RECENT_MS = 15 * MINUTE_MS;
const MAX_ERRORS = 5;
const LAST_LINES = 3;
const LINE_CHARS = 300;

/** Indented lines unless they name an exception, and the calls in a trace of Go. */
const FRAME = /^\s(?!.*(?:Exception|Error): )|^\s+at |^[\w./*()-]+\(.*\)$|^goroutine \d|^created by /;
/** The end of a program, or the root of a trace: Python names the exception in the last line. */
const CAUSE = /\b(?:fatal|panic|emerg|critical)\b|^Caused by|^F\d{4} |^[\w.]*(?:error|exception): /i;
const ERROR =
  /(?:error|exception)\b(?!"?[=:] ?(?:null|nil|<nil>|false|0\b|""))|\b(?:err|severe|fail|failed|failure|refused|denied|timed out|unable to|cannot|could not)\b|^E\d{4} |^\w+(?:\.\w+){2,}: /i;
/** A line of a low level is no error, whichever words it has. */
const LOW_LEVEL =
  /^.{0,60}\b(?:INFO|DEBUG|TRACE|Note)\b|(?:level|severity|"s)"?[=:] ?"?(?:info|debug|trace|INFO|DEBUG|I")|^I\d{4} /;

/** Returns the lines that best explain why a Pod fails, from the end of the log of the run that failed last. */
export async function readLastErrors(
  pod: JsonObject,
  { now, ...parts }: SearchParts & { readonly now: number },
): Promise<LastErrors> {
  const chosen = chooseContainer(pod, false, now);
  const container = chosen?.name ?? '';
  if (chosen?.status === undefined || !hasLog(chosen, false)) return { container, lines: [], hasErrors: false };
  const query = toLogQuery(chosen, readText(pod, 'metadata.namespace'), hasFailedRecently(chosen, now));
  const since = isFailing(chosen, now) ? 0 : (now - RECENT_MS) * 1000;
  const search = new LogSearch({ patterns: [], since, until: Infinity, context: 0 }, parts);
  const log = await search.read({ name: container, query: { ...query, tailLines: READ_LINES } });
  const lines = log.matches
    .list()
    .map(({ line }) => line)
    .filter(({ text }) => text !== '' && !FRAME.test(text));
  const errors = selectErrors(lines);
  const shown = errors.length > 0 ? errors : lines.slice(-LAST_LINES);
  const problem = describeFailure(log) ?? (log.gap && `the log broke off (${log.gap.reason})`);
  return {
    container,
    lines: shown.map(({ text }) => truncateMiddle(text.trim(), LINE_CHARS)),
    hasErrors: errors.length > 0,
    previous: query.previous,
    problem: problem && truncate(parts.redact(problem), LINE_CHARS),
  };
}

/** Selects the last line of each shape: causes first, then the newest. */
function selectErrors(lines: readonly Excerpt[]): Excerpt[] {
  const shapes = new Shapes();
  for (const [at, { text }] of [...lines.entries()].reverse())
    if ((CAUSE.test(text) || ERROR.test(text)) && !LOW_LEVEL.test(text)) shapes.add({ time: at, text }, '', 0);
  return shapes
    .list()
    .map(({ example }) => example)
    .sort((a, b) => Number(CAUSE.test(b.text)) - Number(CAUSE.test(a.text)) || b.time - a.time)
    .slice(0, MAX_ERRORS)
    .sort((a, b) => a.time - b.time)
    .flatMap(({ time }) => lines[time] ?? []);
}
