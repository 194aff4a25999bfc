import { BoundedMap } from '#lib/bounded-map.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { computeDigest } from '#protocols/ids.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { Logger, Runtime, WorkFailure } from '#roles/ports/runtime.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { warning, withSubject } from './concerns/concern.ts';

/** Consecutive failures of one piece of work. Times are monotonic milliseconds. */
interface Streak {
  readonly phrase: string;
  readonly subject: string;
  readonly last: WorkFailure;
  readonly count: number;
  readonly since: number;
  readonly lastAt: number;
}

const MIN_FAILURES = 3;
/** Outlasts the restart of a service. */
const MIN_DURATION_MS = MINUTE_MS;
/** Time for the next attempt to run into a timeout. */
const ATTEMPT_MS = MINUTE_MS;
const MAX_STREAKS = 1_000;

/** Finds background work that keeps failing. Work has recovered when its next failure is overdue. */
export class FailingWork {
  readonly #clock: Pick<Runtime, 'monotonic'>;
  readonly #streaks = new BoundedMap<string, Streak>(MAX_STREAKS);

  constructor(clock: Pick<Runtime, 'monotonic'>) {
    this.#clock = clock;
  }

  /** Returns a logger that also notes each `WorkFailure`, whatever the log level. */
  watch(log: Logger): Logger {
    const noting = (level: 'warn' | 'error') => (facts: object, phrase: string) => {
      if (isWorkFailure(facts)) this.#note(facts, phrase);
      log[level](facts, phrase);
    };
    return {
      debug: log.debug.bind(log),
      info: log.info.bind(log),
      warn: noting('warn'),
      error: noting('error'),
      child: (facts) => this.watch(log.child(facts)),
    };
  }

  /** Returns one concern for each kind of work, with its oldest case. */
  concerns(redact: Redact): Concern[] {
    const lasting = [...this.#streaks.values()].filter((streak) => isLasting(streak) && this.#isOpen(streak));
    lasting.sort((a, b) => a.since - b.since);
    return [...Map.groupBy(lasting, ({ phrase }) => phrase).values()].flatMap(([oldest, ...others]) =>
      oldest === undefined
        ? []
        : [withSubject(computeDigest([oldest.phrase], 8), toConcern(oldest, others.length, redact))],
    );
  }

  #note(last: WorkFailure, phrase: string): void {
    const { problem: _problem, fix: _fix, ...facts } = last;
    const subject = Object.values<unknown>(facts)
      .filter((value) => typeof value === 'string')
      .join(' ');
    const key = `${phrase}\n${subject}`;
    const lastAt = this.#clock.monotonic();
    const before = this.#streaks.get(key);
    const { count, since } = before && this.#isOpen(before) ? before : { count: 0, since: lastAt };
    this.#streaks.set(key, { phrase, subject, last, count: count + 1, since, lastAt });
  }

  #isOpen({ last, lastAt }: Streak): boolean {
    return this.#clock.monotonic() <= lastAt + 2 * last.retryMs + ATTEMPT_MS;
  }
}

function isWorkFailure(facts: object): facts is WorkFailure {
  return 'retryMs' in facts && typeof facts.retryMs === 'number' && 'problem' in facts;
}

function isLasting({ last, count, since, lastAt }: Streak): boolean {
  return !Number.isFinite(last.retryMs) || (count >= MIN_FAILURES && lastAt - since >= MIN_DURATION_MS);
}

function toConcern({ phrase, subject, last }: Streak, others: number, redact: Redact): Concern {
  const cases = subject === '' ? '' : ` (${subject}${others > 0 ? `, and ${others} more` : ''})`;
  const next = Number.isFinite(last.retryMs) ? 'The work then continues by itself.' : 'Then restart this node.';
  const fix = last.fix ?? `Fix the cause; the log of this node has the details. ${next}`;
  return warning('work', redact(`background work keeps failing: ${phrase}${cases}: ${last.problem}`), redact(fix));
}
