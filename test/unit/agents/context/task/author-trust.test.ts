import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isTrustedAuthor } from '../../../../../agents/context/task/author-trust.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import type { Permission } from '../../../../../protocols/repositories/permission.ts';

const FACTS = { request: 'GET', problem: 'no' };

function ask(association: string, answer: Permission | MeshError, author = 'eli'): Promise<boolean> {
  const permission = async () => (answer instanceof MeshError ? Promise.reject(answer) : answer);
  return isTrustedAuthor({ repository: 'acme/app', author, association }, { permission }, new AbortController().signal);
}

test('general / author trust / only write permission raises an apparent stranger', async () => {
  assert.deepEqual(
    await Promise.all([
      ask('NONE', 'write'),
      ask('NONE', 'read'),
      ask('NONE', new MeshError('github-forbidden', FACTS)),
      ask('NONE', 'write', 'renovate[bot]'),
      ask('MEMBER', 'read'),
    ]),
    [true, false, false, false, true],
  );
});

test('general / author trust / a task waits while the forge is unavailable', async () => {
  await assert.rejects(ask('NONE', new MeshError('github-unavailable', FACTS)), { code: 'github-unavailable' });
});
