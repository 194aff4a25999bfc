import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  findSkippedFileConcerns,
  readDefinitions,
  readGeneralFile,
  readLocalDefinitions,
} from '../../../../../daemon/node/config/definition-files.ts';
import { DEFINITION_LIMITS } from '../../../../../protocols/definitions/definitions.ts';
import { hasCode } from '../../../../../protocols/errors.ts';
import { temporaryFolder } from '../../commands/cli/operator-server.ts';

const VALID = '---\nwhen: issue\n---\nRefunds above 100 € need a second person.\n';

async function createDirectory(t: TestContext, files: Readonly<Record<string, string | Uint8Array>>): Promise<string> {
  const dir = await temporaryFolder(t);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), content);
  }
  return dir;
}

test('definition files / apply / links of a ConfigMap and UTF-16 are read, and files of a repository are not', async (t) => {
  const ignored = ['README.md', 'SECURITY.md', 'LICENSE', '.git/config', '_draft.md', 'a.md~'];
  const dir = await createDirectory(t, {
    '..2026_01_01/a.md': VALID,
    'b.md': Buffer.from(`\uFEFF${VALID}`, 'utf16le'),
    ...Object.fromEntries(ignored.map((name) => [name, 'Text'])),
  });
  symlinkSync('..2026_01_01', join(dir, '..data'));
  symlinkSync('..data/a.md', join(dir, 'a.md'));
  assert.deepEqual(readDefinitions(dir).files, [
    { name: 'a.md', text: VALID },
    { name: 'b.md', text: VALID },
  ]);
  assert.deepEqual(readDefinitions(await createDirectory(t, {})).files, []);
});

test('definition files / apply / a pause with a port gets the right name, and no advice about generals', async (t) => {
  const dir = await createDirectory(t, { 'routes.yaml': 'paused: [127.0.0.1:3000/maintainer/shop]\n' });
  assert.throws(() => readDefinitions(dir), {
    message: /must not have a port: write 127\.0\.0\.1\/maintainer\/shop/,
    fix: /^Correct routes\.yaml\./,
  });
  writeFileSync(join(dir, 'a.md'), 'Text');
  assert.throws(() => readDefinitions(dir), { fix: /generals new NAME\.md/ });
});

test('definition files / apply / every entry that cannot be used is reported with its path', async (t) => {
  const dir = await createDirectory(t, {
    'billing/manifest.json': '{}',
    'huge.md': VALID,
    'latin1.md': Buffer.from(`${VALID.replace('€', 'EUR')}München`, 'latin1'),
    'routes.yml': 'routes: []',
  });
  // Sparse, and too large to read as a whole.
  truncateSync(join(dir, 'huge.md'), 2 ** 33);
  symlinkSync('nowhere', join(dir, 'link.md'));
  execFileSync('mkfifo', [join(dir, 'pipe.md')]);
  const expected = [
    'billing:1: is a directory',
    'huge.md:1: is larger than 32KiB',
    'latin1.md:5: has control characters, or bytes that are neither UTF-8',
    'link.md:1: does not exist, or is a broken link',
    'pipe.md:1: cannot be read: it is not a regular file',
    'routes.yml:1: is not read under this name',
  ];
  assert.throws(
    () => readDefinitions(dir),
    (error) =>
      hasCode(error, 'definitions-invalid') && expected.every((text) => error.message.includes(join(dir, text))),
  );
  assert.throws(() => readDefinitions(join(dir, 'huge.md')), { code: 'file-unusable', message: /not a directory/ });
});

test('definition files / node.generalsDir / notes and directories do not keep a node from starting', async (t) => {
  const dir = await createDirectory(t, {
    'a.md': VALID,
    'security.md': 'We use Vault.',
    'notes.md': '# Ansible\n\n    when: ready\n',
    'page.md': '---\ntitle: Our generals\n---\nText',
    'routes.yaml': 'anything',
    'billing/manifest.json': '{}',
  });
  assert.deepEqual(
    readLocalDefinitions(dir).files.map(({ name }) => name),
    ['a.md', 'security.md'],
  );
  assert.deepEqual(
    findSkippedFileConcerns(dir).map(({ problem }) => problem.split(' ')[0]),
    ['notes.md', 'page.md', 'routes.yaml'].map((name) => join(dir, name)),
  );
  assert.deepEqual(readLocalDefinitions(dir).concerns, []);
  assert.equal(readGeneralFile(join(dir, 'a.md')).definitions.generals[0]?.manifest.name, 'a');
});

test('definition files / UTF-16 without a byte order mark is named as the cause', async (t) => {
  const dir = await createDirectory(t, { 'a.md': Buffer.from(VALID, 'utf16le') });
  assert.throws(() => readLocalDefinitions(dir), /a\.md:1: .*UTF-16 with a byte order mark/);
  assert.throws(() => readDefinitions(dir), /UTF-16 with a byte order mark/);
});

test('definition files / node.generalsDir / an invalid general is refused with its file and line (W12)', async (t) => {
  const invalid = {
    'a.md': '---\nwhen:\n  path: [billing/]\n---\nText',
    'b.md': '---\nwhen: issue\nText',
    'c.md': '---\nwen: issue\n---\nText',
    'd.md': '---\npaths: [billing/]\n---\nText',
    'billing.md': VALID,
    'security.md': '---\ntools: raed_file\n---\nText',
  };
  const dir = await createDirectory(t, { ...invalid, 'valid.md': VALID, 'billing/manifest.json': '{}' });
  symlinkSync(join(dir, 'missing'), join(dir, 'link.md'));
  for (const name of [...Object.keys(invalid), 'link.md'])
    assert.throws(() => readLocalDefinitions(dir), {
      message: new RegExp(`/${name}:\\d`),
      fix: /start its name with _/,
    });
  const many = Array.from({ length: DEFINITION_LIMITS.files + 1 }, (_, at) => [`g${at}.md`, VALID]);
  const crowded = await createDirectory(t, Object.fromEntries(many));
  assert.throws(() => readLocalDefinitions(crowded), { code: 'definitions-invalid' });
});

test('definition files / node.generalsDir / a note with the name of a built-in general is ignored with a warning', async (t) => {
  const invalid = {
    'architecture.md': '---\ntitle: How our generals fit together\n---\nNotes.\n',
    'deployment.md': 'x'.repeat(3 * DEFINITION_LIMITS.fileBytes),
    'security-general.md': '',
  };
  const dir = await createDirectory(t, { ...invalid, 'a.md': VALID, 'security.md': 'Text' });
  const { definitions, concerns } = readLocalDefinitions(dir);
  assert.deepEqual(
    [...definitions.generals, ...definitions.extensions].map(({ file }) => file),
    ['a.md', 'security.md'],
  );
  assert.deepEqual(
    concerns.map(({ problem }) => problem.split(' is ignored: ')[0]).sort(),
    Object.keys(invalid).map((name) => join(dir, name)),
  );
});
