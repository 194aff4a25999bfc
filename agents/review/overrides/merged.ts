import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { Override } from './overrides.ts';
import { getHeadOverride } from './overrides.ts';

type Reader = Pick<Tables, 'get'>;

export interface MergedPull {
  readonly subject: string;
  readonly row: Row<'pulls'>;
  readonly override: Override;
}

/** Whether a pull request gets reviews. An override only postpones the review, so a merge does not end it (W14). */
export function isReviewable(
  subject: string,
  { state, merged, base, head }: Pick<ForgePullRequest, 'merged' | 'base' | 'head'> & { readonly state: string },
  tables: Reader,
): boolean {
  return (
    state !== 'closed' || (merged && getHeadOverride(subject, { base: base.ref, head: head.sha }, tables) !== undefined)
  );
}

/** Returns the stored description of a pull request that gets reviews. */
export function getReviewablePull(subject: string, tables: Reader): Row<'pulls'> | undefined {
  const row = getRow(tables, 'pulls', subject);
  return row?.isOpen ? row : findMergedByOverride(subject, tables)?.row;
}

/** @param prefix of the subjects */
export async function listMergedByOverride(tables: Tables, prefix = ''): Promise<MergedPull[]> {
  return (await tables.range('overrides', { prefix })).flatMap(
    ([subject]) => findMergedByOverride(subject, tables) ?? [],
  );
}

function findMergedByOverride(subject: string, tables: Reader): MergedPull | undefined {
  const row = getRow(tables, 'pulls', subject);
  const override = row?.isMerged ? getHeadOverride(subject, row, tables) : undefined;
  return row && override && { subject, row, override };
}
