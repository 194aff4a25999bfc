// Runs in the network of a cluster whose API server is stopped and restarted by its parent. Reports each step when it
// has been reached.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { KubeJobs } from '../../../daemon/adapters/kube/jobs.ts';
import type { Logger } from '../../../roles/ports/runtime.ts';
import { isOver, orderOf, said, seen } from '../../contract/jobs.suite.ts';
import { waitFor } from '../../support/wait-for.ts';
import { clientOf, runtime, SETTINGS } from '../kube-jobs.ts';

const [namespace = ''] = process.argv.slice(2);
const PATIENCE_MS = 120_000;
const SIGNAL = new AbortController().signal;
const say = (word: string) => process.send?.(word);
const told = () => once(process, 'message');

const problems: string[] = [];
const log: Logger = Object.assign(Object.create(runtime.log), {
  debug: (facts: object) => problems.push(JSON.stringify(facts)),
});
const jobs = new KubeJobs(SETTINGS, { client: clientOf(namespace), runtime: { ...runtime, log } });
jobs.start();
await waitFor('the list of jobs', () => jobs.list() !== undefined);

const early = orderOf('echo early; sleep 10; echo late');
await jobs.create(early, SIGNAL);
await seen(jobs, early.name, ({ state }) => state === 'running', PATIENCE_MS);
const followed = said(jobs, early.name, true);
say('begun');

await told();
const next = orderOf('echo next');
await assert.rejects(jobs.create(next, SIGNAL), { code: 'cluster-unavailable' });
assert.equal(jobs.list()?.length, 1, 'what was seen is still known');
say('refused');

await told();
assert.equal((await seen(jobs, early.name, isOver, PATIENCE_MS)).state, 'succeeded');
assert.equal(await followed, 'early\nlate\n');
await waitFor('a server that takes it', () => jobs.create(next, SIGNAL).then(() => true), 60_000);
await seen(jobs, next.name, isOver, PATIENCE_MS);
assert.equal(await said(jobs, next.name), 'next\n');
assert.ok(problems.length > 0, 'its watch was cut');
jobs.stop();
say('all seen');
process.disconnect?.();
