import { errorMessage } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Machine, OverlayPath } from './machines.ts';

/** Lists the machines of a tailnet. */
export interface ControlServer {
  /** Display name of the server. */
  readonly name: string;
  /** The tags of this machine when the others were last listed, if the server knows which machine this is. */
  readonly ownTags?: readonly string[];
  /** @throws Error with the fix in its message */
  machines(): Promise<readonly Machine[]>;
  /** Calls the listener when the list may have changed. Resolves when the watch ends. */
  watch?(changed: () => void, signal: AbortSignal): Promise<void>;
}

/** The list is fetched again after this time even without a hint that it changed. */
const CACHE_TTL_MS = 30_000;

/**
 * Caches the machines of a tailnet. The stale list is used while the control server is unavailable: machines keep
 * talking to each other without it.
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

  /** @throws Error if no list has been fetched yet */
  async getFresh(): Promise<readonly Machine[]> {
    const now = this.#runtime.monotonic();
    if (now < this.#freshUntil) return this.#latest;
    // Set first: a change during the request causes another one.
    this.#freshUntil = now + CACHE_TTL_MS;
    void this.#watch();
    try {
      this.#latest = await this.#server.machines();
      this.#problem = undefined;
    } catch (error) {
      this.#expire();
      this.#problem = errorMessage(error);
      if (this.#latest.length === 0) throw error;
    }
    return this.#latest;
  }

  /** Bypasses the cache, because paths change without notification. */
  async fetchPaths(): Promise<ReadonlyMap<string, OverlayPath>> {
    const machines = await this.#server.machines().catch(() => this.#latest);
    return new Map(
      machines.flatMap(({ addresses, way }) => addresses.flatMap((address) => (way ? [[address, way]] : []))),
    );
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
