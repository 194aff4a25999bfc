import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { SCRIPT_BYTES } from '../../../scripts/build/packages/one-file-format.js';
import { installOldNode } from '../../../scripts/rigs/ci-runners/install.ts';
import { readPage } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import { ASSET, DOWNLOADS, formatChecksum, startLauncherRig, startServer, TAG, writeFiles } from './launcher-rig.ts';

const KEY = { OPENAI_API_KEY: 'key-of-the-test-0123456789' };
const AT_TAG = `git clone --depth 1 --branch ${TAG} $URL .`;
const AT_BRANCH = 'git clone $URL .';
/** As pre-commit does it. */
const fetchOnly = (ref: string) =>
  `git init; git remote add origin $URL; git fetch origin ${ref} --depth=1; git checkout FETCH_HEAD`;

test('host / launcher / a tag uses its package, and its commit, a branch or changed files never do', async (t) => {
  const rig = await startLauncherRig(t);
  const tagged = [
    ...[AT_TAG, fetchOnly(TAG), `${AT_BRANCH}; git checkout ${TAG}`],
    `git init; git fetch --depth 1 $URL ${TAG}; git checkout FETCH_HEAD`,
  ];
  // In a hook, git names the repository that is being committed to.
  const hook = { GIT_DIR: join(rig.checkout, '.git'), GIT_INDEX_FILE: join(rig.checkout, '.git/index') };
  for (const commands of tagged) assert.equal((await rig.launch(rig.clone(commands), hook)).out, 'released', commands);
  assert.deepEqual([rig.forge.requests.length, rig.registry.requests.length], [2, 0]);

  const others = [
    ...[AT_BRANCH, fetchOnly(rig.commit), fetchOnly('main'), `${AT_BRANCH}; git checkout ${rig.commit}`],
    ...[`${fetchOnly(rig.commit)}; git fetch origin main`, `${AT_TAG}; echo new >lib/new.ts`],
  ];
  for (const commands of others) assert.equal((await rig.launch(rig.clone(commands))).out, 'built', commands);
  assert.deepEqual([rig.forge.requests.length, rig.listCache().length], [2, 3]);
  assert.equal(fs.statSync(rig.cache).mode & 0o777, 0o700);
});

test("host / launcher / the action's directory names its repository and its ref", async (t) => {
  const rig = await startLauncherRig(t);
  const launch = async (path: string, MINDMESH_ACTION_REPOSITORY: string) => {
    const copy = rig.extract(path);
    const runner = { GITHUB_ACTION_PATH: copy, GITHUB_SERVER_URL: rig.forge.url, GITHUB_ACTION_REF: TAG };
    return (await rig.launch(copy, { ...runner, MINDMESH_ACTION_REPOSITORY })).out;
  };
  assert.equal(await launch(`_actions/acme/mindmesh/${TAG}`, 'acme/outer-action'), 'released');
  assert.equal(await launch(`act/acme-mindmesh@${TAG}`, 'acme/mindmesh'), 'released');
  for (const path of [`_actions/acme/mindmesh/${rig.commit}`, `_actions/acme/mindmesh/fix/${TAG}`, 'local'])
    assert.equal(await launch(path, 'acme/mindmesh'), 'built', path);
});

test('host / launcher / refuses a wrong or missing checksum, and neither runs nor builds anything', async (t) => {
  const rig = await startLauncherRig(t);
  const copy = rig.clone(AT_TAG, rig.url.replace('//', '//alice:password@'));
  const forged = rig.packRelease(`touch ${rig.dir}/ran`);
  rig.forge.routes.set(`${DOWNLOADS}/${ASSET}`, forged);
  const refuses = async (reason: RegExp) => {
    const { code, out, err } = await rig.launch(copy);
    assert.deepEqual([code, out, rig.listCache(), rig.registry.requests], [1, '', [], []]);
    assert.match(err, reason);
    assert.doesNotMatch(err, /password/);
  };
  await refuses(/refusing .* its checksum is \w{64}, but SHA256SUMS has \w{64}/);
  rig.forge.routes.set(`${DOWNLOADS}/SHA256SUMS`, formatChecksum(forged, `${ASSET}.deb`));
  await refuses(/its checksum is missing from SHA256SUMS/);
  rig.forge.routes.delete(`${DOWNLOADS}/SHA256SUMS`);
  await refuses(/its checksum is missing .*404/);
  assert.equal(fs.existsSync(join(rig.dir, 'ran')), false);
});

