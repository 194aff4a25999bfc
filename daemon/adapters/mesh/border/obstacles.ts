import type { ConnectionProblem } from '#roles/ports/orgs/border.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

/** A partner redials within a minute, so an older obstacle is stale. */
const OBSTACLE_TTL_MS = 90_000;

/** Key for callers whose org is unknown. */
const UNKNOWN_ORG = '';

/** Remembers the latest obstacle of each cause for inbound and outbound connections of an org. */
export class Obstacles {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #seen = new Map<
    string,
    Map<ConnectionProblem['cause'], { readonly at: number; readonly obstacle: ConnectionProblem }>
  >();

  constructor(runtime: Pick<Runtime, 'monotonic'>) {
    this.#runtime = runtime;
  }

  /** @param org one that the policy names, so that unauthenticated callers cannot exhaust memory */
  record(obstacle: ConnectionProblem, org = UNKNOWN_ORG): void {
    const byCause = this.#seen.get(org) ?? new Map();
    this.#seen.set(org, byCause.set(obstacle.cause, { at: this.#runtime.monotonic(), obstacle }));
  }

  list(org: string): ConnectionProblem[] {
    const since = this.#runtime.monotonic() - OBSTACLE_TTL_MS;
    const seen = [org, UNKNOWN_ORG].flatMap((name) => [...(this.#seen.get(name)?.values() ?? [])]);
    return seen.filter(({ at }) => at > since).map(({ obstacle }) => obstacle);
  }

  forget(org: string): void {
    this.#seen.delete(org);
  }
}
