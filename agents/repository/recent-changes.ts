import type { MeshEvent } from '#protocols/events/event.ts';
import { isDeploymentStatus } from '#roles/policy/forges/forges.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { eachListed } from '#roles/replica/queries/listed-events.ts';
import { EVENT_LISTS } from '#roles/replica/tables/event-lists.ts';
import { identifyChange, isOriginal } from '#roles/replica/tables/listed-change.ts';
import { isInRepository } from '#roles/replica/tables/repository-names.ts';
import type { Row } from '#roles/replica/tables/rows.ts';

export interface RecentChange {
  readonly kind: 'deployment' | 'merge' | 'alert';
  readonly event: MeshEvent;
}

export interface ChangeQuery {
  /** `owner/name`. An alert belongs to the repository that one of its labels names. */
  readonly repository?: string;
  /** Part of the name of a repository, of an environment, of a title, or of a label of an alert. */
  readonly service?: string;
  /** Wall-clock milliseconds. */
  readonly since: number;
  /** Default: no limit. */
  readonly until?: number;
}

export interface RecentChanges {
  /** Newest first. Each deployment and each group of alerts appears once, with its latest state. */
  readonly changes: readonly RecentChange[];
  /** Older events in the period were not read. */
  readonly isCut: boolean;
  /** Whether any deployment was received in the period, whichever repository or service it was of. */
  readonly hasDeployments: boolean;
}

/** For each kind, so that a storm of alerts does not hide the deployment before it. */
const MAX_LOADED_EVENTS = 300;

/** Returns the deployments, merges and alerts of this org that the node has events of. */
export async function listRecentChanges(query: ChangeQuery, parts: EventHistoryParts): Promise<RecentChanges> {
  const { rows, ...scan } = await findRows(query, parts);
  const changes: RecentChange[] = [];
  for (const { kind, row } of rows) {
    const { event } = await loadEventHistory(row.eventId, parts);
    if (event !== undefined && isOriginal(event) && matches(event, query)) changes.push({ kind, event });
  }
  changes.sort((a, b) => Date.parse(b.event.time) - Date.parse(a.event.time));
  const latest = new Map<string, RecentChange>();
  for (const change of changes) latest.getOrInsertComputed(identifyChange(change.event), () => change);
  return { changes: [...latest.values()], ...scan };
}

async function findRows({ repository, since }: ChangeQuery, { tables }: EventHistoryParts) {
  const rows: { readonly kind: RecentChange['kind']; readonly row: Row<'events'> }[] = [];
  const counts = { deployment: 0, merge: 0, alert: 0 };
  let hasDeployments = false;
  for await (const row of eachListed(EVENT_LISTS.changes, tables)) {
    if (row.at < since) break;
    const kind = isDeploymentStatus(row) ? 'deployment' : 'merge';
    hasDeployments ||= kind === 'deployment';
    const isWanted = repository === undefined || isInRepository({ repository: row.repository }, repository, tables);
    if (isWanted && ++counts[kind] <= MAX_LOADED_EVENTS) rows.push({ kind, row });
  }
  for await (const row of eachListed(EVENT_LISTS.notifications, tables)) {
    if (row.at < since || ++counts.alert > MAX_LOADED_EVENTS) break;
    rows.push({ kind: 'alert', row });
  }
  return { rows, isCut: Math.max(...Object.values(counts)) > MAX_LOADED_EVENTS, hasDeployments };
}

function matches(event: MeshEvent, { repository, service = '', since, until = Infinity }: ChangeQuery): boolean {
  const { alert, deployment, pullRequest } = event.data;
  const time = Date.parse(event.time);
  // The time of an alert is when it began, which may be long ago.
  if (time > until || (time < since && alert === undefined)) return false;
  const labels = Object.values(alert?.labels ?? {}).map((value) => value.toLowerCase());
  if (alert !== undefined && repository !== undefined && !labels.includes(repository.toLowerCase())) return false;
  const texts = [event.repository, deployment?.environment, pullRequest?.title, ...labels];
  return texts.some((text) => text?.toLowerCase().includes(service.toLowerCase()));
}
