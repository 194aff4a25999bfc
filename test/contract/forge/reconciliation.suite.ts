import assert from 'node:assert/strict';
import { it } from 'node:test';
import { HOUR_MS } from '../../../protocols/time.ts';
import { shortTypeOf } from '../../../roles/policy/forges/forges.ts';
import { getTrustLevel } from '../../../roles/policy/trust.ts';
import type { Feed } from '../../../roles/ports/forge/feed.ts';
import { type ForgeLab, openChange } from '../../support/forge-lab.ts';
import { startReconcilingNode } from '../../support/reconciling-node.ts';
import { waitFor } from '../../support/wait-for.ts';

export function reconciliationSuite(lab: ForgeLab): void {
  /** Starts a node at the forge's next second, to which every update seems old enough to act on. */
  const connect = async () => {
    const feed = await lab.openFeed(lab.repository);
    const listOpenPulls: Feed['listOpenPulls'] = async (signal) => {
      const listing = await feed.listOpenPulls(signal);
      aheadMs += HOUR_MS;
      return { ...listing, now: listing.now + aheadMs };
    };
    const listUpdated: Feed['listUpdated'] = async (time, signal) => {
      const listing = await feed.listUpdated(time - aheadMs, signal);
      return { ...listing, now: listing.now + aheadMs + HOUR_MS };
    };
    let aheadMs = 0;
    const since = Math.ceil((Date.now() + 1) / 1_000) * 1_000;
    await waitFor('the next second', () => Date.now() >= since);
    const node = startReconcilingNode({
      repositories: [lab.repository],
      since,
      openFeed: async () => ({ ...feed, listOpenPulls, listUpdated }),
    });
    const round = async (number: number) => {
      assert.deepEqual(await node.round(), []);
      return node.events().filter(({ subject }) => subject === `${lab.repository}#${number}`);
    };
    return { ...node, round };
  };

  it('a head that no event has reported is requested once, as its author’s, and its end is noticed', async () => {
    const node = await connect();
    const { number, sha } = await openChange(lab, { draft: true });
    await node.round(number);
    const [request, ...others] = await node.round(number);
    assert.deepEqual(others, []);
    assert.ok(request);
    const { head, draft } = request.data.pullRequest ?? {};
    assert.deepEqual(
      [shortTypeOf(request), request.actor, head?.sha, draft],
      ['pull_request.synchronize', 'alice', sha, true],
    );
    assert.equal(request.repository, lab.repository);
    assert.notEqual(getTrustLevel(request), 'bot');

    await lab.as('alice').editPull(number, { state: 'closed' });
    await node.round(number);
    const [, closed] = await node.round(number);
    assert.deepEqual([closed?.data.action, closed?.data.pullRequest?.state], ['reconciled', 'closed']);
  });

  it('an old head is left alone although its pull request is updated, until it gets a new commit', async () => {
    const { number, head } = await openChange(lab);
    const feed = await lab.openFeed(lab.repository);
    const readHead = async () => {
      const thread = await feed.readThread({ number, isPull: true, updatedAt: 0 }, AbortSignal.any([]));
      return { sha: thread.state.pull?.head, ...(await (await thread.readTimeline(0)).describeHead()) };
    };
    const node = await connect();
    await lab.as('bob').comment(number, 'Is this still needed?');
    assert.deepEqual(await node.round(number), []);

    const before = (await readHead()).pushedAt;
    const sha = await lab.as('alice').push({ branch: head, files: { 'more.txt': 'x\n' } });
    await waitFor('the forge to record the push', () =>
      readHead().then((now) => now.sha === sha && now.pushedAt !== before),
    );
    assert.deepEqual(
      (await node.round(number)).map(({ data }) => data.pullRequest?.head.sha),
      [sha],
    );
  });
}
