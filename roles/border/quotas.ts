import { sumBy } from '#lib/sum.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { QuotaState } from '#protocols/orgs/border.ts';
import { orgUsageAccount, parseRequestingOrg, toRequestEventId } from '#protocols/orgs/lent-work.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { APPROVAL_GENERAL } from '#protocols/reserved-names.ts';
import { DAY_MS, formatUtcDay } from '#protocols/time.ts';
import { findQuotaProblem, type QuotaProblem } from '../policy/orgs/quota.ts';
import { plaintextSize } from '../policy/sealed-text.ts';
import type { OrgPolicy } from '../ports/orgs/org-policy.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Journal } from '../ports/store/journal.ts';
import type { Tables } from '../ports/store/tables.ts';
import { getRow, rangeRows } from '../replica/tables/rows.ts';
import { createSpendReader } from '../replica/tables/usage.ts';

export interface QuotasParts {
  readonly policy: Pick<OrgPolicy, 'quotaOf'>;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall'>;
}

/** Part of a day's tokens and money that each open task reserves, because its cost is still unknown. */
const RESERVED_SHARE = 0.05;
/** By then a task may have ended, and what it cost is known. */
const RETRY_MS = 30_000;

/** Valid until the day ends or the quota changes. */
interface QuotaNote {
  readonly problem: QuotaProblem;
  /** The day and the limits. */
  readonly terms: string;
}

/** Tracks the usage of other orgs from the records of all nodes, so that any node can take over the counting. */
export class Quotas {
  readonly #parts: QuotasParts;
  /**
   * Day → org → size of each event that it sent, by event id. Includes yesterday and tomorrow: clocks differ, and one
   * that is corrected may cross midnight backwards.
   */
  readonly #received = new Map<string, Map<string, Map<string, number>>>();
  /** Org → events that generals work on, or soon will. */
  readonly #working = new Map<string, Set<EventId>>();
  /** Org → the smallest task for which the quota did not cover a model call. */
  readonly #shortages = new Map<string, QuotaNote & { readonly bytes: number }>();
  /** Org → why its last offer was declined. */
  readonly #declined = new Map<string, QuotaNote>();

