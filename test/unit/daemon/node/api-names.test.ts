import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withResolvedNames } from '../../../../daemon/node/api/names.ts';
import type { OperatorApi } from '../../../../daemon/web/http/routes/operator.ts';
import { eventRecord } from '../../../fakes/records.ts';
import { openTemporaryReplica } from '../../../support/temporary-replica.ts';

test('names / the overview takes a repository as its forge shows it', async (t) => {
  const { append, tables } = await openTemporaryReplica(t);
  const repository = 'git.example.com/acme/shop';
  const source = `https://${repository}`;
  await append(eventRecord(1, {}, { repository, source, subject: `${repository}#1`, data: { repositoryId: 1 } }));
  const echo = { overview: async (query: unknown) => query } as unknown as OperatorApi;
  for (const typed of ['acme/shop', source])
    assert.deepEqual(await withResolvedNames(echo, tables).overview({ days: 7, repository: typed }), {
      days: 7,
      repository,
    });
});
