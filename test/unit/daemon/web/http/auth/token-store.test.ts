import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { TokenStore } from '../../../../../../daemon/web/http/auth/token-store.ts';
import { hasCode } from '../../../../../../protocols/errors.ts';
import { manualRuntime } from '../../../../../fakes/manual-runtime.ts';

const DAY_MS = 86_400_000;

async function openBook(t: TestContext) {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-tokens-'));
  // The book may still be writing when a token was last used.
  t.after(() => rm(dir, { recursive: true, force: true, maxRetries: 5 }));
  const file = join(dir, 'tokens.json');
  const runtime = manualRuntime({ wall: Date.UTC(2026, 10, 5) });
  const learned: string[] = [];
  const open = () => TokenStore.open(file, { runtime, learn: (token) => learned.push(token) });
  return { dir, file, runtime, learned, open, book: await open() };
}

test('http / tokens / a new one is valid at once and after a restart, and the file holds only its hash', async (t) => {
  const { dir, file, learned, open, book } = await openBook(t);
  const { token, ...line } = await book.create({ name: 'ci', role: 'operator' });
  assert.match(token, /^[\w-]{43}$/);
  assert.deepEqual(line, { name: 'ci', role: 'operator', createdAt: Date.UTC(2026, 10, 5) });
  assert.deepEqual(await readdir(dir), ['tokens.json']);
  assert.deepEqual(book.find(token), { name: 'ci', role: 'operator' });
  assert.deepEqual((await open()).find(token), { name: 'ci', role: 'operator' });
  assert.equal(book.find(`${token}x`), undefined);
  assert.equal((await readFile(file, 'utf8')).includes(token), false);
  assert.equal((await stat(file)).mode & 0o777, 0o600);
  assert.ok(learned.includes(token), 'texts and logs must never contain it');
});

test('http / tokens / a revoked one is refused at once and after a restart', async (t) => {
  const { open, book } = await openBook(t);
  const [ada, ci] = await Promise.all([
    book.create({ name: 'ada', role: 'admin' }),
    book.create({ name: 'ci', role: 'viewer' }),
  ]);
  const revoked = book.revoke('ci');
  assert.equal(book.find(ci.token), undefined);
  assert.equal((await revoked).name, 'ci');
  const later = await open();
  assert.deepEqual([later.find(ci.token), later.find(ada.token)?.name], [undefined, 'ada']);
  await assert.rejects(book.revoke('ci'), (error) => hasCode(error, 'not-found'));
});

test('http / tokens / one that cannot be revoked on disk is refused, and can be revoked again', async (t) => {
  const { dir, open, book } = await openBook(t);
  const { token } = await book.create({ name: 'ci', role: 'viewer' });
  // A folder in the place of the file makes every write fail, also for root.
  const file = join(dir, 'tokens.json');
  await rm(file);
  await mkdir(file);
  await assert.rejects(book.revoke('ci'), (error) => hasCode(error, 'file-unusable'));
  await assert.rejects(book.create({ name: 'new', role: 'viewer' }), (error) => hasCode(error, 'file-unusable'));
  assert.equal(book.find(token), undefined);
  assert.deepEqual(
    book.list().map(({ name }) => name),
    ['ci'],
  );
  await rm(file, { recursive: true });
  await book.revoke('ci');
  assert.deepEqual((await open()).list(), []);
});

test('http / tokens / a name belongs to one token until that has expired', async (t) => {
  const { runtime, book } = await openBook(t);
  const { token } = await book.create({ name: 'ci', role: 'viewer', expiresIn: DAY_MS });
  await assert.rejects(book.create({ name: 'ci', role: 'admin' }), (error) => hasCode(error, 'token-exists'));
  await runtime.advance(DAY_MS - 1);
  assert.equal(book.find(token)?.role, 'viewer');
  await runtime.advance(1);
  assert.equal(book.find(token), undefined);
  await book.create({ name: 'ci', role: 'admin' });
  assert.deepEqual(
    book.list().map(({ role }) => role),
    ['admin'],
  );
});

test('http / tokens / the last use is known to the day, and is written once a day', async (t) => {
  const { file, runtime, open, book } = await openBook(t);
  const { token } = await book.create({ name: 'ci', role: 'viewer' });
  assert.equal(book.list()[0]?.lastUsed, undefined);
  book.find(token);
  // Writes are done in order, so this one ends after that of the use.
  await book.create({ name: 'other', role: 'viewer' });
  assert.equal((await open()).list()[0]?.lastUsed, '2026-11-05');
  const { mtimeMs } = await stat(file);
  book.find(token);
  await runtime.advance(DAY_MS);
  assert.equal((await stat(file)).mtimeMs, mtimeMs);
  book.find(token);
  assert.equal(book.list()[0]?.lastUsed, '2026-11-06');
});

test('http / tokens / a damaged file ends the start, with what to do about it', async (t) => {
  const { file, open } = await openBook(t);
  for (const text of ['{"tokens":[{"name":"ci"}]}', '{', '']) {
    await writeFile(file, text);
    await assert.rejects(open(), (error) => hasCode(error, 'file-unusable') && /revokes all/.test(error.fix));
  }
});

test('http / tokens / an applier survives a restart, and is stored in a list of its own', async (t) => {
  const { file, open, book } = await openBook(t);
  await book.create({ name: 'ada', role: 'viewer' });
  const { token } = await book.create({ name: 'ci', role: 'applier' });
  const { tokens } = JSON.parse(await readFile(file, 'utf8')) as { tokens: { name: string }[] };
  assert.deepEqual(
    tokens.map(({ name }) => name),
    ['ada'],
  );
  assert.deepEqual((await open()).find(token), { name: 'ci', role: 'applier' });
});
