import assert from 'node:assert/strict';
import test from 'node:test';
import { chooseHomeCluster } from '../../../../../agents/runs/controller/home-cluster.ts';

const CLUSTERS = ['prod-us', 'prod-eu', 'lab'];
const repositories = Array.from({ length: 300 }, (_, i) => `acme/repo-${i}`);

test('runs / home cluster / is the same for any order of the configuration and any case of the name', () => {
  for (const repository of repositories) {
    const home = chooseHomeCluster(repository, CLUSTERS, []);
    assert.equal(chooseHomeCluster(repository.toUpperCase(), [...CLUSTERS.toReversed(), 'lab'], []), home);
  }
});

test('runs / home cluster / repositories are spread, and a new cluster moves only those that become its own', () => {
  const before = repositories.map((repository) => chooseHomeCluster(repository, CLUSTERS, []));
  for (const cluster of CLUSTERS) assert.ok(before.filter((home) => home === cluster).length > 60, cluster);
  const after = repositories.map((repository) => chooseHomeCluster(repository, [...CLUSTERS, 'new'], []));
  for (const [i, home] of after.entries()) assert.ok(home === before[i] || home === 'new');
});

test('runs / home cluster / the first matching rule decides, even for a cluster outside the list', () => {
  const rules = [
    { repository: 'acme/special', cluster: 'lab' },
    { repository: 'Acme/*', cluster: 'prod-eu' },
    { repository: 'acme/special', cluster: 'prod-us' },
  ];
  assert.equal(chooseHomeCluster('acme/special', CLUSTERS, rules), 'lab');
  assert.equal(chooseHomeCluster('ACME/other', CLUSTERS, rules), 'prod-eu');
  assert.equal(chooseHomeCluster('globex/other', ['only'], rules), 'only');
});

test('runs / home cluster / without clusters there is none', () => {
  assert.equal(chooseHomeCluster('acme/app', [], []), undefined);
});
