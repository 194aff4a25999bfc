import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { SAMPLE_PULL } from '../../../../../daemon/adapters/forges/sample/sample-change.ts';
import { SAMPLE_REPOSITORY } from '../../../../../daemon/adapters/forges/sample/sample-forge.ts';
import { temporaryFolder } from '../../commands/cli/operator-server.ts';

const SIGNAL = new AbortController().signal;

test('sample / git turns its base into its head with its patches', async (t) => {
  const [forge, dir] = [SAMPLE_REPOSITORY.forge, await temporaryFolder(t)];
  const { repository, base, head } = SAMPLE_PULL;
  const list = async (ref: string) => (await forge.paths({ repository, ref }, SIGNAL)).items;
  const read = async (path: string, ref: string) => (await forge.file({ repository, path, ref }, SIGNAL))?.text;
  for (const path of await list(base.sha)) {
    await mkdir(dirname(join(dir, path)), { recursive: true });
    await writeFile(join(dir, path), (await read(path, base.sha)) ?? '');
  }
  const { items } = await forge.changedFiles(SAMPLE_PULL, SIGNAL);
  const patches = items.map(
    ({ path, status, patch }) => `--- ${status === 'added' ? '/dev/null' : `a/${path}`}\n+++ b/${path}\n${patch}\n`,
  );
  execFileSync('git', ['apply'], { cwd: dir, input: patches.join('') });
  const paths = await list(head.sha);
  assert.ok(paths.length > items.length, 'some files are unchanged');
  for (const path of paths) assert.equal(await readFile(join(dir, path), 'utf8'), await read(path, head.sha), path);
});

test('sample / the diff of a copy is delayed, until its reader aborts', async () => {
  const { repository, forge } = SAMPLE_REPOSITORY;
  const [copy, reader] = [{ repository, number: 2 }, new AbortController()];
  assert.equal((await forge.pullRequest(copy, SIGNAL)).number, 2);
  const delayed = forge.changedFiles(copy, reader.signal);
  await forge.changedFiles(SAMPLE_PULL, reader.signal);
  reader.abort();
  await assert.rejects(delayed, { name: 'AbortError' });
});
