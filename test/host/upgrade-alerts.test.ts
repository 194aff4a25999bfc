import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { daemonOfRelease } from '../../scripts/rigs/surface/daemon-of-release.ts';
import { isInChannel, type Post } from '../support/alerting/transcript.ts';
import { alertOf, type OnCall, startOnCall } from './on-call.ts';

/** The last release that tracked groups instead of alerts. */
const RELEASE = '59284aba';
const SINGLE = alertOf('KubeJobFailed', 'shop', 'warning');
const FIRST = alertOf('DatabaseDown', 'team-0');
const OTHERS = ['team-1', 'team-2'].map((namespace) => alertOf('DatabaseDown', namespace));
const STANDING = [SINGLE, FIRST, ...OTHERS];

const old = await daemonOfRelease(RELEASE);

describe(`threads of alerts that ${RELEASE} opened`, () => {
  const stops: (() => Promise<void>)[] = [];
  let day: OnCall;
  let threads: Post[];
  const listChannel = () => day.transcript.posts.filter(isInChannel).map(({ title }) => title);
  const readTitle = (post?: Post) => post?.versions.at(-1)?.title ?? '';

  before(async () => {
    day = await startOnCall({ after: (stop) => stops.push(stop) });
    await day.boot(3, old);
    threads = await Promise.all([SINGLE, FIRST].map(day.announce));
    await Promise.all(OTHERS.map(day.fire));
    await day.until('the incident', () => readTitle(threads[1]).includes('3 of 3 groups'));
    await day.awaitReminders(...STANDING);
    const countAnswers = () => day.transcript.posts.filter(({ title }) => title.startsWith('triage-general')).length;
    await day.until('all answers', () => countAnswers() === day.transcript.investigations.length);
  });
  after(async () => {
    for (const stop of stops.toReversed()) await stop();
  });

  it('host / upgrade / standing alerts are neither announced nor investigated again', async () => {
    const known = [listChannel(), day.transcript.requests.length];
    // Two minutes later, a start still looks for missing messages of the old events. Hours later it does not.
    for (const hoursAgo of [3 - 2 / 60, 0]) {
      await day.boot(hoursAgo);
      await day.awaitReminders(...STANDING);
      assert.deepEqual([listChannel(), day.transcript.requests.length], known);
    }
  });

  it('host / upgrade / a new alert in an old group is announced under its own name', async () => {
    const known = listChannel().length;
    for (const labels of [alertOf('HighErrorRate', 'shop'), alertOf('KubePodCrashLooping', 'team-1')]) {
      const post = await day.announce(labels);
      await day.awaitDiagnosis(post);
      for (const { service } of STANDING) assert.doesNotMatch(JSON.stringify(post.versions), new RegExp(service));
    }
    assert.equal(listChannel().length, known + 2);
  });

  it('host / upgrade / the ends of old alerts arrive in the old threads', async () => {
    const known = listChannel();
    for (const thread of threads) assert.match(readTitle(thread), /^Firing/);
    await Promise.all(STANDING.map(day.end));
    for (const thread of threads) {
      await day.awaitReply(thread, /^Resolved/);
      await day.until('the first message to say so', () => readTitle(thread).startsWith('Resolved'));
    }
    assert.deepEqual(listChannel(), known);
  });
});
