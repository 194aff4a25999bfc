import type { Obstacle } from '../../../roles/ports/border.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';

/** A partner calls again within a minute, so what is older is over. */
const KEPT_MS = 90_000;

/** Stands for callers whose org is not known. */
const ANYBODY = '';

/** Remembers the last obstacle of each cause that callers and callees of an org met here. */
export class Obstacles {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #seen = new Map<string, Map<Obstacle['cause'], { readonly at: number; readonly obstacle: Obstacle }>>();

  constructor(runtime: Pick<Runtime, 'monotonic'>) {
    this.#runtime = runtime;
  }

  /** @param org one that the policy names, so that strangers cannot fill the memory */
  note(obstacle: Obstacle, org = ANYBODY): void {
    const ofOrg = this.#seen.get(org) ?? new Map();
    this.#seen.set(org, ofOrg.set(obstacle.cause, { at: this.#runtime.monotonic(), obstacle }));
  }

  of(org: string): Obstacle[] {
    const since = this.#runtime.monotonic() - KEPT_MS;
    const seen = [org, ANYBODY].flatMap((name) => [...(this.#seen.get(name)?.values() ?? [])]);
    return seen.filter(({ at }) => at > since).map(({ obstacle }) => obstacle);
  }

  forget(org: string): void {
    this.#seen.delete(org);
  }
}