  constructor(parts: QuotasParts) {
    this.#parts = parts;
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) {
        if (decoded.ok && decoded.record.type === 'event') this.count(decoded.record.event, decoded.record.at);
        if (decoded.ok && decoded.record.type === 'done') this.#noteShortage(decoded.record);
      }
    });
  }

  /** Counts the recent and the open events from before this start. */
  async start(): Promise<void> {
    const { journal, tables } = this.#parts;
    for (const [id, row] of await rangeRows(tables, 'ids', { prefix: 'org-' })) {
      const isCounted = this.#isRecent(formatUtcDay(row.at)) || getRow(tables, 'open', id) !== undefined;
      const decoded = isCounted ? await journal.read(row) : undefined;
      if (decoded?.ok && decoded.record.type === 'event') this.count(decoded.record.event, row.at);
    }
  }

  /** Counts an event of another org. Must be called before it is stored, because many may come at once. */
  count(event: MeshEvent, at = this.#parts.runtime.wall()): void {
    const org = parseRequestingOrg(event.id);
    if (org === undefined) return;
    if (event.data.asked?.generals?.includes(APPROVAL_GENERAL) !== true) {
      this.#working.getOrInsertComputed(org, () => new Set()).add(event.id);
    }
    // An event that follows an approval is the same task, and was counted with its first event.
    const day = formatUtcDay(at);
    if (event.causationid !== undefined || !this.#isRecent(day)) return;
    for (const past of this.#received.keys()) if (!this.#isRecent(past)) this.#received.delete(past);
    const orgs = this.#received.getOrInsertComputed(day, () => new Map());
    orgs.getOrInsertComputed(org, () => new Map()).set(event.id, measureSentBytes(event));
  }

  /** Reverts `count` for an event that could not be stored. */
  forget({ id }: Pick<MeshEvent, 'id'>): void {
    const org = parseRequestingOrg(id) ?? '';
    this.#working.get(org)?.delete(id);
    for (const orgs of this.#received.values()) orgs.get(org)?.delete(id);
  }

  /** Returns the number of the org's tasks that are running or queued. */
  countOpenTasks(org: string): number {
    const { tables } = this.#parts;
    const working = this.#working.get(org) ?? new Set();
    for (const id of working) {
      const isStored = getRow(tables, 'ids', id) !== undefined;
      if (isStored && getRow(tables, 'open', id) === undefined) working.delete(id);
    }
    return working.size;
  }

  /** Returns why the org may not send an event of this size now; undefined if it may. */
  findProblem(org: string, bytes: number): QuotaProblem | undefined {
    const { policy, runtime } = this.#parts;
    const quota = policy.quotaOf(org);
    const now = runtime.wall();
    const used = this.#computeUsage(org);
    const open = this.countOpenTasks(org);
    const next = { offers: 1, bytes };
    const reserved = (limit = 0) => open * RESERVED_SHARE * limit;
    const tokens = used.tokens + reserved(quota.tokens);
    const usd = used.usd + reserved(quota.usd);
    const isReserved = findQuotaProblem({ ...used, tokens, usd }, quota, next, now) !== undefined;
    const retryLater = { reason: 'the rest of the daily quota is reserved for open tasks', until: now + RETRY_MS };
    const shortage = this.#getCurrent(this.#shortages, org);
    const problem =
      findQuotaProblem(used, quota, next, now) ?? (shortage && bytes >= shortage.bytes ? shortage.problem : undefined);
    if (problem === undefined) this.#declined.delete(org);
    else this.#declined.set(org, { problem, terms: this.#formatTerms(org) });
    return problem ?? (isReserved ? retryLater : undefined);
  }

  stateOf(org: string): QuotaState {
    return { limits: this.#parts.policy.quotaOf(org), used: this.#computeUsage(org) };
  }

  /** Returns why the quota last held back a task of the org, unless the quota or the day has changed since. */
  reasonOf(org: string): string | undefined {
    return (this.#getCurrent(this.#declined, org) ?? this.#getCurrent(this.#shortages, org))?.problem.reason;
  }

  /**
   * Only the node that calls the model knows what a call may cost. Once the quota did not cover one, tasks of that size
   * are declined, so that nobody approves them in vain.
   */
  #noteShortage({ eventId, at, result: { incomplete } }: Extract<MeshRecord, { type: 'done' }>): void {
    const org = parseRequestingOrg(eventId);
    const isSpent = incomplete?.cause === 'quota';
    if (org === undefined || (!isSpent && incomplete?.cause !== 'quota-size') || formatUtcDay(at) !== this.#today())
      return;
    const sizes = [...this.#received.values()].flatMap((orgs) => orgs.get(org)?.get(toRequestEventId(eventId)) ?? []);
    const [bytes] = sizes;
    if (bytes === undefined || bytes > (this.#getCurrent(this.#shortages, org)?.bytes ?? bytes)) return;
    const problem = isSpent
      ? {
          reason: 'the remaining daily quota is too small for a model call',
          until: (Math.floor(at / DAY_MS) + 1) * DAY_MS,
        }
      : { reason: 'the daily quota is too small for a model call on a task of this size' };
    this.#shortages.set(org, { problem, bytes, terms: this.#formatTerms(org) });
  }

  #getCurrent<T extends QuotaNote>(notes: ReadonlyMap<string, T>, org: string): T | undefined {
    const note = notes.get(org);
    return note?.terms === this.#formatTerms(org) ? note : undefined;
  }

  #formatTerms(org: string): string {
    return JSON.stringify([this.#today(), this.#parts.policy.quotaOf(org)]);
  }

  #computeUsage(org: string) {
    const { tables } = this.#parts;
    const received = this.#received.get(this.#today())?.get(org) ?? new Map<string, number>();
    const { tokens, nanoUsd } = createSpendReader(tables, () => this.#today())({
      scope: 'repository',
      name: orgUsageAccount(org),
    });
    const bytes = sumBy([...received.values()], (size) => size);
    return { offers: received.size, bytes, tokens, usd: nanoUsd / 1e9 };
  }

  #isRecent(day: string): boolean {
    return day >= formatUtcDay(this.#parts.runtime.wall() - DAY_MS);
  }

  #today(): string {
    return formatUtcDay(this.#parts.runtime.wall());
  }
}

/** Returns the size of what another org sent as JSON, in bytes. */
export function measureSentBytes({ data }: { readonly data: Partial<MeshEvent['data']> }): number {
  const { asked: _asked, lentTo, ...sent } = data;
  return lentTo?.sealed === undefined ? Buffer.byteLength(JSON.stringify(sent)) : plaintextSize(lentTo.sealed.text);
}
