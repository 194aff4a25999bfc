import type { MeshEvent } from '../../protocols/event.ts';
import type { EventId } from '../../protocols/ids.ts';
import { accountOf, askingOrgOf } from '../../protocols/lent-work.ts';
import { APPROVAL_GENERAL } from '../../protocols/reserved-names.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { type QuotaProblem, quotaProblem } from '../policy/orgs/quota.ts';
import { sizeOfSealed } from '../policy/sealed-text.ts';
import type { Journal } from '../ports/journal.ts';
import type { OrgPolicy } from '../ports/org-policy.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Tables } from '../ports/tables.ts';
import { getRow, rangeRows } from '../replica/tables/rows.ts';
import { dayOf, spentOn } from '../replica/tables/usage.ts';

export interface QuotasParts {
  readonly policy: Pick<OrgPolicy, 'quotaOf'>;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall'>;
}

/** Part of a day's tokens and money that each open task reserves, because its cost is still unknown. */
const RESERVED = 0.05;
/** By then a task may have ended, and what it cost is known. */
const SOON_MS = 30_000;

/** Counts what other orgs use, from the records of all nodes. So any node can go on when another one counted before. */
export class Quotas {
  readonly #parts: QuotasParts;
  /**
   * Day → org → size of each event that it brought, by event id. It has yesterday and tomorrow too: clocks differ, and
   * one that is corrected may cross midnight backwards.
   */
  readonly #brought = new Map<string, Map<string, Map<string, number>>>();
  /** Org → events that generals work on, or soon will. */
  readonly #working = new Map<string, Set<EventId>>();

  constructor(parts: QuotasParts) {
    this.#parts = parts;
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) {
        if (decoded.ok && decoded.record.type === 'event') this.count(decoded.record.event, decoded.record.at);
      }
    });
  }

  /** Counts what came before this start, and what is still open. */
  async start(): Promise<void> {
    const { journal, tables } = this.#parts;
    for (const [id, row] of await rangeRows(tables, 'ids', { prefix: 'org-' })) {
      const isCounted = this.#isRecent(dayOf(row.at)) || getRow(tables, 'open', id) !== undefined;
      const decoded = isCounted ? await journal.read(row) : undefined;
      if (decoded?.ok && decoded.record.type === 'event') this.count(decoded.record.event, row.at);
    }
  }

  /** Counts an event of another org. Must be called before it is stored, because many may come at once. */
  count(event: MeshEvent, at = this.#parts.runtime.wall()): void {
    const org = askingOrgOf(event.id);
    if (org === undefined) return;
    if (event.data.asked?.generals?.includes(APPROVAL_GENERAL) !== true) {
      this.#working.set(org, (this.#working.get(org) ?? new Set()).add(event.id));
    }
    // An event that follows an approval is the same task, and was counted with its first event.
    const day = dayOf(at);
    if (event.causationid !== undefined || !this.#isRecent(day)) return;
    for (const past of this.#brought.keys()) if (!this.#isRecent(past)) this.#brought.delete(past);
    const orgs = this.#brought.getOrInsertComputed(day, () => new Map());
    orgs.getOrInsertComputed(org, () => new Map()).set(event.id, sizeOf(event));
  }

  /** Takes back what `count` did for an event that could not be stored. */
  forget({ id }: Pick<MeshEvent, 'id'>): void {
    const org = askingOrgOf(id) ?? '';
    this.#working.get(org)?.delete(id);
    for (const orgs of this.#brought.values()) orgs.get(org)?.delete(id);
  }

  /** Returns how many tasks of the org generals work on, or soon will. */
  workingFor(org: string): number {
    const { tables } = this.#parts;
    const working = this.#working.get(org) ?? new Set();
    for (const id of working) {
      const isStored = getRow(tables, 'ids', id) !== undefined;
      if (isStored && getRow(tables, 'open', id) === undefined) working.delete(id);
    }
    return working.size;
  }

  /** Returns why the org may not bring an event of this size now; undefined if it may. */
  problemOf(org: string, bytes: number): QuotaProblem | undefined {
    const { policy, runtime } = this.#parts;
    const quota = policy.quotaOf(org);
    const now = runtime.wall();
    const used = this.#usedBy(org);
    const open = this.workingFor(org);
    const next = { offers: 1, bytes };
    const reserved = (limit = 0) => open * RESERVED * limit;
    const tokens = used.tokens + reserved(quota.tokens);
    const usd = used.usd + reserved(quota.usd);
    const isReserved = quotaProblem({ ...used, tokens, usd }, quota, next, now) !== undefined;
    const soon = { reason: 'its open tasks may use up its quota of the day', until: now + SOON_MS };
    return quotaProblem(used, quota, next, now) ?? (isReserved ? soon : undefined);
  }

  #usedBy(org: string) {
    const { tables } = this.#parts;
    const brought = this.#brought.get(this.#today())?.get(org) ?? new Map<string, number>();
    const { tokens, nanoUsd } = spentOn(tables, () => this.#today())({ scope: 'repository', name: accountOf(org) });
    const bytes = [...brought.values()].reduce((sum, each) => sum + each, 0);
    return { offers: brought.size, bytes, tokens, usd: nanoUsd / 1e9 };
  }

  #isRecent(day: string): boolean {
    return day >= dayOf(this.#parts.runtime.wall() - DAY_MS);
  }

  #today(): string {
    return dayOf(this.#parts.runtime.wall());
  }
}

/** Returns the size of what another org sent as JSON, in bytes. */
export function sizeOf({ data }: { readonly data: Partial<MeshEvent['data']> }): number {
  const { asked: _asked, lentTo, ...sent } = data;
  return lentTo?.sealed === undefined ? Buffer.byteLength(JSON.stringify(sent)) : sizeOfSealed(lentTo.sealed.text);
}
