import { messageOf } from '../../../protocols/errors.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import type { Machine, Way } from './machines.ts';

/** Knows the machines of a tailnet. */
export interface ControlServer {
  /** What is asked, for people. */
  readonly name: string;
  /** @throws Error whose message says what to do */
  machines(): Promise<readonly Machine[]>;
  /** Calls the listener when the answer may have changed. Resolves once it no longer does. */
  watch?(changed: () => void, signal: AbortSignal): Promise<void>;
}

/** The list is fetched again after this time even without a hint that it changed. */
const REFRESH_MS = 30_000;

/**
 * The machines of a tailnet as last heard. They count while the control server cannot be asked: machines keep talking to
 * each other without it.
 */
export class MachineList {
  readonly #server: ControlServer;
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #stopped = new AbortController();
  #latest: readonly Machine[] = [];
  #freshUntil = Number.NEGATIVE_INFINITY;
  #isWatched = false;
  #problem: string | undefined;

  constructor(server: ControlServer, { runtime }: { readonly runtime: Pick<Runtime, 'monotonic'> }) {
    this.#server = server;
    this.#runtime = runtime;
  }

  get name(): string {
    return this.#server.name;
  }

  get latest(): readonly Machine[] {
    return this.#latest;
  }

  /** Why `latest` is stale; undefined if it is not. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** @throws Error while nothing was heard yet */
  async refreshed(): Promise<readonly Machine[]> {
    const now = this.#runtime.monotonic();
    if (now < this.#freshUntil) return this.#latest;
    // Set first: a change during the request causes another one.
    this.#freshUntil = now + REFRESH_MS;
    void this.#watch();
    try {
      this.#latest = await this.#server.machines();
      this.#problem = undefined;
    } catch (error) {
      this.#expire();
      this.#problem = messageOf(error);
      if (this.#latest.length === 0) throw error;
    }
    return this.#latest;
  }

  /** Asks also if nothing seems to have changed: ways change without a hint. */
  async ways(): Promise<ReadonlyMap<string, Way>> {
    const machines = await this.#server.machines().catch(() => this.#latest);
    return new Map(machines.flatMap(({ addresses, way }) => addresses.flatMap((at) => (way ? [[at, way]] : []))));
  }

  stop(): void {
    this.#stopped.abort();
  }

  async #watch(): Promise<void> {
    if (this.#isWatched || this.#server.watch === undefined) return;
    this.#isWatched = true;
    await this.#server.watch(() => this.#expire(), this.#stopped.signal);
    this.#isWatched = false;
    // A change may have been missed since.
    this.#expire();
  }

  #expire(): void {
    this.#freshUntil = Number.NEGATIVE_INFINITY;
  }
}
