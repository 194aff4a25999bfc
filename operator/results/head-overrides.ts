import { listOverrides } from '../../agents/review/overrides/overrides.ts';
import type { HeadOverrideLine } from '../../protocols/api/results.ts';
import type { Tables } from '../../roles/ports/store/tables.ts';
import { getRow } from '../../roles/replica/tables/rows.ts';

/** Returns the overrides of whole commits of a pull request, oldest first. */
export function listHeadOverrides(subject: string, tables: Tables): HeadOverrideLine[] {
  return listOverrides(subject, tables).flatMap(({ eventId: _, ...each }) => ('head' in each ? each : []));
}

/** Returns the override of each pull request that was merged at an overridden commit, newest first. */
export async function loadMergedOverrides(tables: Tables): Promise<(HeadOverrideLine & { subject: string })[]> {
  const merged = (await tables.range('overrides')).flatMap(([subject]) => {
    const pull = getRow(tables, 'pulls', subject);
    const override = listHeadOverrides(subject, tables).find(
      ({ head, base }) => head === pull?.head && base === pull.base,
    );
    return pull?.isMerged && override ? { subject, ...override } : [];
  });
  return merged.sort((a, b) => b.at - a.at);
}