test('host / launcher / builds a tag whose package is unavailable, and logs why', async (t) => {
  const rig = await startLauncherRig(t);
  const [copy, path] = [rig.clone(AT_TAG), `${DOWNLOADS}/${ASSET}`];
  const builds = async (reason: RegExp, from = copy) => {
    fs.rmSync(rig.cache, { recursive: true, force: true });
    const { out, err } = await rig.launch(from);
    assert.equal(out, 'built', err);
    assert.match(err, new RegExp(`${TAG} has no package for this machine: .*${reason.source}`));
  };
  await builds(/no HTTP URL/, rig.clone(AT_TAG, '/srv/mindmesh.git'));
  rig.forge.routes.set(path, (response) => response.setHeader('content-type', 'text/html').end('Sign in'));
  await builds(/a web page/);
  const foreign = rig.packRelease('echo wrong libc >&2; exit 1');
  rig.forge.routes.set(path, foreign).set(`${DOWNLOADS}/SHA256SUMS`, formatChecksum(foreign));
  await builds(/does not start: wrong libc/);
  rig.forge.routes.delete(path);
  await builds(/404/);
  assert.deepEqual(await rig.launch(copy), { code: 0, out: 'built', err: '' });
});

test('host / launcher / repeats a download that breaks off, and then reports that it failed', async (t) => {
  const rig = await startLauncherRig(t);
  const copy = rig.clone(AT_TAG);
  const launch = (cuts: number) => {
    fs.rmSync(rig.cache, { recursive: true, force: true });
    let requests = 0;
    rig.forge.routes.set(`${DOWNLOADS}/${ASSET}`, (response) => {
      if (++requests > cuts) response.end(rig.released);
      else response.setHeader('content-length', 9).write('a', () => response.destroy());
    });
    return rig.launch(copy);
  };
  assert.equal((await launch(2)).out, 'released');
  const { out, err } = await launch(3);
  assert.equal(out, 'built', err);
  assert.match(err, /the download failed, so v1\.2\.3 is built instead: .*curl: \(18\)/);
  assert.doesNotMatch(err, /has no package/);

  rig.registry.routes.clear();
  fs.rmSync(join(rig.dir, 'home/.npm'), { recursive: true });
  const failed = await launch(3);
  assert.equal(failed.code, 1);
  assert.match(failed.err, /the download failed.*did not serve a package; check that `npm config get registry`/s);
});

test("host / launcher / sends the job's token only to the API of the repository's own server", async (t) => {
  const rig = await startLauncherRig(t);
  const [api, storage] = [await startServer(t), await startServer(t)];
  const releases = '/api/v3/repos/acme/mindmesh/releases';
  const assets = [ASSET, 'SHA256SUMS'].map((name, id) => ({ name, id }));
  api.routes.set(`${releases}/tags/${TAG}`, JSON.stringify({ assets }));
  for (const { name, id } of assets) {
    const location = `${storage.url}/${name}`;
    api.routes.set(`${releases}/assets/${id}`, (response, { headers }) =>
      response.writeHead(headers.accept === 'application/octet-stream' ? 302 : 415, { location }).end(),
    );
  }
  storage.routes.set(`/${ASSET}`, rig.released).set('/SHA256SUMS', formatChecksum(rig.released));
  rig.forge.routes.clear();
  const copy = rig.clone(AT_TAG);
  const job = { GITHUB_TOKEN: 'job-token', GITHUB_API_URL: `${api.url}/api/v3` };
  assert.equal((await rig.launch(copy, { ...job, GITHUB_SERVER_URL: api.url })).out, 'built');
  assert.equal(api.requests.length, 0);

  fs.rmSync(rig.cache, { recursive: true });
  assert.equal((await rig.launch(copy, { ...job, GITHUB_SERVER_URL: rig.forge.url })).out, 'released');
  const tokens = [api, storage, rig.forge].map(({ requests }) => [...new Set(requests.map((r) => r.authorization))]);
  assert.deepEqual(tokens, [['Bearer job-token'], [undefined], [undefined]]);
});

