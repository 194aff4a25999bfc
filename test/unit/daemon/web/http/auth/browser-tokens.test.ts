import assert from 'node:assert/strict';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Secret } from '../../../../../../daemon/node/config/secret.ts';
import { hashToken } from '../../../../../../daemon/web/http/auth/token-store.ts';
import { DAY_MS } from '../../../../../../protocols/time.ts';
import { manualRuntime } from '../../../../../fakes/manual-runtime.ts';
import { openSignIns } from '../../../../../support/sign-ins.ts';
import { temporaryFolder } from '../../../commands/cli/operator-server.ts';

async function openNode(t: TestContext) {
  const [dir, runtime] = [await temporaryFolder(t), manualRuntime()];
  const reopen = () => openSignIns(dir, runtime);
  const opened = await reopen();
  const issue = (token: string, user = 'ada') =>
    opened.browsers.issue({ sha256: hashToken(token), user, role: 'viewer', parent: hashToken('parent') });
  return { ...opened, runtime, reopen, issue, file: join(dir, 'sign-ins.json') };
}

test('http / browser tokens / an entry counts as its issuer signed it, and its revocation is final', async (t) => {
  const [a, b] = [await openNode(t), await openNode(t)];
  const row = await a.issue('one');
  const { issuer } = await b.issue('two');
  await b.browsers.merge([
    { ...row, role: 'admin' },
    { ...row, issuer },
  ]);
  assert.equal(b.tokens.find('one'), undefined);
  await b.browsers.merge([row, { ...row, role: 'admin' }]);
  assert.equal(b.tokens.find('one')?.role, 'viewer');
  await b.tokens.signOut('one');
  const restarted = await b.reopen();
  await restarted.browsers.merge([row]);
  assert.equal(restarted.tokens.find('one'), undefined);
});

test('http / browser tokens / one lasts 7 days, or as long as the entered token, whatever the issuer’s clock', async (t) => {
  const [a, b] = [await openNode(t), await openNode(t)];
  await a.issue('one');
  await a.signIns.redeem('token', (await a.tokens.create({ name: 'bob', role: 'admin', expiresIn: DAY_MS })).token);
  assert.deepEqual(
    a.browsers.all().map(({ createdAt, expiresAt }) => (expiresAt - createdAt) / DAY_MS),
    [7, 1],
  );
  await a.runtime.advance(7 * DAY_MS);
  assert.deepEqual([a.tokens.find('one'), a.browsers.all()], [undefined, []]);
  await b.browsers.merge([await a.issue('from next week')]);
  assert.deepEqual(b.browsers.all(), []);
});

test('http / browser tokens / one person cannot use up the sign-ins of all', async (t) => {
  const { issue } = await openNode(t);
  await Promise.all(Array.from({ length: 250 }, (_, at) => issue(String(at))));
  await assert.rejects(issue('more'), /250 of them by ada/);
  assert.equal((await issue('more', 'bob')).user, 'bob');
});

test('http / browser tokens / a revocation that was not stored can be repeated, and a damaged file is empty', async (t) => {
  const { issue, tokens, file, reopen } = await openNode(t);
  const { name } = await issue('one');
  await rm(file);
  await mkdir(file);
  await assert.rejects(tokens.revoke(name), { code: 'file-unusable' });
  assert.equal(tokens.find('one'), undefined);
  await rm(file, { recursive: true });
  await tokens.revoke(name);
  assert.equal((await reopen()).browsers.all()[0]?.isRevoked, true);
  await writeFile(file, '{');
  assert.deepEqual((await reopen()).browsers.all(), []);
});

test('http / browser tokens / one from a link expires with the token that made the link', async (t) => {
  const { tokens, signIns, runtime } = await openNode(t);
  const { token } = await tokens.create({ name: 'bob', role: 'admin', expiresIn: DAY_MS });
  const { code } = signIns.createCode({ name: 'bob', role: 'admin', parent: hashToken(token) });
  const signedIn = (await signIns.redeem('link', code)) ?? assert.fail();
  assert.equal(tokens.find(signedIn)?.user, 'bob');
  await runtime.advance(DAY_MS);
  assert.equal(tokens.find(signedIn), undefined);
});

test('http / browser tokens / a start ends those of a replaced first token, and those of unknown origin', async (t) => {
  const { signIns, browsers, runtime, file } = await openNode(t);
  const linked = (await signIns.redeem('link', signIns.createCode({ name: 'ada', role: 'admin' }).code)) ?? '';
  // As 0.5.0 stored the sign-in of a link.
  await browsers.issue({ sha256: hashToken('old'), user: 'ada', role: 'admin', parent: undefined as never });
  const listValid = async (first?: Secret) => {
    const { tokens } = await openSignIns(dirname(file), runtime, first);
    await tokens.revokeOrphans();
    return [linked, 'old'].filter((token) => tokens.find(token) !== undefined);
  };
  assert.deepEqual(await listValid(), [linked]);
  assert.deepEqual(await listValid(new Secret('another first token', 'test')), []);
});
