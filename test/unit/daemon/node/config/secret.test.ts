import assert from 'node:assert/strict';
import { chmod, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { type ConfigFileSystem, REAL_FILE_SYSTEM } from '../../../../../daemon/node/config/files.ts';
import { readSecretFile } from '../../../../../daemon/node/config/read-secret.ts';
import { Secret } from '../../../../../daemon/node/config/secret.ts';
import { hasCode } from '../../../../../protocols/errors.ts';
import { drawPrivateKey } from '../../../../support/seeded-data.ts';
import { configOf, faultOf } from './loading.ts';

test('config / secret / it prints as stars wherever it is printed', () => {
  const secret = new Secret('hunter2', '/k');
  const shown = [
    String(secret),
    `${secret}`,
    JSON.stringify({ secret }),
    inspect({ a: [secret] }),
    inspect(secret, { showHidden: true }),
  ];
  for (const text of shown) {
    assert.ok(text.includes('***'), text);
    assert.ok(!text.includes('hunter2'), text);
  }
  assert.deepEqual(Object.values(secret), ['/k']);
  assert.equal(secret.reveal(), 'hunter2');
});

test('config / secret / files and variables are read, the ending newline is not part of it', async () => {
  const { config } = await configOf({
    yaml: 'ingest: { github: { secrets: [{ file: new }, { env: OLD }] } }\nmodel: { apiKey: { file: /run/key } }\n',
    texts: { '/etc/mm/new': 'one\n', '/run/key': 'two\r\n' },
    env: { OLD: 'three', GITHUB_TOKEN: 'four' },
  });
  assert.deepEqual(
    config.ingest.github.secrets.map((secret) => secret.reveal()),
    ['one', 'three'],
  );
  assert.equal(config.model.apiKey?.reveal(), 'two');
  assert.equal(config.github.token?.reveal(), 'four');
  assert.ok(!JSON.stringify(config).includes('three'));
});

test('config / secret / each provider of models has a key of its own', async () => {
  const provider = (name: string) => `{ name: ${name}, apiKey: { file: ${name} }, models: [{ name: m }] }`;
  const { config } = await configOf({
    yaml: `model: { providers: [${provider('one')}, ${provider('two')}, { name: none, models: [{ name: m }] }] }\n`,
    texts: { '/etc/mm/one': 'first\n', '/etc/mm/two': 'second\n' },
  });
  const keys = config.model.providers.map(({ apiKey }) => apiKey?.reveal());
  assert.deepEqual(keys, ['first', 'second', undefined]);
  assert.ok(!JSON.stringify(config).includes('second'));
});

const PEM = drawPrivateKey('app', 'rsa');

test('config / secret / the key of a GitHub App is read, a number or a client id names the App', async () => {
  for (const [id, value] of [
    ['4711', 4_711],
    ['Iv23abc', 'Iv23abc'],
  ]) {
    const { config } = await configOf({
      yaml: `github: { app: { id: ${id}, privateKey: { file: app.pem } } }\n`,
      texts: { '/etc/mm/app.pem': PEM },
    });
    assert.equal(config.github.app?.id, value);
    assert.equal(config.github.app?.privateKey.reveal(), PEM.trim());
  }
});

const UNREADABLE: readonly {
  readonly id: string;
  readonly yaml: string;
  readonly facts: readonly [name: string, file: string, problem: RegExp];
}[] = [
  {
    id: 'a missing file',
    yaml: 'model: { apiKey: { file: gone } }\n',
    facts: ['model.apiKey', '/etc/mm/gone', /file does not exist/],
  },
  {
    id: 'an empty file',
    yaml: 'model: { apiKey: { file: empty } }\n',
    facts: ['model.apiKey', '/etc/mm/empty', /empty/],
  },
  {
    id: 'a secret where the name of a variable is meant',
    yaml: 'discord: { token: { env: hunter2hunter2 } }\n',
    facts: ['discord.token', '$***', /not set.*`env`/],
  },
  {
    id: 'a secret where the path of a file is meant',
    yaml: 'discord: { token: { file: 7f3a9c1e5b7d2f4a6c8e } }\n',
    facts: ['discord.token', '/etc/mm/***', /file does not exist.*`file`/],
  },
  {
    id: 'an unset variable',
    yaml: 'discord: { token: { env: NOWHERE } }\n',
    facts: ['discord.token', '$NOWHERE', /not set/],
  },
];
for (const { id, yaml, facts } of UNREADABLE) {
  test(`config / secret / ${id} is named`, async () => {
    const fault = await faultOf({ yaml, texts: { '/etc/mm/empty': '\n' } });
    const [name, file, problem] = facts;
    assert.deepEqual([fault.code, fault.facts.name, fault.facts.file], ['secret-unreadable', name, file]);
    assert.match(String(fault.facts.problem), problem);
  });
}

test('config / secret / both file and env, or neither, is refused', async () => {
  for (const ref of ['{ file: a, env: B }', '{}']) {
    assert.match(
      (await faultOf({ yaml: `model: { apiKey: ${ref} }\n` })).message,
      /model\.apiKey: .*\bfile\b.*\benv\b/,
    );
  }
});

const MODES: readonly { readonly mode: number; readonly gid: number; readonly exposed: boolean }[] = [
  { mode: 0o600, gid: 7, exposed: false },
  { mode: 0o400, gid: 7, exposed: false },
  { mode: 0o440, gid: 5, exposed: false },
  { mode: 0o640, gid: 7, exposed: true },
  { mode: 0o604, gid: 5, exposed: true },
  { mode: 0o602, gid: 5, exposed: true },
  { mode: 0o644, gid: 5, exposed: true },
];
for (const { mode, gid, exposed } of MODES) {
  test(`config / secret / mode ${mode.toString(8)} of group ${gid} is ${exposed ? 'refused' : 'taken'} by a process of group 5`, async () => {
    const files: ConfigFileSystem = {
      read: async () => Buffer.from('s'),
      owner: async () => ({ mode: 0o100000 | mode, gid }),
      groups: () => [5],
    };
    const read = readSecretFile('key', '/k', files);
    if (!exposed) assert.equal((await read).reveal(), 's');
    else
      await assert.rejects(
        read,
        (error) => hasCode(error, 'secret-exposed') && error.message.includes(mode.toString(8)),
      );
  });
}

test('config / secret / real files: what others can read is refused, also through a link', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'mm-secret-'));
  t.after(() => rm(dir, { recursive: true }));
  const [file, link] = [join(dir, 'key'), join(dir, 'link')];
  await writeFile(file, 'hunter2\n', { mode: 0o600 });
  await symlink(file, link);
  assert.equal((await readSecretFile('key', link, REAL_FILE_SYSTEM)).reveal(), 'hunter2');
  await chmod(file, 0o644);
  await assert.rejects(readSecretFile('key', link, REAL_FILE_SYSTEM), (error) => hasCode(error, 'secret-exposed'));
});

