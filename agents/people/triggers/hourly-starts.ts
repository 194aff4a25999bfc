import type { MeshEvent, Trust } from '#protocols/events/event.ts';
import type { DistributionRecord } from '#protocols/records/record.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { MAX_STARTS_PER_HOUR } from '#protocols/work/triggers.ts';
import { canAgentWrite } from '#roles/policy/allowed-tools.ts';
import { isFailedRun } from '#roles/policy/forges/failed-run.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { isLowerPosition } from '#roles/replica/tables/events.ts';
import { byType, type Projection, put } from '#roles/replica/tables/projection.ts';
import { eachRow } from '#roles/replica/tables/rows.ts';
import { needsWriteAccess } from '../../context/task/outsider.ts';

type Start = NonNullable<DistributionRecord['counted']> & { readonly at: number };

/** Lets the hourly limit outlast a restart. Of rival decisions, the lowest position counts. */
export const COUNTED_STARTS: Projection = {
  name: 'counted-starts',
  version: 2,
  tables: ['counted_starts'],
  project: byType({
    distribution: ({ record: { counted, eventId, revision, at }, position }, rows) =>
      counted !== undefined && revision === 0 && isLowerPosition(position, rows.get('counted_starts', eventId))
        ? [put('counted_starts', eventId, { ...position, ...counted, at })]
        : [],
  }),
};

/** Returns the share of the hourly limit that an event uses. */
export function findShare(event: MeshEvent, trust: Trust) {
  const { id, repository, data } = event;
  const by = canAgentWrite(trust) || needsWriteAccess(event) ? 'trusted' : 'untrusted';
  // Each job may report its failure, and the runs for one commit have a limit of their own.
  const cause = (isFailedRun(event) && data.check?.headSha) || id;
  return { share: `${repository} ${by}`, cause, limit: MAX_STARTS_PER_HOUR[by] };
}

/** The counted starts of the last hour, by all orchestrators. */
export class HourlyStarts {
  readonly #starts = new Map<string, Start>();
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  async load(tables: Tables): Promise<void> {
    for await (const [id, row] of eachRow(tables, 'counted_starts')) if (this.#isRecent(row)) this.#starts.set(id, row);
  }

  add({ eventId, counted, revision, at }: DistributionRecord): void {
    if (counted === undefined || revision > 0) return;
    for (const [id, start] of this.#starts) if (!this.#isRecent(start)) this.#starts.delete(id);
    this.#starts.set(eventId, { ...counted, at });
  }

  /** Omits the cause itself, whose event is decided again if its record could not be written. */
  countOthers(general: string, { share, cause }: Pick<Start, 'share' | 'cause'>): number {
    const same = this.#starts
      .values()
      .filter((each) => each.share === share && each.generals.includes(general) && this.#isRecent(each));
    return new Set(same.map((each) => each.cause).filter((each) => each !== cause)).size;
  }

  #isRecent({ at }: Start): boolean {
    return this.#now() - at < HOUR_MS;
  }
}