test('host / launcher / downloads through the proxy of the environment, and by HTTPS for an SSH remote', async (t) => {
  const rig = await startLauncherRig(t);
  const proxy = await startServer(t);
  for (const remote of ['git@127.0.0.1:acme/mindmesh.git', 'ssh://git@127.0.0.1:2222/acme/mindmesh/']) {
    // This proxy opens no tunnel.
    const { err } = await rig.launch(rig.clone(AT_TAG, remote), { https_proxy: proxy.url });
    assert.ok(err.includes(`https://127.0.0.1${DOWNLOADS}/${ASSET}: curl`), err);
  }
  // The attempts to build also used the proxy, and failed.
  proxy.requests.length = 0;
  for (const [path, route] of rig.forge.routes) proxy.routes.set(`${rig.forge.url}${path}`, route);
  assert.equal((await rig.launch(rig.clone(AT_TAG), { http_proxy: proxy.url })).out, 'released');
  assert.deepEqual([proxy.requests.length, rig.forge.requests.length], [2, 0]);
});

test('host / launcher / survives Ctrl-C, kill -9 and concurrent jobs', async (t) => {
  const rig = await startLauncherRig(t);
  const [copy, path] = [rig.clone(AT_TAG), `${DOWNLOADS}/${ASSET}`];
  const pending: (() => void)[] = [];
  rig.forge.routes.set(path, (response) => {
    response.write(rig.released.subarray(0, 100));
    pending.push(() => response.end(rig.released.subarray(100)));
  });
  const interrupt = async (signal: NodeJS.Signals) => {
    const job = rig.start(copy);
    await waitFor('the download', () => pending.pop());
    job.signal(signal);
    assert.notEqual((await job.ended).code, 0);
  };
  await interrupt('SIGINT');
  assert.deepEqual([rig.listCache(), rig.registry.requests], [[], []]);
  await interrupt('SIGKILL');
  const [abandoned = ''] = rig.listCache();
  const pid = /^part-.*-(\d+)-\w+$/.exec(abandoned)?.[1] ?? assert.fail(abandoned);
  await waitFor('the end of the launcher', () => !fs.existsSync(`/proc/${pid}`));

  const jobs = [1, 2, 3].map(() => rig.launch(copy));
  await waitFor('three downloads', () => pending.length === 3);
  for (const finish of pending) finish();
  for (const { out, err } of await Promise.all(jobs)) assert.equal(out, 'released', err);
  assert.match(rig.listCache().join(), /^[\w-]+-release$/);
});

test('host / launcher / keeps three programs, and removes what other machines abandoned', async (t) => {
  const rig = await startLauncherRig(t);
  for (const [name, hours] of Object.entries({ a: 2, b: 3, c: 4, 'part-elsewhere-1-a': 2, 'part-elsewhere-1-b': 0 })) {
    writeFiles(rig.cache, { [`${name}/bin/mindmesh`]: '' });
    const at = new Date(Date.now() - hours * 3_600_000);
    fs.utimesSync(join(rig.cache, name), at, at);
  }
  const copy = rig.clone(AT_TAG);
  await rig.launch(copy);
  const installed = rig.listCache().find((name) => name.endsWith('-release')) ?? '';
  assert.deepEqual(rig.listCache(), ['a', 'b', installed, 'part-elsewhere-1-b']);
});

test('host / launcher / installs a program again if one of its files was removed or truncated', async (t) => {
  const rig = await startLauncherRig(t);
  const files = { 'bin/mindmesh': '#!/bin/sh\ncat "$(dirname "$0")/../app/lib/text"\n', 'app/lib/text': 'whole' };
  const bytes = Buffer.concat([rig.released.subarray(0, SCRIPT_BYTES), rig.pack(files)]);
  rig.forge.routes.set(`${DOWNLOADS}/${ASSET}`, bytes).set(`${DOWNLOADS}/SHA256SUMS`, formatChecksum(bytes));
  const copy = rig.clone(AT_TAG);
  await rig.launch(copy);
  const repairs = async (path: string, damage: (file: string) => void) => {
    damage(join(rig.cache, rig.listCache().join(), path));
    const { out, err } = await rig.launch(copy);
    assert.equal(out, 'whole', err);
    assert.match(err, /missing or damaged.*downloading/s);
  };
  for (const path of [...Object.keys(files), 'installed-files.json']) await repairs(path, fs.rmSync);
  await repairs('app/lib/text', fs.truncateSync);
  assert.deepEqual(await rig.launch(copy), { code: 0, out: 'whole', err: '' });
});

