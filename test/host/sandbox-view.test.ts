import assert from 'node:assert/strict';
import { existsSync, mkdtempDisposableSync, readdirSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { listMountedPaths } from '../../daemon/adapters/sandbox/shared/bubblewrap-args.ts';
import { findShellPrograms } from '../../daemon/adapters/sandbox/shared/shell-programs.ts';
import { findLoaderMounts } from '../../daemon/adapters/sandbox/shared/toolchains.ts';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { needTool } from './need.ts';

/** Every repository's tests can read these. Review an addition as a change of the security model. */
const HOST_PATHS = [
  '/usr',
  '/opt/node/bin/node',
  ...['alternatives', 'ca-certificates', 'ld.so.cache', 'ld.so.conf', 'ld.so.conf.d', 'localtime'].map(inEtc),
  ...['maven/logging', 'maven/m2.conf', 'nsswitch.conf', 'protocols', 'services', 'ssl/certs'].map(inEtc),
  ...['full', 'null', 'random', 'tty', 'urandom', 'zero'].map((name) => `/dev/${name}`),
];
/** Mounted only on some machines. */
const OPTIONAL_PATHS = /^\/(?:s?bin|lib(?:32|64|x32)?|etc\/java(?:-\d+-openjdk)?|proc\/.+)$/;
/** Created for the sandbox. */
const OWN_PATHS = ['/', '/dev', '/dev/pts', '/dev/shm', '/home/agent', '/proc', '/tmp', '/var/tmp', '/work'];
const OWN_FILES = ['group', 'hosts', 'passwd'].map(inEtc);

function inEtc(name: string): string {
  return `/etc/${name}`;
}

async function run(script: string, hidden: readonly string[] = []): Promise<string[]> {
  needTool('bwrap');
  using tree = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-view-'));
  const { signal } = new AbortController();
  const { exitCode, output } = await new BubblewrapSandbox({ hidden }).run(
    tree.path,
    { argv: ['sh', '-ec', script] },
    signal,
  );
  assert.equal(exitCode, 0, output);
  return output.split('\n').slice(0, -1);
}

test('host / sandbox / has no other mount and no other network interface than those listed here', async () => {
  const host = { path: process.env.PATH ?? '', home: homedir(), hidden: [] };
  const installations = (await findShellPrograms(host)).flatMap(({ provision }) => provision?.mounts ?? []);
  const toolchains = [...installations, ...(await findLoaderMounts(host))].flatMap(listMountedPaths);
  const isBelow = (path: string, parents: readonly string[]) => parents.some((each) => path.startsWith(`${each}/`));
  // The machine's own mounts below a mounted directory come with it.
  const mounts = (await run('cut -d " " -f 5 /proc/self/mountinfo')).filter(
    (path) => !OPTIONAL_PATHS.test(path) && !isBelow(path, [...HOST_PATHS, ...toolchains]),
  );
  const present = HOST_PATHS.filter((path) => !path.startsWith('/etc/') || existsSync(path));
  assert.deepEqual(new Set(mounts), new Set([...present, ...toolchains, ...OWN_PATHS, ...OWN_FILES]));
  assert.deepEqual(await run(`node -p "Object.keys(os.networkInterfaces()).join()"; tail -n +2 /proc/net/route`), [
    'lo',
  ]);
});

test('host / sandbox / resolves the names of protocols and services', async () => {
  needTool('/etc/protocols');
  const lines = await run('getent protocols tcp; getent services https');
  assert.match(lines.join('\n'), /^tcp +6 .*\nhttps +443\/tcp/);
});

test('host / sandbox / a hidden directory below /usr is empty', async () => {
  assert.notDeepEqual(readdirSync('/usr/share'), []);
  assert.deepEqual(await run('ls -A /usr/share', ['/usr/share']), []);
});
