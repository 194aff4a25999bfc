import { DAY_MS } from '../../../protocols/time.ts';
import type { OrgQuota } from '../../ports/org-policy.ts';

const UNITS = { offers: 'offers', bytes: 'bytes', tokens: 'tokens', usd: 'USD' } as const satisfies Record<
  keyof OrgQuota,
  string
>;
const AMOUNTS = ['offers', 'bytes', 'tokens', 'usd'] as const satisfies readonly (keyof OrgQuota)[];

export interface QuotaProblem {
  /** For both orgs. */
  readonly reason: string;
  /** Wall-clock milliseconds of the next midnight in UTC. Absent if a new day does not help. */
  readonly until?: number;
}

/**
 * Returns why another org may not use more today; undefined if it may.
 *
 * @param used what it has used since midnight in UTC
 * @param next what the next task is known to take; a quota that is used up ends work even if this is unknown
 * @param now wall-clock milliseconds
 */
export function quotaProblem(used: OrgQuota, quota: OrgQuota, next: OrgQuota, now: number): QuotaProblem | undefined {
  const over = AMOUNTS.flatMap((name) => {
    const limit = quota[name];
    const [before, more] = [used[name] ?? 0, next[name] ?? 0];
    return limit === undefined || (before < limit && before + more <= limit) ? [] : [{ name, limit, before, more }];
  });
  const hopeless = over.find(({ limit, more }) => limit === 0 || more > limit);
  const worst = hopeless ?? over[0];
  if (worst === undefined) return undefined;
  const { name, limit, before, more } = worst;
  const quotaOfDay = `the quota of ${limit} ${UNITS[name]} a day`;
  if (hopeless !== undefined) return { reason: `${quotaOfDay} is too small for this task` };
  const until = (Math.floor(now / DAY_MS) + 1) * DAY_MS;
  if (before >= limit) return { reason: `${quotaOfDay} is used up`, until };
  return { reason: `${quotaOfDay} has too little left: ${before} are used, and this task needs ${more}`, until };
}
