import { MeshError } from '#protocols/errors.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import type { DistributionRecord } from '#protocols/records/record.ts';
import type { Runtime } from '../ports/runtime.ts';

/** How long a caller waits for the owner's decision. */
const DECISION_TIMEOUT_MS = 10_000;

export interface DecisionWait {
  /** Rejects with `request-timeout` or `request-invalid`. */
  readonly record: Promise<DistributionRecord>;
  stop(): void;
}

/** Callers that wait for the decision about an event, whichever node owns it. */
export class DecisionWaits {
  readonly #runtime: Runtime;
  readonly #waiting = new Map<EventId, Set<PromiseWithResolvers<DistributionRecord>>>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** @param owner named in the timeout error */
  begin(id: EventId, owner: PeerId | undefined): DecisionWait {
    const wait = Promise.withResolvers<DistributionRecord>();
    const { promise, reject } = wait;
    const waiting = this.#waiting.get(id) ?? new Set();
    this.#waiting.set(id, waiting.add(wait));
    const facts = { peer: owner ?? 'unknown', ms: DECISION_TIMEOUT_MS };
    const cancel = this.#runtime.after(DECISION_TIMEOUT_MS, () =>
      reject(
        new MeshError('request-timeout', facts, {
          fix: 'The event is stored, and is routed when an orchestrator is available. Run `mindmesh status` to check the orchestrators.',
        }),
      ),
    );
    // Avoids an unhandled rejection if the decision already existed and nobody awaits this promise.
    promise.catch(() => undefined);
    const stop = () => {
      cancel();
      waiting.delete(wait);
      if (waiting.size === 0 && this.#waiting.get(id) === waiting) this.#waiting.delete(id);
    };
    return { record: promise, stop };
  }

  onDecision(record: DistributionRecord): void {
    for (const { resolve } of this.#waiting.get(record.eventId) ?? []) resolve(record);
  }

  /** An event fails before its decision only if that is too large to store. */
  onFailure(id: EventId): void {
    const problem = 'the event needs more tasks than one decision can hold: name fewer generals or clusters';
    for (const { reject } of this.#waiting.get(id) ?? []) reject(new MeshError('request-invalid', { problem }));
  }
}
