import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { test } from 'node:test';
import { BILL_OF_MATERIALS } from '../../../scripts/build/bundle/daemon.ts';
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { selectBuildPackages } from '../../../scripts/launch/build-packages.js';

const ROOT = resolve(import.meta.dirname, '../../..');

test('e2e / action / a build from source installs every package of the bundle, and no tool of the tests', async () => {
  const selected = Object.entries(selectBuildPackages(ROOT)).map(([path, { version }]) => ({
    name: path.split('node_modules/').at(-1),
    version,
  }));
  const [entry = ''] = (await releasedDaemon()).args;
  const bundled: typeof selected = JSON.parse(readFileSync(join(dirname(entry), BILL_OF_MATERIALS), 'utf8')).components;
  const missing = bundled.filter((a) => !selected.some((b) => a.name === b.name && a.version === b.version));
  assert.deepEqual(missing, []);
  const tools = ['@biomejs/biome', 'playwright-core', 'rolldown', 'typescript', 'vite'];
  assert.deepEqual(
    tools.filter((tool) => selected.some(({ name }) => name === tool)),
    ['rolldown', 'vite'],
  );
});
