import * as z from 'zod';
import type { Act, PullState } from '#roles/ports/forge/feed.ts';
import { POLL_LIMITS, StatusSchema, TimeSchema, toStatusAct } from '../../shared/polled-thread.ts';
import { IdSchema } from '../../shared/rest.ts';
import { ifChecksReadable } from '../check-access.ts';
import type { RepositoryReader } from './reader.ts';

const SuiteSchema = z.looseObject({
  id: IdSchema,
  status: z.string().nullable(),
  conclusion: z.string().nullable(),
  updated_at: TimeSchema.nullable(),
  app: z.looseObject({ slug: z.string().optional() }).nullable(),
});

/** https://docs.github.com/rest/checks/suites#list-check-suites-for-a-git-reference */
export async function listFinishedSuites(reader: RepositoryReader, { head, branch }: PullState): Promise<Act[]> {
  const options = { listField: 'check_suites', limit: POLL_LIMITS.checks };
  const { items } = await ifChecksReadable(reader.list(`/commits/${head}/check-suites`, SuiteSchema, options));
  return items.flatMap((suite) => {
    if (suite.status !== 'completed' || suite.updated_at === null) return [];
    const sender = { type: 'Bot', login: suite.app?.slug && `${suite.app.slug}[bot]` };
    // The branch of a fork may have the name of one of ours.
    const check_suite = branch === undefined ? { ...suite, head_branch: null } : suite;
    const describe = async () => ({
      name: 'check_suite',
      payload: { action: 'completed', check_suite, sender, repository: await reader.getRepository() },
    });
    // A suite that is run again keeps its id.
    return {
      id: `suite ${suite.id} ${suite.updated_at} ${suite.conclusion}`,
      at: Date.parse(suite.updated_at),
      describe,
    };
  });
}

/** https://docs.github.com/rest/commits/statuses#list-commit-statuses-for-a-reference */
export async function listFinalStatuses(reader: RepositoryReader, { head: sha, branch }: PullState): Promise<Act[]> {
  const { items } = await reader.list(`/commits/${sha}/statuses`, StatusSchema, { limit: POLL_LIMITS.checks });
  const branches = branch === undefined ? [] : [{ name: branch, commit: { sha } }];
  return items
    .filter(({ state }) => state !== 'pending')
    .toReversed()
    .map((status) => toStatusAct({ ...status, sha, branches }, () => reader.getRepository()));
}
