import type { Result } from '#protocols/work/result.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { describeUnread, listFileNotes } from '../../repository/diff/changed-files.ts';
import { listOverrides } from './overrides.ts';

/** Code of a file → login of the person who accepted it. */
export type Acceptances = ReadonlyMap<string, string>;

type Coverage = Pick<Result, 'incomplete' | 'caveats'>;

/** Returns the files of a pull request that maintainers have accepted (W14). */
export function getAcceptances(subject: string, tables: Pick<Tables, 'get'>): Acceptances {
  const overrides = listOverrides(subject, tables).filter((each) => 'codes' in each);
  return new Map(overrides.toReversed().flatMap(({ codes, by }) => codes.map((code) => [code, by] as const)));
}

/** Returns a review in which the accepted files are named, and no longer wait. It is the same object if none is. */
export function applyAcceptances<T extends Coverage>(review: T, acceptances: Acceptances): T {
  const { incomplete, caveats = [] } = review;
  const accepted = incomplete?.waiting?.filter(({ code }) => acceptances.has(code)) ?? [];
  if (incomplete?.waiting === undefined || accepted.length === 0) return review;
  const notes = [...Map.groupBy(accepted, ({ code }) => acceptances.get(code))].flatMap(([by, files]) =>
    listFileNotes(`Accepted by ${by} without a review`, files),
  );
  const waiting = incomplete.waiting.filter((file) => !accepted.includes(file));
  const unread = describeUnread(waiting, incomplete.unread?.of ?? waiting.length);
  return {
    ...review,
    incomplete: waiting[0] && { ...incomplete, cause: waiting[0].cause, unread, waiting },
    caveats: [...caveats, ...notes],
  };
}
