import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { renderCommonKeys } from '../../../../../daemon/node/config/common-keys.ts';
import { ENVIRONMENT } from '../../../../../daemon/node/config/environment.ts';
import { FLAGS } from '../../../../../daemon/node/config/flags.ts';
import { listAllKeys, listSettableKeys } from '../../../../../daemon/node/config/keys.ts';
import { loadSettings } from '../../../../../daemon/node/config/load.ts';
import { renderReference } from '../../../../../daemon/node/config/reference.ts';
import { buildConfigRows } from '../../../../../daemon/node/config/view.ts';

const root = resolve(import.meta.dirname, '../../../../..');

test('config / reference / docs/configuration.md is what the schemas say', async () => {
  const text = await readFile(resolve(root, 'docs/configuration.md'), 'utf8');
  assert.equal(text, renderReference(), 'renew it: node scripts/generate/configuration.ts');
});

test('config / reference / every key has a help text, every flag a key', () => {
  assert.deepEqual(
    listAllKeys().filter(({ help, key }) => help === '' && !/^(routes|generals)$/.test(key)),
    [],
  );
  const keys = listSettableKeys().map(({ key }) => key);
  assert.deepEqual(
    [...FLAGS, ...ENVIRONMENT].filter(({ key }) => !keys.includes(key)),
    [],
  );
});

test('config / reference / a common key that does not exist is an error', () => {
  const keys = listAllKeys().filter(({ key }) => key !== 'model.apiKey');
  assert.throws(() => renderCommonKeys(keys), /model\.apiKey does not exist/);
});

test('config / example / mindmesh.example.yaml is valid', async () => {
  const { settings, sources } = await loadSettings({ cwd: root, env: {}, file: 'mindmesh.example.yaml' });
  assert.equal(settings.node.org, 'acme');
  const rows = buildConfigRows(settings, sources);
  assert.ok(rows.some(({ key, source }) => key === 'node.org' && /^mindmesh\.example\.yaml:\d+$/.test(source)));
  assert.deepEqual(rows.find(({ key }) => key === 'model.timeout')?.value, '15m');
});
