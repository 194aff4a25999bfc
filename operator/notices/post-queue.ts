import type { EventId } from '#protocols/ids.ts';

/** Messages that may be due. */
export interface Job {
  /**
   * - `event`: those of one event. For an alert, it only queues the other jobs.
   * - `thread`, `lists`: the announcements, or the lists, of the thread with that id
   * - `results`: the other messages of an alert
   * - `campaign`: the table of a campaign
   */
  readonly type: 'event' | 'thread' | 'lists' | 'results' | 'campaign';
  readonly eventId: EventId;
  /** Jobs of a higher rank go first. */
  readonly rank: number;
  /** Another node or boot may have posted the messages, although no record here says so. */
  readonly isRepeat: boolean;
  /** Number of failed or premature attempts in a row. */
  readonly attempts?: number;
  readonly wait?: Wait;
}

export interface Wait {
  /** Monotonic time. */
  readonly until: number;
  /**
   * - `channel`: the channel accepts no posts, so the jobs behind this one wait too
   * - `lookup`: the channel cannot be read, which other jobs may not need
   * - `records`: for a decision, or to collect changes; ends when the job is added again with a shorter wait
   * - `moment`: the same, but so short that the jobs behind this one wait too
   * - `rejected`: the service rejected a message, which may last until a person acts; other jobs do not wait
   */
  readonly cause: 'channel' | 'lookup' | 'records' | 'moment' | 'rejected';
}

/** Waits that end this close together stem from one rate limit, and end in the order of their jobs. */
const SAME_LIMIT_MS = 50;

/** The jobs of one channel: by rank, and otherwise oldest first. */
export class PostQueue {
  readonly #jobs = new Map<string, Job>();

  /** Merges the job with one for the same messages, which keeps its place. */
  add(job: Job): void {
    const queued = this.#jobs.get(keyOf(job));
    this.#jobs.set(keyOf(job), queued === undefined ? job : merge(queued, job));
  }

  /** Adds a job that was taken and is unfinished, ahead of the others of its rank. */
  putBack(job: Job): void {
    const others = [...this.#jobs.values()];
    this.#jobs.clear();
    for (const each of [job, ...others]) this.add(each);
  }

  /**
   * Adds a job whose message was rejected, and postpones all others like it. So a channel that rejects everything gets
   * one attempt in each interval, and when that succeeds, the other jobs follow at once.
   */
  addRejected(job: Job, until: number): void {
    const wait = { cause: 'rejected', until } as const;
    for (const [key, each] of this.#jobs) if (each.wait?.cause === 'rejected') this.#jobs.set(key, { ...each, wait });
    this.add({ ...job, attempts: 0, wait });
  }

  /** Removes and returns the job whose turn it is. */
  take(now: number): Job | undefined {
    const next = this.#listCandidates().find((job) => getStart(job) <= now + SAME_LIMIT_MS);
    if (next === undefined || getStart(next) > now) return undefined;
    this.#jobs.delete(keyOf(next));
    return next;
  }

  /** Returns the milliseconds until `take` may return a job; undefined if there is none. */
  getWaitMs(now: number): number | undefined {
    const starts = this.#listCandidates().map(getStart);
    if (starts.length === 0) return undefined;
    const start = starts.find((each) => each <= now + SAME_LIMIT_MS) ?? Math.min(...starts);
    return Math.max(0, start - now);
  }

  /** Whether a job above a rank is waiting only for its turn. */
  hasReadyAbove(rank: number, now: number): boolean {
    return this.#jobs.values().some((job) => job.rank > rank && (getStart(job) <= now || job.wait?.cause === 'moment'));
  }

  /** Returns the jobs in order, up to the first that holds up the others. */
  #listCandidates(): readonly Job[] {
    const jobs = [...this.#jobs.values()].sort((a, b) => b.rank - a.rank);
    const blocking = jobs.findIndex(({ wait }) => wait?.cause === 'channel' || wait?.cause === 'moment');
    return blocking === -1 ? jobs : jobs.slice(0, blocking + 1);
  }
}

function keyOf({ type, eventId }: Job): string {
  return `${type} ${eventId}`;
}

function getStart({ wait }: Job): number {
  return wait?.until ?? Number.NEGATIVE_INFINITY;
}

/** A wait for the service is kept, because a new record does not end it. */
function merge(a: Job, b: Job): Job {
  const failed = [a, b].find(({ wait }) => wait?.cause === 'channel' || wait?.cause === 'lookup');
  const first = failed ?? (getStart(a) <= getStart(b) ? a : b);
  return { ...first, rank: Math.max(a.rank, b.rank), isRepeat: a.isRepeat || b.isRepeat };
}
