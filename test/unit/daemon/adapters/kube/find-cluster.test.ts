import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { test } from 'node:test';
import { findCluster } from '../../../../../daemon/adapters/kube/find-cluster.ts';
import { RequestContext } from '../../../../../daemon/adapters/kube/package.js';

/** A kubeconfig whose cluster and user have the names that every other has. */
function buildConfig(name: string, current?: string): string {
  return JSON.stringify({
    'current-context': current,
    contexts: [{ name, context: { cluster: 'kubernetes', user: 'admin' } }],
    clusters: [{ name: 'kubernetes', cluster: { server: `https://${name}.test` } }],
    users: [{ name: 'admin', user: { token: name } }],
  });
}

/** @param files undefined for one that is missing */
function load(...files: readonly (string | undefined)[]) {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'kubeconfig-'));
  const paths = files.map((text, at) => {
    const path = join(dir.path, `${at}`);
    if (text !== undefined) writeFileSync(path, text);
    return path;
  });
  return findCluster(paths.join(delimiter));
}

test('kubeconfig / the first file wins, for the context, the cluster and the user', async () => {
  const config = load(buildConfig('first', 'first'), buildConfig('second', 'second'));
  assert.deepEqual([config.getCurrentContext(), config.getCurrentCluster()?.server], ['first', 'https://first.test']);
  const headers: string[] = [];
  const request = new RequestContext('https://first.test', 'GET');
  request.setHeaderParam = (_name, value) => void headers.push(value);
  await config.applySecurityAuthentication(request);
  assert.deepEqual(headers, ['Bearer first']);
});

test('kubeconfig / missing and empty files are skipped, and a later file supplies what is unset', () => {
  const config = load(undefined, '', '# nothing\n', buildConfig('first'), buildConfig('second', 'second'));
  assert.deepEqual([config.getCurrentContext(), config.getCurrentCluster()?.server], ['second', 'https://first.test']);
  assert.throws(() => load(undefined, buildConfig('first')), { code: 'cluster-unknown', message: /current context/ });
});
