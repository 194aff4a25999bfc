import { compareText } from '#protocols/ids.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import { isNewHead, isPullRequestProposed } from '../../policy/forges/forges.ts';
import type { TableOp } from '../../ports/store/tables.ts';
import { byType, type EntryOf, type Projection, put, type RowReader } from './projection.ts';
import { findUrlRow, repositoryIdKey } from './repository-keys.ts';

interface DatedName {
  readonly name: string;
  readonly at: number;
}

/** All repositories by the ids of their forges, and the names they have had. */
export const REPOSITORIES: Projection = {
  name: 'repositories',
  version: 2,
  tables: ['repositories', 'repository_names'],
  // A few rows per repository, which stay valid longer than the events they come from.
  keeps: () => true,
  project: byType({
    event: ({ record }, rows) => {
      const { event, at } = record;
      const key = repositoryIdKey(event);
      if (key === undefined) return [];
      const name = event.data.knownAs ?? event.repository;
      const names = new Set([name, event.repository].map((each) => each.toLowerCase()));
      return [
        ...projectRepository(key, { name, at }, record, rows),
        ...[...names].flatMap((each) => projectName(key, { name: each, at }, rows)),
      ];
    },
  }),
};

function projectRepository(
  key: string,
  named: DatedName,
  { event }: EntryOf<'event'>['record'],
  rows: RowReader,
): readonly TableOp[] {
  const known = rows.get('repositories', key);
  const older = findUrlRow(event, (each) => rows.get('repositories', each));
  let first: DatedName = known ?? named;
  for (const each of [named, older]) if (each !== undefined && compareAge(each, first) < 0) first = each;
  const isRequest =
    parseForgeHost(event.repository) !== undefined && (isPullRequestProposed(event) || isNewHead(event));
  const isNewer = known?.reviewed === undefined || compareAge(named, known.reviewed) > 0;
  const reviewed = isRequest && isNewer ? named : known?.reviewed;
  if (first === known && reviewed === known.reviewed) return [];
  return [put('repositories', key, { name: first.name, at: first.at, ...(reviewed && { reviewed }) })];
}

function projectName(repository: string, { name, at }: DatedName, rows: RowReader): readonly TableOp[] {
  const holders = rows.get('repository_names', name) ?? [];
  const before = holders.find((one) => one.repository === repository);
  if (before !== undefined && before.at <= at) return [];
  const all = [...holders.filter((one) => one !== before), { repository, at }];
  all.sort((a, b) => a.at - b.at || compareText(a.repository, b.repository));
  return [put('repository_names', name, all)];
}

function compareAge(a: DatedName, b: DatedName): number {
  return a.at - b.at || compareText(a.name, b.name);
}
