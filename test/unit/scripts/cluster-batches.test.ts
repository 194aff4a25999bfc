import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planBatches } from '../../../scripts/rigs/cluster/batches.ts';

const paths = (...names: string[]) => names.map((name) => `test/cluster/${name}.test.ts`);
const FILES = paths('daemons', 'installs/helm', 'jobs', 'lease', 'outages/api-server');

test('scripts / cluster batches / only files that mostly wait share a cluster', () => {
  assert.deepEqual(planBatches(FILES, false), [
    { files: paths('jobs', 'lease'), cluster: '' },
    { files: paths('installs/helm'), cluster: '-helm' },
    { files: paths('daemons'), cluster: '-daemons' },
    { files: paths('outages/api-server'), cluster: undefined },
  ]);
});

test('scripts / cluster batches / a cluster that is kept serves all files that leave it intact', () => {
  assert.deepEqual(planBatches(FILES, true), [
    { files: paths('daemons', 'jobs', 'lease'), cluster: '' },
    { files: paths('installs/helm'), cluster: '-helm' },
    { files: paths('outages/api-server'), cluster: undefined },
  ]);
});