test('config / secret / a changed file is taken over once the new value is known to be masked', async (t) => {
  const file = join(await mkdtemp(join(tmpdir(), 'mindmesh-secret-')), 'token');
  t.after(() => rm(dirname(file), { recursive: true, force: true }));
  await writeFile(file, 'the-old-one\n', { mode: 0o600 });
  const secret = await readSecretFile('github.token', file, REAL_FILE_SYSTEM, 'token');
  const known: string[] = [];
  const renew = () =>
    secret.renew((value) => {
      assert.equal(secret.reveal(), 'the-old-one');
      known.push(value);
    });
  assert.equal(await renew(), false);
  const unusable: readonly (readonly [text: string | undefined, mode: number])[] = [
    ['', 0o600],
    ['two\nlines', 0o600],
    ['the-new-one', 0o644],
    [undefined, 0],
  ];
  for (const [text, mode] of unusable) {
    await rm(file);
    if (text !== undefined) await writeFile(file, text, { mode });
    await assert.rejects(renew(), (error) => hasCode(error, 'secret-unreadable') || hasCode(error, 'secret-exposed'));
    assert.equal(secret.reveal(), 'the-old-one');
    if (text === undefined) await writeFile(file, '');
  }
  // A mounted secret of Kubernetes is a link that is replaced.
  await rm(file);
  await writeFile(`${file}-2`, 'the-new-one\n', { mode: 0o600 });
  await symlink(`${file}-2`, file);
  assert.equal(await renew(), true);
  assert.deepEqual([secret.reveal(), known], ['the-new-one', ['the-new-one']]);
  assert.equal(await renew(), false);
});
