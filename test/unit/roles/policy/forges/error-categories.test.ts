import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ErrorCategory } from '../../../../../protocols/errors/entry.ts';
import type { GITHUB_ERRORS } from '../../../../../protocols/errors/github.ts';
import { ERRORS, type ErrorCode, forgeErrorOf, hasCategory, restoreError } from '../../../../../protocols/errors.ts';
import { detectBlockage, detectOutage, serviceName } from '../../../../../roles/policy/failure.ts';
import { FORGES } from '../../../../../roles/policy/forges/forges.ts';

const CATEGORIES: Readonly<Record<keyof typeof GITHUB_ERRORS, ErrorCategory>> = {
  'github-unauthorized': 'unauthorized',
  'github-forbidden': 'forbidden',
  'github-permission-missing': 'forbidden',
  'github-not-found': 'not-found',
  'github-head-gone': 'head-gone',
  'github-refused': 'refused',
  'github-rate-limited': 'rate-limited',
  'github-unavailable': 'unavailable',
  'github-nonsense': 'invalid-response',
};

for (const [code, category] of Object.entries(CATEGORIES)) {
  test(`policy / error categories / ${code} is handled as ${category}`, () => {
    const error = restoreError(code as ErrorCode, {});
    assert.ok(hasCategory(error, category));
    const isOutage = category === 'rate-limited' || category === 'unavailable';
    assert.deepEqual(detectOutage(error), isOutage ? { service: 'github', until: undefined } : undefined);
    assert.equal(detectBlockage(error)?.service, isOutage || category === 'unauthorized' ? 'github' : undefined);
  });
}

test('policy / error categories / exactly the errors of a forge have one', () => {
  for (const code of Object.keys(ERRORS) as ErrorCode[]) {
    const forge = FORGES.find(({ source }) => code.startsWith(`${source}-`));
    assert.equal(forgeErrorOf(restoreError(code, {}))?.forge, forge?.source, code);
  }
  assert.equal(hasCategory(new Error('not-found'), 'not-found'), false);
});

test('policy / error categories / messages name a forge as its table does', () => {
  assert.deepEqual(
    ['github', 'model', 'constructor'].map((service) => serviceName(service)),
    ['GitHub', 'the model', 'constructor'],
  );
});
