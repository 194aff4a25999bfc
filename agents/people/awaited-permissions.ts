import { BoundedMap } from '#lib/bounded-map.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { PERMISSION_ASKED, PERMISSION_WAIT_MS } from '#protocols/repositories/permission.ts';
import { timestamp } from '#protocols/time.ts';
import { OVERRIDE_REFUSED } from '#protocols/work/override.ts';
import type { Advice, Adviser, DecisionDraft, Standing } from '#roles/orchestrator/adviser.ts';
import type { PeopleOptions } from '#roles/policy/approvers.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { buildPermissionRecord, decideTrust, getPermissionLookup } from '#roles/replica/queries/permissions.ts';
import { listOverrideCommands } from '../review/overrides/override.ts';
import { AwaitedTrust, type AwaitedTrustParts } from './awaited-trust.ts';
import { needsPermissionLookup } from './needed-lookups.ts';
import { getOverrideLookup, listOverrideRefusals } from './override-lookups.ts';

/** Time for a record to be committed. */
const COMMIT_MS = 2_000;
const MAX_EVENTS = 10_000;
/** Actions that end the wait for the forge. */
const ANSWER_TYPES: readonly string[] = [PERMISSION_ASKED, OVERRIDE_REFUSED.type];

export interface AwaitedPermissionsParts extends AwaitedTrustParts {
  readonly journal: Pick<Journal, 'append'>;
  readonly runtime: Pick<Runtime, 'monotonic' | 'wall' | 'log'>;
  /** Returns the nodes of the org, live or not, that have a credential for the repository's forge. */
  readonly listAskers: (repository: string) => readonly NodeCard[];
}

/**
 * Holds the decision about an event until the forge has reported its author's permission. The wait of a command outlasts
 * an outage of the forge, or of the nodes that can ask it.
 */
export class AwaitedPermissions implements Adviser {
  readonly #approvers: PeopleOptions;
  readonly #parts: AwaitedPermissionsParts;
  readonly #trust: AwaitedTrust;
  /** When each event started waiting. */
  readonly #since = new BoundedMap<EventId, number>(MAX_EVENTS);

  constructor(approvers: PeopleOptions, parts: AwaitedPermissionsParts) {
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

  #overrideDeadline(event: MeshEvent): number | undefined {
    const { tables, runtime, listAskers } = this.#parts;
    if (listOverrideCommands(event).length === 0 || listAskers(event.repository).length === 0) return undefined;
    if (getOverrideLookup(event.id, tables) !== undefined || listOverrideRefusals(event.id, tables).length > 0)
      return undefined;
    const deadline = this.#waitsSince(event) + PERMISSION_WAIT_MS;
    return runtime.monotonic() < deadline ? deadline : undefined;
  }

  /** Only a recorded lookup ends this wait. Without one, the event's association would decide. */
  #approvalDeadline(event: MeshEvent): number | undefined {
    const { tables, runtime, listAskers } = this.#parts;
    if (!needsPermissionLookup(event, tables, this.#approvers)) return undefined;
    const askers = listAskers(event.repository);
    if (askers.length === 0 || getPermissionLookup(event.id, tables) !== undefined) return undefined;
    const canConfirm = askers.some((card) => this.#approvers.mayVouch?.(card) ?? true);
    const deadline = this.#waitsSince(event) + (canConfirm ? PERMISSION_WAIT_MS : COMMIT_MS);
    if (runtime.monotonic() < deadline) return deadline;
    const problem = canConfirm ? 'the forge did not respond in time' : 'only generals have a credential for the forge';
    this.#recordFailure(event, problem);
    return runtime.monotonic() + COMMIT_MS;
  }

  #waitsSince({ id }: MeshEvent): number {
    return this.#since.getOrInsertComputed(id, () => this.#parts.runtime.monotonic());
  }

  #recordFailure(event: MeshEvent, problem: string): void {
    const { journal, runtime } = this.#parts;
    const { id: eventId, actor: login, repository } = event;
    runtime.log.warn({ eventId, problem }, 'cannot confirm the permission of a person, so their comment has no effect');
    journal
      .append(buildPermissionRecord(event, 'approval', { login, repository, problem }, timestamp(runtime)))
      .catch((error: unknown) =>
        runtime.log.warn({ eventId, problem: errorMessage(error) }, 'cannot record a failed lookup; will retry'),
      );
  }
}
