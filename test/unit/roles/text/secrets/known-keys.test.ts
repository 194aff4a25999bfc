import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KEY_MASK } from '../../../../../protocols/secrets/replace-secrets.ts';
import type { FileTree } from '../../../../../roles/ports/code/workspace.ts';
import { createKeyMask } from '../../../../../roles/text/secrets/known-keys.ts';
import { KEYS } from '../../../../support/key-files.ts';

const toSource = (...texts: readonly string[]): FileTree => ({
  paths: texts.map((_, index) => String(index)),
  read: async (paths) => new Map(paths.map((path) => [path, texts[Number(path)] ?? ''])),
});

test('known keys / a value that the source contains is no key, also if it is the start of one', async () => {
  const env = 'DB_PASSWORD=password\nADMIN_PASSWORD=password-of-the-admin\n';
  const mask = await createKeyMask([['.env', env]], toSource(...Array(1_000).fill(''), 'check_password_hash()'));
  assert.equal(mask(env), `DB_PASSWORD=password\nADMIN_PASSWORD=${KEY_MASK}\n`);
  assert.equal(mask(btoa('password')), btoa('password'));
});

test('known keys / a value stays a key if the source has it only where a model does not see it', async () => {
  const source = toSource(`const password = '${KEYS[0]}';`, `\0${KEYS[0]}`);
  const mask = await createKeyMask([['.env', `DB_PASSWORD=${KEYS[0]}\n`]], source);
  assert.equal(mask(`got ${KEYS[0]}`), `got ${KEY_MASK}`);
});

test('known keys / the source is not read for a repository without keys', async () => {
  const mask = await createKeyMask([['.env', 'PORT=80\n']], { paths: ['a.js'], read: () => assert.fail('read') });
  assert.equal(mask('PORT=80'), 'PORT=80');
});
