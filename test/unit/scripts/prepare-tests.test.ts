import assert from 'node:assert/strict';
import { test } from 'node:test';
import { missingPackages } from '../../../scripts/rigs/cluster/prepare-tests.ts';

test('scripts / tests of the cluster / what is missing is named once, by its package', () => {
  const needs: { tools: Record<string, string> }[] = [
    { tools: { 'c++': 'g++', make: 'make' } },
    { tools: { 'g++': 'g++', '/usr/bin/chromium': 'chromium' } },
  ];
  assert.deepEqual(
    missingPackages(needs, (tool) => tool === 'make'),
    ['g++', 'chromium'],
  );
  assert.deepEqual(
    missingPackages(needs, () => true),
    [],
  );
});
