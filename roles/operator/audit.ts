import type * as z from 'zod';
import type {
  AUDIT_ENDPOINTS,
  AuditLine,
  AuditQuery,
  EffectLine,
  EffectsQuerySchema,
} from '../../protocols/audit-view.ts';
import type { Handlers } from '../../protocols/endpoint.ts';
import { generalOfSlot, isShortFor } from '../../protocols/ids.ts';
import type { Runtime } from '../ports/runtime.ts';
import { KEY_SEPARATOR, sortable, type Tables } from '../ports/tables.ts';
import { isOfRepository, knownSubject } from '../replica/repository-names.ts';
import { decodeRow, getRow, type Row, rangeRows } from '../replica/rows.ts';
import { type VerifyParts, verifyStored } from './verify/verify.ts';

const DAY_MS = 86_400_000;

export interface AuditParts extends VerifyParts {
  readonly runtime: Pick<Runtime, 'wall'>;
}

export interface AuditQuestion extends Omit<AuditQuery, 'limit' | 'since'> {
  readonly limit: number;
  readonly since?: number | undefined;
  /** Wall-clock milliseconds. */
  readonly now: number;
}

/** Answers what agents did. */
export function auditApi({ runtime, ...parts }: AuditParts): Handlers<typeof AUDIT_ENDPOINTS> {
  return {
    audit: (query) => auditLines({ ...query, now: runtime.wall() }, parts.tables),
    auditVerify: (query) => verifyStored({ ...query, now: runtime.wall() }, parts),
    effects: (query) => effectLines(query, parts.tables),
  };
}

/** Returns the newest matching actions of agents of the whole org, as far as this node knows, oldest first. */
export async function auditLines(
  { limit, since, subject: named, general, now }: AuditQuestion,
  tables: Tables,
): Promise<AuditLine[]> {
  const subject = named === undefined ? undefined : knownSubject(named, tables);
  const after = sortable(Math.max(0, since ?? now - DAY_MS));
  const rows = await rangeRows(tables, 'agent_actions_created_at', { after });
  const lines: AuditLine[] = [];
  for (const [key, by] of rows.toReversed()) {
    const line = lineOf(key.slice(key.indexOf(KEY_SEPARATOR) + 1), by, tables);
    if (line === undefined || (subject !== undefined && line.subject !== subject)) continue;
    if (general !== undefined && line.general !== general) continue;
    lines.push(line);
    if (lines.length >= limit) break;
  }
  return lines.reverse();
}

function lineOf(id: string, by: Row<'agent_actions_created_at'>, tables: Tables): AuditLine | undefined {
  const row = getRow(tables, 'agent_actions', id);
  if (row === undefined) return undefined;
  const { conversation_id: subject, agent_type, action_type: action, payload, created_at: at } = row;
  const who = by === true ? { general: agent_type } : { general: generalOfSlot(by.slot), ...by };
  return { id, at, action, ...who, ...(subject !== null && { subject }), payload };
}

type EffectsFilter = z.output<typeof EffectsQuerySchema>;

/** Rows read at once: the table is ordered by event, so all of it is read to find the newest effects. */
const PAGE = 1_000;

/** Returns what the whole org wrote outside the mesh, as far as this node knows, newest first. */
export async function effectLines(filter: EffectsFilter, tables: Tables): Promise<EffectLine[]> {
  let newest: EffectLine[] = [];
  let page = await tables.range('effects', { limit: PAGE });
  while (page.length > 0) {
    const rows = page.flatMap(([, value]) => decodeRow('effects', value) ?? []);
    const lines = rows.flatMap(effectLineOf).filter((line) => isWanted(line, filter, tables));
    newest = [...newest, ...lines].sort((a, b) => b.at - a.at).slice(0, filter.limit);
    const after = page.at(-1)?.[0] ?? '';
    page = await tables.range('effects', { limit: PAGE, after });
  }
  return newest;
}

/** Nothing for an effect that is planned but not confirmed. */
function effectLineOf({ eventId, slot, kind, target, done }: Row<'effects'>): EffectLine[] {
  if (done === undefined) return [];
  const { repository, number } = target;
  const { id, url } = done.ref;
  return [
    {
      ...{ at: done.at, kind, general: generalOfSlot(slot), eventId, slot, id },
      ...(repository !== undefined && { repository: String(repository) }),
      ...(typeof number === 'number' && { number }),
      ...(url !== undefined && { url }),
    },
  ];
}

function isWanted(line: EffectLine, { since = 0, repository, event, general }: EffectsFilter, tables: Tables): boolean {
  return (
    line.at >= since &&
    (general === undefined || line.general === general) &&
    (event === undefined || isShortFor(line.eventId, event)) &&
    (repository === undefined || isOfRepository({ repository: line.repository ?? '' }, repository, tables))
  );
}