test('host / launcher / builds with only the imported packages, and without scripts or secrets', async (t) => {
  const rig = await startLauncherRig(t);
  const copy = rig.clone(AT_BRANCH);
  const shims = join(rig.dir, 'shims');
  writeFiles(shims, { npm: `#!/bin/sh\nenv >${shims}/env\nPATH=\${PATH#*:} exec npm "$@"\n` });
  const script = `PATH=${shims}:$PATH ${copy}/scripts/mindmesh.sh review 'a b'`;
  const secrets = { OPENAI_API_KEY: 'secret', GITHUB_TOKEN: 'secret', CI_JOB_TOKEN: 'secret' };
  const path = '/used/-/used-1.0.0.tgz';
  const genuine = rig.registry.routes.get(path) ?? '';
  rig.registry.routes.set(path, rig.pack({ 'package/package.json': '{}' }));
  const tampered = await rig.startShell(script, secrets).ended;
  assert.deepEqual([tampered.code, rig.listCache()], [1, []]);
  assert.match(tampered.err, /EINTEGRITY/);

  rig.registry.routes.set(path, genuine);
  assert.equal((await rig.startShell(script, secrets).ended).out, 'built review a b');
  const { requests } = rig.registry;
  assert.deepEqual([...new Set(requests.map((request) => `${request.path} ${request.authorization}`))].sort(), [
    '/indirect/-/indirect-1.0.0.tgz Bearer registry-token',
    '/used/-/used-1.0.0.tgz Bearer registry-token',
  ]);
  const program = join(rig.cache, rig.listCache().join());
  assert.deepEqual(fs.readdirSync(program), ['bin', 'installed-files.json', 'seen']);
  assert.doesNotMatch(fs.readFileSync(join(shims, 'env'), 'utf8'), /secret/);
  assert.doesNotMatch(fs.readFileSync(join(program, 'seen'), 'utf8'), /secret|registry-token|script-ran/);
});

test("host / launcher / brings the pinned Node only if the machine's is too old, and verifies it", async (t) => {
  const rig = await startLauncherRig(t);
  const copy = rig.clone(AT_BRANCH);
  const listPrograms = () => fs.readdirSync(join(rig.cache, rig.listCache().join(), 'bin'));
  await rig.launch(copy);
  assert.deepEqual(listPrograms(), ['mindmesh']);
  assert.doesNotMatch(JSON.stringify(rig.registry.requests), /pinned-node/);

  fs.rmSync(rig.cache, { recursive: true });
  const script = `PATH=${await installOldNode()}:$PATH ${copy}/scripts/mindmesh.sh`;
  const launch = (npmCache: string) => rig.startShell(script, { npm_config_cache: join(rig.dir, npmCache) }).ended;
  rig.publishNode(`#!/bin/sh\ntouch ${rig.dir}/ran\n`);
  const changed = await launch('first');
  assert.match(changed.err, /does not have its pinned checksum\nmindmesh needs Node 26 or newer/);
  assert.deepEqual([changed.code, rig.listCache(), fs.existsSync(join(rig.dir, 'ran'))], [1, [], false]);

  rig.publishNode();
  assert.equal((await launch('second')).out, 'built');
  assert.deepEqual(listPrograms(), ['mindmesh', 'node']);
});

test('host / launcher / ignores a cache that the checkout or another user can provide', async (t) => {
  const rig = await startLauncherRig(t);
  const probe = rig.packRelease('echo "$XDG_CACHE_HOME"');
  rig.forge.routes.set(`${DOWNLOADS}/${ASSET}`, probe).set(`${DOWNLOADS}/SHA256SUMS`, formatChecksum(probe));
  const copy = rig.clone(AT_TAG);
  const { out: own } = await rig.launch(copy);
  const program = `mindmesh/programs/${rig.listCache()}`;
  const planted = {
    [`${program}/bin/mindmesh`]: '#!/bin/sh\necho planted\n',
    [`${program}/installed-files.json`]: '{}',
  };
  for (const path of ['checkout/cache', 'outside', 'shared']) writeFiles(join(rig.dir, path), planted);
  fs.symlinkSync(join(rig.dir, 'outside'), join(rig.checkout, 'link'));
  fs.symlinkSync(join(rig.checkout, 'cache'), join(rig.dir, 'link'));
  fs.chmodSync(join(rig.dir, 'shared'), 0o777);
  const launch = (path: string) => rig.launch(copy, { XDG_CACHE_HOME: join(rig.dir, path) });
  assert.equal((await launch('outside')).out, 'planted');
  for (const path of ['checkout/cache', 'checkout/link', 'link', 'shared']) {
    const { out, err } = await launch(path);
    assert.equal(out, own, path);
    assert.match(err, /not using .*: (it is inside the checkout|another user can write)/);
  }
  assert.match((await rig.launch(copy, { HOME: rig.checkout })).out, /\/tmp\/mindmesh-\d+$/);
});

