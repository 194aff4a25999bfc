import { formatTime } from '../../context/tools/node-tool.ts';
import type { LastErrors, LoggedError } from '../logs/last-errors.ts';
import type { Routine } from './draft.ts';
import { formatAge } from './format-age.ts';
import type { Fault } from './pod-faults.ts';
import { quote } from './quote.ts';

export interface PodLog extends LastErrors {
  readonly pod: string;
}

/** What is wrong with a workload, for comparing it with the times of changes. */
export interface Trouble {
  /** `it logs: …` */
  readonly text: string;
  readonly since: number;
  /** Otherwise it began before `since`. */
  readonly isStartKnown: boolean;
  /** More than what healthy programs log. */
  readonly isSerious: boolean;
}

const MIN_COUNT = 4;
const MIN_SHARE = 0.25;
const [MIN_SPAN_MS, MIN_PAUSE_MS] = [5_000, 30_000];

/** An error is serious if it keeps coming, and is either new or a large part of the log. */
function isSerious({ count, first, last, onset, share }: LoggedError, now: number): boolean {
  const isOngoing = now - last < Math.max(MIN_PAUSE_MS, (3 * (last - first)) / (count - 1));
  return count >= MIN_COUNT && last - first >= MIN_SPAN_MS && isOngoing && (onset === 'new' || share >= MIN_SHARE);
}

/** Of a program that runs on, a new and lasting error says most. Of one that has ended, the last does. */
export function findMainError(log: LastErrors | undefined, now: number): LoggedError | undefined {
  const errors = log?.errors ?? [];
  return log?.previous ? errors.at(-1) : errors.toSorted((a, b) => weighError(a, now) - weighError(b, now)).at(-1);
}

/** Between the weights of harmless and of serious errors. */
export const FAILED_WEIGHT = 2.5;

export function weighLog(log: LastErrors | undefined, now: number): number {
  const error = findMainError(log, now);
  return error ? 1 + weighError(error, now) : 0;
}

function weighError(error: LoggedError, now: number): number {
  // The status of a response says less than the message that comes with it.
  return 2 * (isSerious(error, now) ? 1 + Number(error.onset === 'new') : 0) + Number(!error.isResponse);
}

export function findTrouble(fault: Fault | undefined, log: LastErrors | undefined, now: number): Trouble | undefined {
  const error = findMainError(log, now);
  const logged = error && `it logs: ${formatError(error, now)}`;
  const isOutweighed = fault?.isMild && error !== undefined && !log?.previous && isSerious(error, now);
  if (fault && !fault.isPatient && !isOutweighed) {
    const text = (fault.isSymptom && logged) || fault.text || 'its Pods are not ready';
    const since = error?.onset === 'new' && !log?.previous ? error.first : fault.since;
    return { text, since: since ?? now, isStartKnown: since !== undefined, isSerious: !fault.isMild };
  }
  if (error === undefined || logged === undefined || error.count < 2) return undefined;
  return {
    text: logged,
    since: error.first,
    isStartKnown: error.onset !== 'earlier',
    isSerious: isSerious(error, now),
  };
}

/** Quotes one of the `lines` of a log as evidence. */
export function quoteLine(name: string, log: LastErrors | undefined, text: string, now: number): string | Routine {
  const error = log?.errors.find((each) => each.text === text);
  return error ? `log of ${name}: ${formatError(error, now)}` : { routine: `log of ${name}: ${quote(text)}` };
}

/** `“no such host” (48 times since 2026-01-31T10:00:00Z)` */
export function formatError({ text, count, first, onset }: LoggedError, now: number): string {
  const start = `${formatTime(first)}${onset === 'earlier' ? ' or earlier' : ''}`;
  return `${quote(text)} (${count === 1 ? `once, ${formatAge(now - first)} ago` : `${count} times since ${start}`})`;
}
