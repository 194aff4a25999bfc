import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectTests } from '../../../scripts/ci/collect-tests.ts';

const paths = [
  'test/e2e/dev.test.ts',
  'test/e2e/one-review.test.ts',
  'test/unit/c.integration.test.ts',
  'test/host/clone.test.ts',
  'test/cluster/job.test.ts',
  'test/tailnet/join.test.ts',
  'test/mesh/links.test.ts',
  'test/layers.test.ts',
  'test/fakes/disk.ts',
  'test/golden/a.txt',
  'test/unit/b.test.ts',
  'test/unit/a.test.ts',
  'test/mesh/rejoin.slow.test.ts',
];

const cases = [
  {
    id: 'without a filter the suite `test` runs, quick ones first',
    filters: [],
    chosen: [
      'test/unit/a.test.ts',
      'test/unit/b.test.ts',
      'test/e2e/one-review.test.ts',
      'test/mesh/links.test.ts',
      'test/layers.test.ts',
    ],
  },
  { id: 'a file', filters: ['test/unit/b.test.ts'], chosen: ['test/unit/b.test.ts'] },
  {
    id: 'a folder, with its slow tests',
    filters: ['test/mesh'],
    chosen: ['test/mesh/links.test.ts', 'test/mesh/rejoin.slow.test.ts'],
  },
  { id: 'a part of a path', filters: ['layers'], chosen: ['test/layers.test.ts'] },
  {
    id: 'two filters',
    filters: ['layers', 'rejoin'],
    chosen: ['test/mesh/rejoin.slow.test.ts', 'test/layers.test.ts'],
  },
  { id: 'a part of a path never reaches a cluster', filters: ['job'], chosen: [] },
  { id: 'what npm run test:host names', filters: ['test/host'], chosen: ['test/host/clone.test.ts'] },
  { id: 'a folder of real parts by its name', filters: ['test/cluster'], chosen: ['test/cluster/job.test.ts'] },
  {
    id: 'a file of real parts by its name',
    filters: ['test/tailnet/join.test.ts'],
    chosen: ['test/tailnet/join.test.ts'],
  },
  {
    id: 'one file of those that a script names',
    filters: ['test/unit', 'test/unit/a.test.ts'],
    chosen: ['test/unit/a.test.ts'],
  },
  { id: 'what is not there', filters: ['nothing'], chosen: [] },
];

for (const { id, filters, chosen } of cases) {
  test(`scripts / collect tests / ${id}`, () => {
    assert.deepEqual(selectTests(paths, filters), chosen);
  });
}
