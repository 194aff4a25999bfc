import { hasCode, type MeshError } from '#protocols/errors.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { LogEnd, LogQuery, LogReader } from '#roles/ports/pod-logs.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { formatTime } from '../../context/tools/node-tool.ts';
import { type LogLine, MaskedLines } from './masked-lines.ts';
import { Matches } from './matches.ts';
import { Shapes } from './shapes.ts';
import type { LogSource } from './sources.ts';

export interface LogFilter {
  /** A line must match all of them. */
  readonly patterns: readonly RegExp[];
  readonly exclude?: RegExp;
  /** Microseconds; both are included. */
  readonly since: number;
  readonly until: number;
  readonly context: number;
}

/** What was read of one log, within the time range. */
export interface SearchedLog {
  readonly source: LogSource;
  readonly matches: Matches;
  lines: number;
  first: number;
  last: number;
  /** Lines of which only the start was searched. */
  truncated: number;
  /** Why reading stopped early, and the time of the last line before. */
  gap?: { readonly reason: Exclude<LogEnd, 'complete'>; readonly from: number; to?: number };
  failure?: MeshError;
  /** What the kubelet sent in place of the log, or of its rest. */
  kubeletError?: string;
  /** The previous log was not available, so this is the current one. */
  readonly isFallback?: boolean;
}

export interface Findings {
  readonly logs: readonly SearchedLog[];
  /** Of the matches. */
  readonly shapes: Shapes;
}

export interface SearchParts {
  readonly cluster: LogReader;
  readonly redact: Redact;
  readonly signal: AbortSignal;
}

/**
 * Read beyond both ends of the time range, because the name of a secret may be in the line before its value.
 * Also, standard output and standard error are not ordered by time.
 */
const RANGE_MARGIN_MICROS = MINUTE_MS * 1000;
/** The newest lines matter most, so they are still read of a log that exceeds a limit. */
export const TAIL_LINES = 2_000;
/** More lines without a time are a log from a server that adds no times, such as a virtual kubelet. */
const MAX_ERROR_LINES = 5;

export function describeFailure({ failure, kubeletError }: SearchedLog): string | undefined {
  if (failure) return String(failure.facts.problem);
  return kubeletError ? `the kubelet reports: ${kubeletError}` : undefined;
}

/** Searches logs side by side, so that one unreachable kubelet delays no other. */
export class LogSearch {
  readonly #filter: LogFilter;
  readonly #parts: SearchParts;
  readonly #shapes = new Shapes();
  #isTooSlow = false;

  constructor(filter: LogFilter, parts: SearchParts) {
    this.#filter = filter;
    this.#parts = parts;
  }

  /** Returns undefined if a pattern takes too long. */
  async run(sources: readonly LogSource[]): Promise<Findings | undefined> {
    const logs = await Promise.all(sources.map((source) => this.read(source)));
    return this.#isTooSlow ? undefined : { logs, shapes: this.#shapes };
  }

  async read(source: LogSource): Promise<SearchedLog> {
    const { since, until, context } = this.#filter;
    const matches = new Matches(source.name, context);
    const log: SearchedLog = { source, matches, lines: 0, first: Infinity, last: 0, truncated: 0 };
    const sinceTime = since > RANGE_MARGIN_MICROS ? formatTime((since - RANGE_MARGIN_MICROS) / 1000) : undefined;
    try {
      const reason = await this.#read(log, { ...source.query, sinceTime }, since);
      // The kubelet deletes the previous log as soon as the container ends again, which its status shows only later.
      if (source.query.previous && log.kubeletError && log.lines === 0)
        return { ...(await this.read({ ...source, query: { ...source.query, previous: false } })), isFallback: true };
      if (reason === 'complete') return log;
      log.gap = { reason, from: Math.max(since, log.last) };
      if (until === Infinity && source.query.tailLines === undefined)
        await this.#read(log, { ...source.query, tailLines: TAIL_LINES }, log.gap.from + 1);
    } catch (error) {
      if (this.#parts.signal.aborted || !hasCode(error, 'tool-failed')) throw error;
      if (log.gap === undefined) log.failure = error;
    }
    return log;
  }

  async #read(log: SearchedLog, query: LogQuery, since: number): Promise<LogEnd> {
    const { cluster, redact, signal } = this.#parts;
    const { until } = this.#filter;
    // Searched after masking, or a secret could be guessed letter by letter.
    const masked = new MaskedLines(redact);
    const search = (batch: readonly LogLine[]) =>
      this.#searchBatch(
        log,
        batch.filter(({ time }) => time === 0 || (time >= since && time <= until)),
      );
    let isStopped = false;
    const consume = (piece: string) => {
      const batch = masked.push(piece);
      search(batch);
      isStopped = this.#isTooSlow || (batch.at(-1)?.time ?? 0) > until + RANGE_MARGIN_MICROS;
      return !isStopped;
    };
    const end = await cluster.streamLog(query, consume, signal);
    const isComplete = end === 'complete' && !isStopped;
    const rest = isComplete ? masked.end() : masked.abandon();
    // The kubelet has already sent status 200 when it fails, so its error ends the body, without a time.
    const error = isComplete && masked.untimed <= MAX_ERROR_LINES ? rest.splice(rest.length - masked.untimed) : [];
    log.kubeletError ||= error
      .map(({ text }) => text)
      .join(' ')
      .trim();
    search(rest);
    log.truncated += masked.truncated;
    return end;
  }

  #searchBatch(log: SearchedLog, batch: readonly LogLine[]): void {
    if (batch.length === 0) return;
    const { patterns, exclude } = this.#filter;
    log.lines += batch.length;
    if (log.gap) log.gap.to ??= batch[0]?.time;
    for (const { time } of batch) {
      log.first = Math.min(log.first, time);
      log.last = Math.max(log.last, time);
    }
    // Excluded lines are no context either.
    const excluded = exclude && this.#locate(exclude, batch);
    const lines = excluded ? batch.filter((_, at) => excluded[at] === -1) : batch;
    const found = patterns.map((pattern) => this.#locate(pattern, lines));
    const indexes = lines.map((_, at) => (found.some((each) => each[at] === -1) ? -1 : (found[0]?.[at] ?? 0)));
    log.matches.add(lines, indexes);
    for (const [at, line] of lines.entries()) {
      const index = indexes[at] ?? -1;
      if (index >= 0) this.#shapes.add(line, log.source.name, index);
    }
  }

  #locate(pattern: RegExp, lines: readonly LogLine[]): readonly number[] {
    const texts = lines.map(({ text }) => text);
    const indexes = this.#isTooSlow ? undefined : this.#parts.cluster.searchLines(pattern, texts);
    this.#isTooSlow = indexes === undefined;
    return indexes ?? lines.map(() => -1);
  }
}
