import type { EventId } from '#protocols/ids.ts';
import { SAME_ACT_RULE } from '../policy/same-act.ts';
import { type EventHistoryParts, loadEventHistory } from '../replica/queries/event-histories.ts';
import type { EventHistory } from '../replica/tables/event-history.ts';
import { getRow } from '../replica/tables/rows.ts';
import type { RoutingResult } from './routing/routes.ts';

export function createSameActRouting(trust: RoutingResult['trust']): RoutingResult {
  return { trust, rules: [SAME_ACT_RULE], demands: [], repeated: [], priority: 'low' };
}

/**
 * Detects events that report the same act. An App and a repository may each have a webhook, and two aggregators may
 * take in both deliveries at the same time. The first of these events to be decided counts.
 */
export class ActDeduplicator {
  readonly #parts: EventHistoryParts;
  /** By act: the event that is being decided, whose decision is not in the tables yet. */
  readonly #deciding = new Map<string, EventId>();

  constructor(parts: EventHistoryParts) {
    this.#parts = parts;
  }

  /**
   * Runs a step of an event.
   * @param step receives whether the act was decided, or is being decided, with another event
   */
  async runStep<T>(history: EventHistory, step: (isDuplicate: boolean) => Promise<T>): Promise<T> {
    const { act, eventId, distribution } = history;
    if (act === undefined || distribution !== undefined) return step(false);
    if ((this.#deciding.get(act) ?? eventId) !== eventId) return step(true);
    this.#deciding.set(act, eventId);
    try {
      return await step(await this.#isDecided(act, eventId));
    } finally {
      this.#deciding.delete(act);
    }
  }

  async #isDecided(act: string, eventId: EventId): Promise<boolean> {
    const others = (getRow(this.#parts.tables, 'acts', act) ?? []).filter((id) => id !== eventId);
    const histories = await Promise.all(others.map((id) => loadEventHistory(id, this.#parts)));
    return histories.some(({ distribution }) => distribution !== undefined && distribution.rule !== SAME_ACT_RULE);
  }
}
