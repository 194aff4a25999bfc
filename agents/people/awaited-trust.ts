import { BoundedMap } from '#lib/bounded-map.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { AuthorPermission } from '#protocols/repositories/permission.ts';
import { isFromForge } from '#roles/policy/forges/forges.ts';
import { findUnconfirmedAuthor } from '#roles/policy/trust.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getAuthorLookup } from '#roles/replica/queries/permissions.ts';
import { listRecordPositions } from '#roles/replica/tables/record-positions.ts';

export interface AwaitedTrustParts {
  readonly tables: Pick<Tables, 'get'>;
  readonly runtime: Pick<Runtime, 'monotonic'>;
  /** True if some node of the org can ask the repository's forge. */
  readonly canAsk: (repository: string) => boolean;
}

interface Waiter {
  readonly id: EventId;
  /** Monotonic milliseconds. */
  readonly until: number;
}

/** A lookup takes about one second. After this time the author is treated as untrusted. */
export const ANSWER_WAIT_MS = 20_000;
/** Time for an event whose wait has ended to be decided. */
const DECISION_MS = 1_000;
const ORDER_POLL_MS = 50;
const MAX_SUBJECTS = 10_000;

/**
 * Holds the decision about an apparently untrusted author's event until GitHub has reported their permission (T6).
 * Later events of the subject wait behind it, so that they keep their order (W2).
 */
export class AwaitedTrust {
  readonly #parts: AwaitedTrustParts;
  /** By subject, oldest first. */
  readonly #queues = new BoundedMap<string, readonly Waiter[]>(MAX_SUBJECTS);

  constructor(parts: AwaitedTrustParts) {
    this.#parts = parts;
  }

  /** Monotonic milliseconds at which to ask again; undefined if the event can be decided. */
  waitDeadline(event: MeshEvent): number | undefined {
    const lacksAnswer = this.#lacksAnswer(event);
    const queue = this.#listUndecided(event.subject);
    if (!lacksAnswer && (queue.length === 0 || !isFromForge(event))) return undefined;
    const now = this.#parts.runtime.monotonic();
    const index = queue.findIndex(({ id }) => id === event.id);
    const own = queue[index] ?? { id: event.id, until: now + ANSWER_WAIT_MS };
    if (index < 0) this.#store(event.subject, [...queue, own]);
    if (lacksAnswer && now < own.until) return own.until;
    const earlier = index < 0 ? queue : queue.slice(0, index);
    return earlier.some(({ until }) => now < until + DECISION_MS) ? now + ORDER_POLL_MS : undefined;
  }

  /** Returns the permission of an apparently untrusted author; undefined for all other authors. */
  describeAuthor(event: MeshEvent): AuthorPermission | undefined {
    const login = findUnconfirmedAuthor(event);
    if (login === undefined) return undefined;
    const lookup = getAuthorLookup(event, this.#parts.tables);
    if (lookup?.problem !== undefined) return { login, problem: lookup.problem };
    if (lookup !== undefined) return { login, permission: lookup.permission };
    const problem = this.#parts.canAsk(event.repository)
      ? `GitHub did not respond to any node within ${ANSWER_WAIT_MS / 1_000} s`
      : 'no node has a GitHub credential';
    return { login, problem };
  }

  #lacksAnswer(event: MeshEvent): boolean {
    const { tables, canAsk } = this.#parts;
    if (findUnconfirmedAuthor(event) === undefined) return false;
    return getAuthorLookup(event, tables) === undefined && canAsk(event.repository);
  }

  #listUndecided(subject: string): readonly Waiter[] {
    const known = this.#queues.get(subject);
    if (known === undefined) return [];
    const { tables } = this.#parts;
    const isUndecided = ({ id }: Waiter) => listRecordPositions(id, tables, { types: ['distribution'] }).length === 0;
    const queue = known.filter(isUndecided);
    this.#store(subject, queue);
    return queue;
  }

  #store(subject: string, queue: readonly Waiter[]): void {
    if (queue.length > 0) this.#queues.set(subject, queue);
    else this.#queues.delete(subject);
  }
}
