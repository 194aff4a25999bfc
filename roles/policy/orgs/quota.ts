import { DAY_MS } from '#protocols/time.ts';
import type { OrgQuota } from '../../ports/orgs/org-policy.ts';

const UNITS = { offers: 'offers', bytes: 'bytes', tokens: 'tokens', usd: 'USD' } as const satisfies Record<
  keyof OrgQuota,
  string
>;
const QUOTA_KEYS = ['offers', 'bytes', 'tokens', 'usd'] as const satisfies readonly (keyof OrgQuota)[];

export interface QuotaProblem {
  /** Shown to both orgs. */
  readonly reason: string;
  /** Wall-clock milliseconds of the next midnight in UTC. Absent if a new day does not help. */
  readonly until?: number;
}

/**
 * Returns why another org may not use more today; undefined if it may.
 *
 * @param used what it has used since midnight in UTC
 * @param next what the next task is known to need; an exhausted quota stops work even if this is unknown
 * @param now wall-clock milliseconds
 */
export function findQuotaProblem(
  used: OrgQuota,
  quota: OrgQuota,
  next: OrgQuota,
  now: number,
): QuotaProblem | undefined {
  const exceeded = QUOTA_KEYS.flatMap((name) => {
    const limit = quota[name];
    const [before, more] = [used[name] ?? 0, next[name] ?? 0];
    return limit === undefined || (before < limit && before + more <= limit) ? [] : [{ name, limit, before, more }];
  });
  const neverFits = exceeded.find(({ limit, more }) => limit === 0 || more > limit);
  const worst = neverFits ?? exceeded[0];
  if (worst === undefined) return undefined;
  const { name, limit, before, more } = worst;
  const dailyQuota = `the quota of ${limit} ${UNITS[name]} a day`;
  if (neverFits !== undefined) return { reason: `${dailyQuota} is too small for this task` };
  const until = (Math.floor(now / DAY_MS) + 1) * DAY_MS;
  if (before >= limit) return { reason: `${dailyQuota} is used up`, until };
  return { reason: `${dailyQuota} would be exceeded: ${before} are used, and this task needs ${more}`, until };
}
