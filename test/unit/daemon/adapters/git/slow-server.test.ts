import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { withScratchClone } from '../../../../../daemon/adapters/git/diffs/scratch-clone.ts';
import { GIT_TIME_MS, Git } from '../../../../../daemon/adapters/git/git.ts';
import { Clone } from '../../../../../daemon/adapters/git/reader/clone.ts';
import { asMeshError } from '../../../../../protocols/errors.ts';
import { HOUR_MS } from '../../../../../protocols/time.ts';
import { toFailure } from '../../../../../roles/policy/failure.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

const never = new AbortController().signal;
const SHA = 'a'.repeat(40);

/** Starts a git server that accepts requests and never responds. */
async function setUp(t: TestContext) {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const dir = await mkdtemp(join(tmpdir(), 'slow-server-'));
  t.after(() => server.close().closeAllConnections());
  t.after(() => rm(dir, { recursive: true, force: true }));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/acme/app.git`;
  const options = { dir, url, repository: 'acme/app', credential: undefined, diskBytes: 2 ** 20, timeMs: 120_000 };
  return { options, clock: manualRuntime(), requested: once(server, 'request') };
}

async function describeFailure(work: Promise<unknown>) {
  const { code, away, final } = toFailure(await work.then(() => assert.fail('it succeeded'), asMeshError), 0);
  return { code, away, final };
}

const OUTAGE = { code: 'git-failed', away: 'git', final: undefined };

test('workspace / slow server / the fetch of a diff that times out is an outage', async (t) => {
  const { options, clock, requested } = await setUp(t);
  const failure = describeFailure(withScratchClone(options, clock, never, (clone) => clone.fetch([SHA])));
  await requested;
  await clock.advance(options.timeMs);
  assert.deepEqual(await failure, OUTAGE);
});

test('workspace / slow server / the fetch for a code search that times out is an outage', async (t) => {
  const { options, clock, requested } = await setUp(t);
  const clone = new Clone({ ...options, fetchBytes: options.diskBytes }, clock);
  const failure = describeFailure(clone.fetch({ source: SHA, depth: 1, credential: undefined }, never));
  await requested;
  await clock.advance(HOUR_MS);
  assert.deepEqual(await failure, OUTAGE);
});

test('workspace / slow server / a local command that times out counts as an attempt', async (t) => {
  const { options, clock } = await setUp(t);
  const work = withScratchClone(options, clock, never, (clone) =>
    clock.advance(options.timeMs).then(() => clone.run(['count-objects'])),
  );
  assert.deepEqual(await describeFailure(work), { code: 'git-failed', away: undefined, final: undefined });
});

test('workspace / slow server / a command without a time limit of its own ends as an outage', async (t) => {
  const { options, requested } = await setUp(t);
  const { dir, url } = options;
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const git = new Git({ home: dir, gitDir: join(dir, 'git'), workTree: dir, protocol: 'http' });
  const failure = describeFailure(git.run(['ls-remote', url]));
  await requested;
  t.mock.timers.tick(GIT_TIME_MS);
  assert.deepEqual(await failure, OUTAGE);
});
