import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join, matchesGlob, resolve } from 'node:path';
import { test } from 'node:test';
import { listFiles, SOURCES } from '../../../scripts/build/bundle/sources.js';

const ROOT = resolve(import.meta.dirname, '../../..');

test('.dockerignore / no source has a name that the build of the image drops as a secret', () => {
  const patterns = readFileSync(join(ROOT, '.dockerignore'), 'utf8').match(/(?<=^\*\*\/).+/gm) ?? assert.fail();
  const names = new Set(listFiles(ROOT, SOURCES).flatMap((path) => path.split('/')));
  const dropped = [...names].filter((name) => matchesGlob(name, `{${patterns.join()}}`));
  assert.deepEqual(dropped, []);
});
