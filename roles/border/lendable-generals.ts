import { sumBy } from '#lib/sum.ts';
import { errorMessage } from '#protocols/errors.ts';
import { findGeneralKind, hasTrait } from '#protocols/generals.ts';
import { GENERAL_NAME } from '#protocols/manifest.ts';
import { BORDER_LIMITS, type BorderReply } from '#protocols/orgs/border.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import type { OfferedGeneral } from '#protocols/presence.ts';
import type { Border } from '../ports/orgs/border.ts';
import type { OrgPolicy } from '../ports/orgs/org-policy.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { QuotaPauses } from './quota-pauses.ts';

type GeneralSummaries = Extract<BorderReply, { type: 'generals' }>['generals'];

/** A general of another org, and how a node here offers it. */
export interface LendableGeneral {
  readonly org: string;
  /** Its name there. */
  readonly general: string;
  readonly offered: OfferedGeneral;
}

export interface LendableGeneralsParts {
  readonly border: Pick<Border, 'ask'>;
  readonly policy: Pick<OrgPolicy, 'orgs' | 'isShared' | 'isAlwaysPublished' | 'onChange'>;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
  /** Gets the quota that each org reports. */
  readonly pauses?: Pick<QuotaPauses, 'report' | 'pauseOf'>;
  /** Called with the whole list after each change. */
  readonly changed: (generals: readonly LendableGeneral[]) => void;
}

/** Each running task keeps a request open, and offers need requests too. */
const MAX_TASKS = BORDER_LIMITS.requests / 2;
/**
 * Maximum number of generals that this node offers for all orgs together. Their list is part of each presence, which is
 * limited to 48 KiB (`LIMITS.gossipBytes`).
 */
const MAX_GENERALS = 64;
/** Bounds of the poll interval for an org. It doubles while the reply is unchanged or missing. */
const POLL_MS = { min: 1_000, max: 60_000, paused: 5_000 } as const;

/**
 * Tracks which generals other orgs offer to this one, as far as the policy shares anything with them. Keeps an org's
 * last reply while it is unreachable: its tasks then wait for it.
 */
export class LendableGenerals {
  readonly #parts: LendableGeneralsParts;
  readonly #reported = new Map<string, GeneralSummaries>();
  readonly #timers = new Map<string, () => void>();
  readonly #shutdown = new AbortController();
  #announced = '[]';

  constructor(parts: LendableGeneralsParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#parts.policy.onChange(() => this.#reconcile());
    this.#reconcile();
  }

  stop(): void {
    this.#shutdown.abort();
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
  }

  /** Polls an org again soon, to get its current quota. */
  refresh(org: string): void {
    if (this.#timers.has(org)) this.#schedulePoll(POLL_MS.min, org);
  }

  /** Starts polling orgs that were added to the policy, and forgets those that were removed. */
  #reconcile(): void {
    if (this.#shutdown.signal.aborted) return;
    const known = new Set(this.#parts.policy.orgs().map(({ name }) => name));
    for (const [org, cancel] of this.#timers) {
      if (known.has(org)) continue;
      cancel();
      this.#timers.delete(org);
      this.#reported.delete(org);
    }
    for (const org of known) if (!this.#timers.has(org)) this.#schedulePoll(0, org);
    this.#announce();
  }

  #schedulePoll(ms: number, org: string): void {
    this.#timers.get(org)?.();
    const cancel = this.#parts.runtime.after(ms, () => void this.#poll(org, Math.max(ms, POLL_MS.min / 2)));
    this.#timers.set(org, cancel);
  }

  async #poll(org: string, lastDelayMs: number): Promise<void> {
    const { border, runtime, pauses } = this.#parts;
    let hasChanged = false;
    try {
      const reply = await border.ask(org, { type: 'generals' }, this.#shutdown.signal);
      if (reply.type === 'generals' && this.#timers.has(org)) {
        this.#reported.set(org, reply.generals);
        pauses?.report(org, reply.quota);
      }
      hasChanged = this.#announce();
    } catch (error) {
      runtime.log.debug({ org, problem: errorMessage(error) }, 'cannot list the generals of a partner org');
    }
    const maxMs = pauses?.pauseOf(org) === undefined ? POLL_MS.max : POLL_MS.paused;
    const nextMs = hasChanged ? POLL_MS.min : Math.min(maxMs, 2 * lastDelayMs);
    if (!this.#shutdown.signal.aborted && this.#timers.has(org)) this.#schedulePoll(nextMs, org);
  }

  /** Returns whether the list has changed. */
  #announce(): boolean {
    const all = [...this.#reported].flatMap(([org, reported]) => this.#toLendable(org, reported));
    const generals = all.slice(0, MAX_GENERALS);
    const announced = JSON.stringify(generals);
    if (announced === this.#announced) return false;
    this.#announced = announced;
    this.#parts.changed(generals);
    return true;
  }

  /** One general may run in several clusters of the org, which decides where the work goes. */
  #toLendable(org: string, reported: GeneralSummaries): LendableGeneral[] {
    const isUsable = (name: string) => GENERAL_NAME.test(name) && this.#parts.policy.isShared(org, name);
    const names = [...new Set(reported.map(({ name }) => name))].filter(isUsable);
    return names.map((general) => {
      const sum = sumBy(reported, ({ name, capacity }) => (name === general ? capacity : 0));
      const capacity = Math.min(sum, MAX_TASKS);
      const specialisations = [...(findGeneralKind(general)?.specialisations ?? [])];
      const name = borrowedName(general, org);
      const reviews = hasTrait(general, 'reviews-commits') && { reviews: true as const };
      const published = this.#parts.policy.isAlwaysPublished(org, general) && { published: true as const };
      const offered = { name, specialisations, concurrency: capacity, capacity, ...reviews, ...published };
      return { org, general, offered };
    });
  }
}
