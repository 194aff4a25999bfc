import { setTimeout as delay } from 'node:timers/promises';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { buildEventId } from '../../protocols/ids.ts';

/** Values of `EventLine.state` that are outcomes. */
const ENDED: ReadonlySet<string> = new Set(['done', 'partly', 'dead']);
const AGAIN_MS = 100;
/** Number of stories requested at once, and per round, to spare the nodes that report them. */
const WIDTH = 8;
const AT_MOST = 64;

/**
 * Knows which events have an outcome. The orchestrators stream outcomes; those missed while they were down are
 * requested.
 */
export class Settlement {
  readonly #mesh: DevMesh;
  readonly #tellers: readonly string[];
  readonly #ended = new Set<string>();
  readonly #stop = new AbortController();

  constructor(mesh: DevMesh, tellers: readonly string[]) {
    this.#mesh = mesh;
    this.#tellers = tellers;
  }

  follow(): void {
    for (const name of this.#tellers) void this.#listen(name);
  }

  stop(): void {
    this.#stop.abort();
  }

  open(deliveries: readonly string[]): string[] {
    return deliveries.filter((delivery) => !this.#ended.has(buildEventId('github', delivery)));
  }

  /** Requests some missing outcomes, and returns the events that are still open. */
  async ask(deliveries: readonly string[]): Promise<string[]> {
    const open = this.open(deliveries);
    // Selects another part of a long list each time; the stream covers the rest.
    const from = Math.floor(Math.random() * Math.max(1, open.length - AT_MOST + 1));
    const left = open.slice(from, from + AT_MOST);
    for (let at = 0; at < left.length; at += WIDTH) {
      await Promise.all(left.slice(at, at + WIDTH).map((delivery) => this.#askOne(buildEventId('github', delivery))));
    }
    return this.open(open);
  }

  /**
   * Resolves with the open events when there are none left, when the time is up, or when `idleMs` passed without an
   * outcome.
   */
  async wait(deliveries: readonly string[], limits: { deadlineMs?: number; idleMs?: number }): Promise<string[]> {
    const { deadlineMs = Number.POSITIVE_INFINITY, idleMs = Number.POSITIVE_INFINITY } = limits;
    const until = performance.now() + deadlineMs;
    let open = this.open(deliveries);
    let movedAt = performance.now();
    while (open.length > 0 && performance.now() < until && performance.now() < movedAt + idleMs) {
      await delay(AGAIN_MS);
      const left = await this.ask(open);
      if (left.length < open.length) movedAt = performance.now();
      open = left;
    }
    return open;
  }

  async #askOne(id: string): Promise<void> {
    for (const name of this.#tellers) {
      const story = await this.#mesh
        .client(name)
        .explain(id)
        .catch(() => undefined);
      if (story?.settled === undefined) continue;
      this.#ended.add(id);
      return;
    }
  }

  async #listen(name: string): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      try {
        for await (const { eventId, state } of this.#mesh.client(name).tail({}, signal)) {
          if (ENDED.has(state)) this.#ended.add(eventId);
        }
      } catch {
        // The node was killed; its stream is resumed once it is back.
      }
      await delay(AGAIN_MS, undefined, { signal }).catch(() => undefined);
    }
  }
}
