import assert from 'node:assert/strict';
import { constants } from 'node:fs';
import { test } from 'node:test';
import type { ConfigFileSystem } from '../../../../../daemon/node/config/files.ts';
import { loadConfig } from '../../../../../daemon/node/config/load.ts';
import { PollListWatch } from '../../../../../daemon/node/forges/poll-list.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

const GITHUB = 'github: { token: { env: TOKEN } }\n';
const polling = (names: string) => `ingest: { poll: { repositories: [${names}] } }\n`;

async function startWatch(type: number = constants.S_IFREG) {
  const file = { text: GITHUB + polling('acme/app') };
  const files: ConfigFileSystem = {
    read: async (path) => (path === '/node/mindmesh.yaml' ? Buffer.from(file.text) : undefined),
    owner: async () => ({ mode: type | 0o600, gid: 0 }),
    groups: () => [],
  };
  const runtime = manualRuntime();
  const applied: string[] = [];
  const watch = new PollListWatch(await loadConfig({ cwd: '/node', env: { TOKEN: 'token' }, files }), {
    runtime,
    apply: async (names) => void applied.push(names.join()),
  });
  watch.start();
  const write = async (text: string) => {
    file.text = text;
    await runtime.advance(10_000);
  };
  return { watch, applied, write, countWarnings: () => runtime.lines.filter(({ level }) => level === 'warn').length };
}

test('node / poll list / a change applies once, and no other key is reported as applied', async () => {
  const { watch, applied, write } = await startWatch();
  await write(`${GITHUB}${polling('acme/app')}# a comment\n`);
  await write(`${GITHUB}${polling('acme/app, acme/web')}effects: { labels: on }\n`);
  const { ingest, effects } = watch.loaded.settings;
  assert.deepEqual([ingest.poll.repositories, effects.labels], [['acme/app', 'acme/web'], 'off']);
  await write(GITHUB);
  await watch.stop();
  await write(GITHUB + polling('acme/late'));
  assert.deepEqual(applied, ['acme/app,acme/web', '']);
});

test('node / poll list / an invalid file, or one for another server, is reported once and changes nothing', async () => {
  const { applied, write, countWarnings } = await startWatch();
  await write('ingest: [\n');
  await write(`github: { token: { env: TOKEN }, baseUrl: "https://other.example/api/v3" }\n${polling('acme/web')}`);
  assert.deepEqual([applied, countWarnings()], [[], 2]);
  await write(GITHUB + polling('acme/web'));
  assert.deepEqual(applied, ['acme/web']);
});

test('node / poll list / a pipe is not read again', async () => {
  const { applied, write } = await startWatch(constants.S_IFIFO);
  await write(GITHUB);
  assert.deepEqual(applied, []);
});
