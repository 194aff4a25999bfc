import { BoundedMap } from '#lib/bounded-map.ts';
import { getOrCreate } from '#lib/get-or-create.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { PERMISSION_ASKED } from '#protocols/repositories/permission.ts';
import { OVERRIDE_REFUSED, OVERRIDE_WAIT_MS } from '#protocols/work/override.ts';
import type { Advice, Adviser, DecisionDraft, Standing } from '#roles/orchestrator/adviser.ts';
import { type ApproverOptions, canApprove } from '#roles/policy/approvers.ts';
import { decideTrust, getNewCommentOrReview, getPermissionLookup } from '#roles/replica/queries/permissions.ts';
import { listOverrideCommands } from '../review/overrides/override.ts';
import { AwaitedTrust, type AwaitedTrustParts } from './awaited-trust.ts';
import { needsPermissionLookup } from './needed-lookups.ts';
import { getOverrideLookup, listOverrideRefusals } from './override-lookups.ts';

/** A lookup takes about one second, or five through another node. After this time, the event's own data decides. */
const APPROVER_WAIT_MS = 20_000;
/** Without the lookup these people cannot approve, so waiting longer costs nothing and outlasts a short outage. */
const OTHERS_WAIT_MS = 600_000;
const MAX_EVENTS = 10_000;
/** Actions that end the wait for the forge. */
const ANSWER_TYPES: readonly string[] = [PERMISSION_ASKED, OVERRIDE_REFUSED.type];

export interface AwaitedPermissionsParts extends AwaitedTrustParts {
  /** True if some node of the org, live or not, looks up the overrides of the repository. */
  readonly hasOverrideReader: (repository: string) => boolean;
}

/** Limits how long the decision about an event waits for the lookup of its author's permissions. */
export class AwaitedPermissions implements Adviser {
  readonly #approvers: ApproverOptions;
  readonly #parts: AwaitedPermissionsParts;
  readonly #trust: AwaitedTrust;
  /** When each event started waiting. */
  readonly #since = new BoundedMap<EventId, number>(MAX_EVENTS);

  constructor(approvers: ApproverOptions, parts: AwaitedPermissionsParts) {
    this.#approvers = approvers;
    this.#parts = parts;
    this.#trust = new AwaitedTrust(parts);
  }

  /** Monotonic milliseconds; undefined if no answer is needed, it has arrived, nobody can ask, or the time is up. */
  awaitsUntil(event: MeshEvent): number | undefined {
    return this.#overrideDeadline(event) ?? this.#approvalDeadline(event) ?? this.#trust.waitDeadline(event);
  }

  describe(event: MeshEvent): Partial<Standing> {
    return { trust: decideTrust(event, this.#parts.tables) };
  }

  /** Records why an apparently untrusted author is trusted or not. */
  decide({ event }: DecisionDraft): Advice | undefined {
    const author = this.#trust.describeAuthor(event);
    return author && { author };
  }

  onRecord(record: MeshRecord): EventId[] | undefined {
    return record.type === 'action' && ANSWER_TYPES.includes(record.actionType) ? [record.eventId] : undefined;
  }

  /** Nothing replaces this answer, so the wait outlasts an outage of the forge or of the nodes that can ask it. */
  #overrideDeadline(event: MeshEvent): number | undefined {
    const { tables, runtime, hasOverrideReader } = this.#parts;
    if (listOverrideCommands(event).length === 0 || !hasOverrideReader(event.repository)) return undefined;
    if (getOverrideLookup(event.id, tables) !== undefined || listOverrideRefusals(event.id, tables).length > 0)
      return undefined;
    const now = runtime.monotonic();
    const deadline = getOrCreate(this.#since, event.id, () => now) + OVERRIDE_WAIT_MS;
    return now < deadline ? deadline : undefined;
  }

  #approvalDeadline(event: MeshEvent): number | undefined {
    const { tables, runtime, canAsk } = this.#parts;
    if (!needsPermissionLookup(event, tables, this.#approvers)) return undefined;
    if (getPermissionLookup(event.id, tables) !== undefined || !canAsk(event.repository)) {
      // The wait for an override that has timed out must not start again.
      if (listOverrideCommands(event).length === 0) this.#since.delete(event.id);
      return undefined;
    }
    const now = runtime.monotonic();
    const deadline = getOrCreate(this.#since, event.id, () => now) + this.#chooseTimeout(event);
    return now < deadline ? deadline : undefined;
  }

  #chooseTimeout(event: MeshEvent): number {
    const statement = getNewCommentOrReview(event);
    return statement !== undefined && canApprove(event, statement, this.#approvers) ? APPROVER_WAIT_MS : OTHERS_WAIT_MS;
  }
}
