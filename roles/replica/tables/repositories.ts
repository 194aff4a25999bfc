import { compareText } from '../../../protocols/ids.ts';
import { byType, type Projection, put } from './projection.ts';
import { repositoryIdKey } from './repository-names.ts';

/** All repositories by GitHub's ids, and the names they have had. */
export const REPOSITORIES: Projection = {
  name: 'repositories',
  version: 1,
  tables: ['repositories', 'repository_names'],
  // A few rows per repository, which stay valid longer than the events they come from.
  keeps: () => true,
  project: byType({
    event: ({ record: { event, at } }, rows) => {
      const repository = repositoryIdKey(event);
      if (repository === undefined) return [];
      const name = event.data.knownAs ?? event.repository;
      const known = rows.get('repositories', repository);
      const isFirst = known === undefined || at < known.at || (at === known.at && name < known.name);
      const names = [...new Set([name, event.repository].map((each) => each.toLowerCase()))];
      return [
        ...(isFirst ? [put('repositories', repository, { name, at })] : []),
        ...names.flatMap((each) => {
          const holders = rows.get('repository_names', each) ?? [];
          const before = holders.find((one) => one.repository === repository);
          if (before !== undefined && before.at <= at) return [];
          const all = [...holders.filter((one) => one !== before), { repository, at }];
          return [
            put(
              'repository_names',
              each,
              all.sort((a, b) => a.at - b.at || compareText(a.repository, b.repository)),
            ),
          ];
        }),
      ];
    },
  }),
};
