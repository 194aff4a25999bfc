import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadDevSettings } from '../../../../../daemon/commands/dev/settings.ts';
import { temporaryFolder } from '../cli/operator-server.ts';

test('dev / settings / an unusable GITHUB_TOKEN is named, and the mesh starts without it', async () => {
  const { env, notes } = await loadDevSettings(undefined, {
    cwd: '/nowhere',
    env: { GITHUB_TOKEN_FILE: '/nowhere/token' },
  });
  assert.equal(env.GITHUB_TOKEN_FILE, '');
  assert.match(notes.join(), /^GitHub access is disabled: .*does not exist/);
});

test('dev / settings / secrets are found beside the file, and an App is left out', async (t) => {
  const dir = await temporaryFolder(t);
  const [file, key] = [join(dir, 'mine.yaml'), join(dir, 'key')];
  await writeFile(
    file,
    'model: { apiKey: { file: key } }\ngithub: { app: { id: 1, privateKey: { file: app.pem } } }\n',
  );
  const around = { cwd: '/nowhere', env: {} };
  await assert.rejects(loadDevSettings(file, around), { code: 'secret-unreadable' });
  await writeFile(key, 'not-a-real-key', { mode: 0o600 });
  const { overrides, notes } = await loadDevSettings(file, around);
  assert.deepEqual(overrides, { model: { apiKey: { file: key } } });
  assert.match(notes.join(), /: github\.app$/);
});
