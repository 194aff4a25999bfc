import { truncateMiddle } from '#lib/truncate.ts';
import { detach, type LogLine } from './masked-lines.ts';

/** As much of a line as is shown. */
export interface Excerpt extends LogLine {
  /** Names the log. */
  readonly source: string;
}

export interface Match {
  readonly line: Excerpt;
  /** Position of the line in its log. */
  readonly number: number;
  /** How often the line occurs in a row, and the time of the last. */
  count: number;
  last: number;
  readonly before: readonly Excerpt[];
  /** Frames of a long stack trace are missing. */
  readonly after: NumberedExcerpt[];
}

interface NumberedExcerpt extends Excerpt {
  readonly number: number;
}

/** Leaves space for the time and the source within a line of a result. */
const EXCERPT_CHARS = 440;
/** Shown before a match that is far into a long line. */
const LEAD_CHARS = 150;
/** At each end of a log, context included. No more fit into a result. */
const MAX_KEPT_LINES = 300;
/** The context of a match extends to the end of its stack trace. */
const TRACE_LINE = /^(?:\s|Caused by)/;
const MAX_TRACE_LINES = 2_000;
const SHOWN_TRACE_LINES = 25;
/** Python prints the innermost frames last. */
const LAST_TRACE_LINES = 4;

/** Keeps the first and the last matches of one log with the lines around them, in constant memory. */
export class Matches {
  count = 0;
  readonly #source: string;
  readonly #context: number;
  readonly #limit: number;
  #first: Match[] = [];
  #last: Match[] = [];
  /** The end of the previous batch, and the number of lines before the next. */
  #previous: readonly LogLine[] = [];
  #lines = 0;

  constructor(source: string, context: number) {
    this.#source = source;
    this.#context = context;
    this.#limit = Math.ceil(MAX_KEPT_LINES / (1 + 2 * context));
  }

  /** @param indexes where each line matches, or -1 */
  add(batch: readonly LogLine[], indexes: readonly number[]): void {
    const lines = [...this.#previous, ...batch];
    const offset = this.#lines - this.#previous.length;
    const runs = this.#findRuns(batch, indexes);
    const build = ({ line, index, number, count, last }: Run): Match => {
      const before = lines
        .slice(Math.max(0, number - offset - this.#context), number - offset)
        .map((each) => toExcerpt(each, this.#source, 0));
      return { line: toExcerpt(line, this.#source, index), number, count, last, before, after: [] };
    };
    this.#first.push(...runs.splice(0, this.#limit - this.#first.length).map(build));
    this.#last = [...this.#last, ...runs.slice(-this.#limit).map(build)].slice(-this.#limit);
    for (const match of this.list()) this.#extendContext(match, batch);

    this.#lines += batch.length;
    // One more than the context, to recognise a repeated line.
    this.#previous = lines.slice(-this.#context - 1);
  }

  list(): Match[] {
    return [...this.#first, ...this.#last];
  }

  #extendContext({ number, count, after }: Match, batch: readonly LogLine[]): void {
    for (;;) {
      const next = (after.at(-1)?.number ?? number + count - 1) + 1;
      const line = batch[next - this.#lines];
      if (line === undefined) return;
      // Python names the exception in the line after the trace.
      const isTrace = this.#context > 0 && [line, after.at(-1)].some((each) => TRACE_LINE.test(each?.text ?? ''));
      if (next - number - count >= (isTrace ? MAX_TRACE_LINES : this.#context)) return;
      if (after.length >= Math.max(this.#context, SHOWN_TRACE_LINES)) after.splice(findSpareLine(after), 1);
      after.push({ ...toExcerpt(line, this.#source, 0), number: next });
    }
  }

  /** Returns the new matches of a batch. A repeated line extends the match before it. */
  #findRuns(batch: readonly LogLine[], indexes: readonly number[]): Run[] {
    const runs: Run[] = [];
    const kept = this.#last.at(-1) ?? this.#first.at(-1);
    for (const [at, line] of batch.entries()) {
      const index = indexes[at] ?? -1;
      if (index < 0) continue;
      this.count += 1;
      const number = this.#lines + at;
      const run = runs.at(-1) ?? kept;
      if (run && run.number + run.count === number && line.text === (batch[at - 1] ?? this.#previous.at(-1))?.text) {
        run.count += 1;
        run.last = line.time;
      } else runs.push({ line, index, number, count: 1, last: line.time });
    }
    return runs;
  }
}

interface Run extends Pick<Match, 'number' | 'count' | 'last'> {
  readonly line: LogLine;
  readonly index: number;
}

/** Returns the index of a frame that is not the first below an exception nor near the end, or -1 for the last line. */
export function findSpareLine(lines: readonly LogLine[]): number {
  const isFrame = (at: number) => /^\s/.test(lines[at]?.text ?? '');
  return lines.slice(0, -LAST_TRACE_LINES).findLastIndex((_, at) => isFrame(at) && isFrame(at - 1));
}

/** @param index a position that must be visible */
export function toExcerpt({ time, text }: LogLine, source: string, index: number): Excerpt {
  const visible = text.length > EXCERPT_CHARS && index > 2 * LEAD_CHARS ? `…${text.slice(index - LEAD_CHARS)}` : text;
  return { time, source, text: detach(truncateMiddle(visible, EXCERPT_CHARS)) };
}
