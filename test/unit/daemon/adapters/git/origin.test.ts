import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { CheckoutOrigin } from '../../../../../daemon/adapters/git/origin/checkout-origin.ts';
import { ForgeOrigin } from '../../../../../daemon/adapters/git/origin/forge-origin.ts';
import { LfsStore } from '../../../../../daemon/adapters/git/origin/lfs.ts';
import { findVersionTag } from '../../../../../daemon/adapters/git/origin/version.ts';
import { DEFAULT_WORKSPACE_BOUNDS as bounds } from '../../../../../daemon/adapters/git/workspace-bounds.ts';
import { Checkout } from '../../../../support/checkout.ts';
import { toLfsObject } from '../../../../support/lfs.ts';

const { signal } = new AbortController();

async function listen(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function toForgeOrigin(siteUrl: string, { root }: Checkout): ForgeOrigin {
  const credentials = async () => ({ username: 'bot', password: 'token' });
  return new ForgeOrigin({ siteUrl, repository: 'acme/app', scratchDir: join(root, 'scratch'), bounds, credentials });
}

test('workspace / the version is the number in the nearest tag, else a high one', async () => {
  using app = new Checkout();
  const origin = new CheckoutOrigin({ root: app.dir }, app.root, bounds);
  const steps = [
    [['nightly', '2024-01-01-backup', 'build-17'], 'v9999.0.0'],
    [['core-v0.3.1'], 'v0.3.1'],
    [['@acme/ui@0.4.0'], '0.4.0'],
    [['v1', 'v1.9.0', 'v1.10.0'], 'v1.10.0'],
    [['core-v7.0.0'], 'v1.10.0'],
    [['1.2rc1;$(id)'], '1.2'],
    [['20250517'], '20250517'],
  ] as const;
  for (const [tags, expected] of steps) {
    const sha = app.commit({ a: tags.join() });
    for (const tag of tags) app.git(['tag', tag]);
    assert.equal(await findVersionTag(origin, sha, signal), expected, tags.join());
  }
});

test('workspace / a forge that does not list its tags prevents no test', async (t) => {
  using app = new Checkout();
  const origin = toForgeOrigin(await listen(t, (_, response) => response.writeHead(503).end()), app);
  assert.equal(await findVersionTag(origin, 'a'.repeat(40), signal), 'v9999.0.0');
});

test('workspace / LFS content is verified and limited, and only the forge gets the credential', async (t) => {
  using app = new Checkout();
  const contents = { direct: 'a', moved: 'bb', long: 'ccc', denied: 'dddd', huge: 'e'.repeat(1_024) };
  const files = Object.entries(contents).map(([path, text]) => ({ path, executable: false, ...toLfsObject(text) }));
  const requests: string[] = [];
  const storage = await listen(t, ({ url = '', headers }, response) => {
    requests.push(`storage ${url} ${headers.authorization}`);
    if (url === '/denied') response.writeHead(403).end();
    else response.end({ '/direct': 'a', '/moved': 'bb' }[url] ?? 'cccc');
  });
  const forge: string = await listen(t, ({ url, headers }, response) => {
    requests.push(`forge ${url} ${headers.authorization}`);
    const toHref = (path: string) => `${path === 'moved' ? forge : storage}/${path}`;
    const objects = files.map(({ oid, path }) => ({ oid, actions: { download: { href: toHref(path) } } }));
    if (url === '/moved') response.writeHead(302, { location: `${storage}/moved` }).end();
    else response.end(JSON.stringify({ objects }));
  });
  const store = new LfsStore(join(app.root, 'lfs'), { objects: 10, bytes: 1_024, timeMs: 60_000 });
  const write = () => store.writeFiles(files, toForgeOrigin(forge, app), app.dir, signal);

  const first = await write();
  assert.deepEqual(first, {
    paths: ['direct', 'moved'],
    notes: [
      'Git LFS content is missing for long: the object does not match its pointer.',
      `Git LFS content is missing for denied: ${new URL(storage).host} returned HTTP 403.`,
      'Git LFS content is missing for huge: it exceeds the limit of 10 files and 1KiB.',
    ],
  });
  assert.equal(await readFile(join(app.dir, 'moved'), 'utf8'), 'bb');
  assert.deepEqual(await write(), first);
  const login = `Basic ${btoa('bot:token')}`;
  assert.deepEqual(requests, [
    `forge /acme/app.git/info/lfs/objects/batch ${login}`,
    'storage /direct undefined',
    `forge /moved ${login}`,
    ...['moved', 'long', 'denied'].map((path) => `storage /${path} undefined`),
  ]);
});