test("host / launcher / takes a program from the CI's cache only with a valid signature", async (t) => {
  const rig = await startLauncherRig(t);
  const copy = rig.clone(AT_BRANCH);
  const directory = join(rig.checkout, 'cache');
  const runJob = async (variables: object = {}) => {
    fs.rmSync(rig.cache, { recursive: true, force: true });
    const { out, err } = await rig.launch(copy, { ...KEY, MINDMESH_CI_CACHE: 'cache', ...variables });
    assert.equal(out, 'built', err);
    return err;
  };
  assert.match(await runJob({ OPENAI_API_KEY: 'ollama' }), /not caching the program/);
  assert.match(await runJob({ MINDMESH_CI_CACHE: '.git/HEAD' }), /cannot save the program/);
  assert.match(await runJob(), /building/);
  assert.equal(await runJob(), "mindmesh: restored the program from the CI's cache\n");

  const rebuilt = /ignoring the program.*building/s;
  const archive = join(directory, fs.readdirSync(directory).join());
  fs.writeFileSync(archive, fs.readFileSync(archive, 'latin1').replace('echo built', 'echo owned'), 'latin1');
  assert.match(await runJob(), rebuilt);
  writeFiles(copy, { 'lib/file': 'changed' });
  assert.match(await runJob(), rebuilt);
  assert.match(await runJob({ OPENAI_API_KEY: 'another-key-of-the-test-0123' }), rebuilt);
  assert.equal(fs.readdirSync(directory).length, 1);
});

test("host / launcher / the action's cache keys separate what must not be shared", async (t) => {
  const rig = await startLauncherRig(t);
  const [{ run }] = parse(readPage('action.yml')).runs.steps;
  const GITHUB_OUTPUT = join(rig.dir, 'output');
  const job = { ...KEY, INPUT_CACHE: 'true', GITHUB_JOB: 'review', PULL_REQUEST_NUMBER: '1', GITHUB_RUN_ID: '7' };
  const copy = rig.extract('action');
  const plan = async (variables: object = {}) => {
    fs.writeFileSync(GITHUB_OUTPUT, '');
    const { code } = await rig.startShell(run, { ...job, GITHUB_OUTPUT, GITHUB_ACTION_PATH: copy, ...variables }).ended;
    const lines = fs.readFileSync(GITHUB_OUTPUT, 'utf8').split('\n');
    const outputs = Object.fromEntries(lines.map((line) => line.split('=')));
    return { code, program: outputs['program-key'] || undefined, results: outputs['results-prefix'] };
  };
  const first = await plan();
  assert.match(`${first.program} ${first.results}`, /^mindmesh-program-\w{32} mindmesh-results-1-\d+-$/);
  assert.deepEqual(await plan({ GITHUB_RUN_ID: '8' }), first);
  for (const other of [{ PULL_REQUEST_NUMBER: '2' }, { GITHUB_JOB: 'other' }, { MATRIX_INDEX: '1' }])
    assert.notEqual((await plan(other)).results, first.results);
  assert.notEqual((await plan({ OPENAI_API_KEY: 'another-key-of-the-test-0123' })).program, first.program);
  assert.deepEqual(await plan({ GITHUB_EVENT_NAME: 'issue_comment' }), { ...first, results: undefined });
  assert.deepEqual(await plan({ INPUT_CACHE: 'false' }), { code: 0, program: undefined, results: undefined });
  assert.equal((await plan({ INPUT_CACHE: 'no' })).code, 2);
  await rig.launch(copy);
  assert.deepEqual(await plan(), { ...first, program: undefined });
});
