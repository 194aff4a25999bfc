import { BoundedMap } from '../../lib/bounded-map.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import type { EventId } from '../../protocols/ids.ts';
import type { AuthorPermission } from '../../protocols/repositories/permission.ts';
import { type ApproverOptions, canApprove } from '../policy/approvers.ts';
import { getNewCommentOrReview, getPermissionLookup, needsPermissionLookup } from '../replica/queries/permissions.ts';
import { AwaitedTrust, type AwaitedTrustParts } from './awaited-trust.ts';

/** A lookup takes about one second, or five through another node. After this time, the event's own data decides. */
export const APPROVER_WAIT_MS = 20_000;
/** Without the lookup these people cannot approve, so waiting longer costs nothing and outlasts a short outage. */
export const OTHERS_WAIT_MS = 600_000;
const MAX_EVENTS = 10_000;

/** Limits how long the decision about an event waits for the lookup of its author's permissions. */
export class AwaitedPermissions {
  readonly #approvers: ApproverOptions;
  readonly #parts: AwaitedTrustParts;
  readonly #trust: AwaitedTrust;
  /** When each event started waiting. */
  readonly #since = new BoundedMap<EventId, number>(MAX_EVENTS);

  constructor(approvers: ApproverOptions, parts: AwaitedTrustParts) {
    this.#approvers = approvers;
    this.#parts = parts;
    this.#trust = new AwaitedTrust(parts);
  }

  /** Monotonic milliseconds; undefined if no answer is needed, it has arrived, nobody can ask, or the time is up. */
  waitDeadline(event: MeshEvent): number | undefined {
    return this.#approvalDeadline(event) ?? this.#trust.waitDeadline(event);
  }

  describeAuthor(event: MeshEvent): AuthorPermission | undefined {
    return this.#trust.describeAuthor(event);
  }

  #approvalDeadline(event: MeshEvent): number | undefined {
    const { tables, runtime, canAsk } = this.#parts;
    if (!needsPermissionLookup(event, tables, this.#approvers)) return undefined;
    if (getPermissionLookup(event.id, tables) !== undefined || !canAsk(event.repository)) {
      this.#since.delete(event.id);
      return undefined;
    }
    const now = runtime.monotonic();
    const deadline = this.#startWait(event.id, now) + this.#chooseTimeout(event);
    return now < deadline ? deadline : undefined;
  }

  #chooseTimeout(event: MeshEvent): number {
    const statement = getNewCommentOrReview(event);
    return statement !== undefined && canApprove(event, statement, this.#approvers) ? APPROVER_WAIT_MS : OTHERS_WAIT_MS;
  }

  #startWait(id: EventId, now: number): number {
    const since = this.#since.get(id);
    if (since !== undefined) return since;
    this.#since.set(id, now);
    return now;
  }
}
