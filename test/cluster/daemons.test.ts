import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { DaemonPods } from './daemon-pods.ts';
import { openedPulls, REVIEWS_ALONE } from './reviews-alone.ts';

/** For images and a dozen starts of Node on a busy machine. */
const LONG_MS = 900_000;

describe('daemons as Pods', { timeout: LONG_MS }, () => {
  let pods: DaemonPods;
  before(async () => {
    pods = await DaemonPods.start(REVIEWS_ALONE);
  });
  after(() => pods?.stop());

  it('cluster / daemons / the dashboard opens through a forwarded port, with the link of `mindmesh ui`', async () => {
    const forwarded = await pods.forward(3000);
    try {
      const link = await pods.mindmesh('ui');
      const [, code] = /^http:\/\/127\.0\.0\.1:3000\/ui\/#code=(\S+)$/.exec(link.trim()) ?? assert.fail(link);
      assert.match(await (await fetch(`${forwarded.url}/ui/`)).text(), /<title>mindmesh/);
      const signIn = {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ code }),
      };
      const answer = await fetch(`${forwarded.url}/v1/session`, signIn);
      assert.equal(Object(await answer.json()).role, 'admin');
    } finally {
      forwarded.end();
    }
  });

  it('cluster / daemons / restarts and scaling while events flow lose nothing that was answered with 202', {
    timeout: LONG_MS,
  }, async () => {
    const sender = await pods.send(openedPulls());
    try {
      for (const workload of pods.workloads) {
        const before = sender.acknowledged.length;
        await waitFor('events to flow', () => sender.acknowledged.length > before + 5, 60_000);
        await pods.restart(workload);
        await pods.scale(workload, 3);
        await pods.scale(workload, 2);
      }
    } finally {
      await sender.stop();
    }
    await pods.allDone(sender.acknowledged);
  });
});
