import { readdirSync, readFileSync } from 'node:fs';
import { median } from './median.ts';
import { childrenSeconds } from './process-cpu.ts';

/**
 * Processor time by process and kind of thread, such as `general main`; `programs` are those that it starts, such as
 * git. Empty on systems other than Linux.
 */
export type ByThread = Readonly<Record<string, number>>;

/** Names that Node gives its threads. LevelDB compacts in a thread that inherits the name of libuv's. */
const KINDS: Readonly<Record<string, string>> = {
  'node-MainThread': 'main',
  WorkerThread: 'reader',
  'node-V8Worker': 'V8',
  'libuv-worker': 'store',
};

/** By the name of a process, or of several that are added up. */
type Pids = Readonly<Record<string, number | readonly number[]>>;

/** Adds up what the threads of some processes use while a benchmark works. */
export class ThreadCpu {
  readonly #pids: Pids;
  readonly #nanos = new Map<string, number>();

  constructor(pids: Pids) {
    this.#pids = pids;
  }

  async during<T>(work: () => Promise<T>): Promise<T> {
    this.#add(-1);
    const result = await work();
    this.#add(1);
    return result;
  }

  microsPer(events: number): ByThread {
    const each = [...this.#nanos].map(([name, nanos]) => [name, Math.round(nanos / 1_000 / events)] as const);
    return Object.fromEntries(each.filter(([, micros]) => micros > 0));
  }

  #add(sign: 1 | -1): void {
    if (process.platform !== 'linux') return;
    const all = Object.entries(this.#pids).flatMap(([name, pids]) => [pids].flat().map((pid) => ({ name, pid })));
    const add = (key: string, nanos: number) => this.#nanos.set(key, (this.#nanos.get(key) ?? 0) + sign * nanos);
    for (const { name, pid } of all) {
      add(`${name} programs`, childrenSeconds(pid) * 1e9);
      for (const thread of readdirSync(`/proc/${pid}/task`)) {
        const read = (file: string) => readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'utf8');
        const key = `${name} ${KINDS[read('comm').trim()] ?? 'other'}`;
        // Its first field is the time on a processor.
        add(key, Number.parseInt(read('schedstat'), 10));
      }
    }
  }
}

/** Returns the round with the median total: medians of single threads would not add up. */
export function medianRound(rounds: readonly ByThread[]): ByThread {
  const middle = median(rounds.map(totalOf));
  return rounds.find((round) => totalOf(round) === middle) ?? {};
}

export function totalOf(micros: ByThread): number {
  return Object.values(micros).reduce((sum, each) => sum + each, 0);
}

export function describeThreads(micros: ByThread): string {
  return `${totalOf(micros)} µs (${Object.entries(micros)
    .map(([name, each]) => `${name} ${each}`)
    .join(', ')})`;
}
