import type * as z from 'zod';
import { loadDecisions } from '#agents/people/audit/table.ts';
import type { AUDIT_ENDPOINTS, AuditQuery, EffectLine, EffectsQuerySchema } from '#protocols/api/audit.ts';
import type { Handlers } from '#protocols/api/endpoint.ts';
import type { Page } from '#protocols/api/page.ts';
import { abbreviatesId, generalOfSlot } from '#protocols/ids.ts';
import type { AuditLine } from '#protocols/records/audit-line.ts';
import { DAY_MS, timestamp } from '#protocols/time.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { compareKeys, KEY_SEPARATOR, newestFirst, sortable, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { isInRepository, resolveKnownSubject } from '#roles/replica/tables/repository-names.ts';
import { eachRow, getRow, type Row } from '#roles/replica/tables/rows.ts';
import { type AuditedSets, listSetActions } from '../definitions/audit.ts';
import { type KeyedItem, paginate, sortAfter } from '../paging.ts';
import { type VerifyParts, verifyStored } from '../verify/verify.ts';
import { type AuditFeedParts, readAuditFeed } from './feed.ts';

export interface AuditParts extends VerifyParts {
  readonly replica: AuditFeedParts['replica'];
  readonly sets: AuditedSets;
  readonly runtime: Pick<Runtime, 'wall'>;
}

export interface AuditFilter extends Omit<AuditQuery, 'limit' | 'since'> {
  readonly limit: number;
  readonly since?: number;
  /** Wall-clock milliseconds. */
  readonly now: number;
}

/** Handlers of the audit endpoints. */
export function createAuditApi({ runtime, ...parts }: AuditParts): Handlers<typeof AUDIT_ENDPOINTS> {
  return {
    audit: (query) => listAuditLines({ ...query, now: runtime.wall() }, parts.tables, parts.sets),
    auditFeed: ({ since = Math.max(0, timestamp(runtime) - DAY_MS), ...query }) =>
      readAuditFeed({ ...query, since }, parts),
    auditVerify: (query) => verifyStored({ ...query, now: runtime.wall() }, parts),
    effects: (query) => listEffectLines(query, parts.tables),
  };
}

/**
 * Returns the newest matching actions and decisions of the whole org, as far as this node knows, oldest first. The next
 * page has older ones.
 */
export async function listAuditLines(
  filter: AuditFilter,
  tables: Tables,
  sets?: AuditedSets,
): Promise<Page<AuditLine>> {
  const { since = filter.now - DAY_MS, general } = filter;
  const subject = filter.subject === undefined ? undefined : resolveKnownSubject(filter.subject, tables);
  const lasting = [...(await loadDecisions(Math.max(0, since), tables)), ...(sets ? listSetActions(sets, since) : [])];
  // A decision is listed once, although its action or its set may still be stored too.
  const others = [...new Map(lasting.map((line) => [line.id, line])).values()]
    .filter(
      (line) =>
        (subject === undefined || line.subject === subject) && (general === undefined || line.general === general),
    )
    .filter(({ id }) => getRow(tables, 'agent_actions', id) === undefined)
    .map((line) => [tableKey(sortable(line.at), line.id), line] as const);
  const page = await paginate('actions', filter, (before) =>
    mergeNewestFirst(
      iterateNewestActions(filter, before, tables),
      others.filter(([key]) => before === '' || compareKeys(key, before) < 0),
    ),
  );
  return { ...page, items: page.items.toReversed() };
}

async function* mergeNewestFirst<T>(
  sorted: AsyncIterable<KeyedItem<T>>,
  others: readonly KeyedItem<T>[],
): AsyncGenerator<KeyedItem<T>> {
  const rest = sortAfter(others, '');
  for await (const item of sorted) {
    yield* rest.splice(rest.findLastIndex(([key]) => compareKeys(key, item[0]) < 0) + 1).reverse();
    yield item;
  }
  yield* rest.reverse();
}

async function* iterateNewestActions(
  { since, subject: subjectName, general, now }: AuditFilter,
  before: string,
  tables: Tables,
): AsyncGenerator<KeyedItem<AuditLine>> {
  const prefix = subjectName === undefined ? '' : tableKey(resolveKnownSubject(subjectName, tables), '');
  const index = subjectName === undefined ? 'agent_actions_created_at' : 'agent_actions_subject';
  const after = prefix + sortable(Math.max(0, since ?? now - DAY_MS));
  for (const [indexed] of (await tables.range(index, { prefix, after })).toReversed()) {
    const key = indexed.slice(prefix.length);
    if (before !== '' && compareKeys(key, before) >= 0) continue;
    const line = readAuditLine(key, tables);
    if (line !== undefined && (general === undefined || line.general === general)) yield [key, line];
  }
}

/** @param key time and id */
function readAuditLine(key: string, tables: Tables): AuditLine | undefined {
  const id = key.slice(key.indexOf(KEY_SEPARATOR) + 1);
  const [row, by] = [getRow(tables, 'agent_actions', id), getRow(tables, 'agent_actions_created_at', key)];
  if (row === undefined || by === undefined) return undefined;
  const { conversation_id: subject, agent_type, action_type: action, payload, created_at: at } = row;
  const who = by === true ? { general: agent_type } : { general: generalOfSlot(by.slot), ...by };
  return { id, at, action, ...who, ...(subject !== null && { subject }), payload };
}

type EffectsFilter = z.output<typeof EffectsQuerySchema>;

/** Returns what the whole org wrote outside the mesh, as far as this node knows, newest first. */
export function listEffectLines(filter: EffectsFilter, tables: Tables): Promise<Page<EffectLine>> {
  // The table is ordered by event, so all of it is read. Only what can still be on the page stays in memory.
  return paginate('effects', filter, async (after) => {
    let newest: KeyedItem<EffectLine>[] = [];
    for await (const [key, row] of eachRow(tables, 'effects')) {
      const matching = toEffectLines(row).filter((line) => matchesFilter(line, filter, tables));
      newest.push(...matching.map((line) => [tableKey(newestFirst(line.at), key), line] as const));
      if (newest.length > 2 * filter.limit) newest = sortAfter(newest, after).slice(0, filter.limit + 1);
    }
    return sortAfter(newest, after);
  });
}

/** Returns no line for an effect that is planned but not confirmed. */
function toEffectLines({ eventId, slot, kind, target, done }: Row<'effects'>): EffectLine[] {
  if (done === undefined) return [];
  const { repository, number } = target;
  const { id, url } = done.ref;
  return [
    {
      at: done.at,
      kind,
      general: generalOfSlot(slot),
      eventId,
      slot,
      id,
      ...(repository !== undefined && { repository: String(repository) }),
      ...(typeof number === 'number' && { number }),
      url,
    },
  ];
}

function matchesFilter(
  line: EffectLine,
  { since = 0, repository, event, general }: EffectsFilter,
  tables: Tables,
): boolean {
  return (
    line.at >= since &&
    (general === undefined || line.general === general) &&
    (event === undefined || abbreviatesId(line.eventId, event)) &&
    (repository === undefined || isInRepository({ repository: line.repository ?? '' }, repository, tables))
  );
}
