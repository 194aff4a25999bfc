import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { PullWatch } from '../../../../../agents/develop/followers/pull-watch.ts';
import { CHECKS_ENDED, isRepairEvent } from '../../../../../agents/develop/routing/repair.ts';
import { effectKey } from '../../../../../protocols/effects/effects.ts';
import { withMarker } from '../../../../../protocols/effects/marker.ts';
import { buildSlotId, EventIdSchema } from '../../../../../protocols/ids.ts';
import { DAY_MS, MINUTE_MS } from '../../../../../protocols/time.ts';
import type { FileRule } from '../../../../../protocols/work/route.ts';
import { fixRoutes } from '../../../../../roles/orchestrator/routing/definitions/route-source.ts';
import { mergeRoutes } from '../../../../../roles/orchestrator/routing/routes.ts';
import { actionRecord, codeGenerationRecord } from '../../../../fakes/agent-records.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { recordsOn } from '../../../../fakes/general-node.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { distributionRecord, eventId, eventRecord } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

const SUBJECT = 'acme/app#7';

/** The records of a developer's pull request whose check has failed. */
async function failing() {
  const runtime = manualRuntime();
  const { replica, disk: tables } = await startedNode('owner', { runtime });
  const generationId = effectKey(eventId(1), buildSlotId('developer-general'), 'pull-request');
  const made = { generationId, conversationId: 'acme/app#6', textHash: 'a'.repeat(64), prNumber: 7 };
  await replica.append(codeGenerationRecord(1, { ...made, status: 'ci_failed' }));
  const about = { id: eventId(2), subject: SUBJECT, type: 'com.github.pull_request.opened' };
  const event = pullRequestEvent({ body: withMarker('Closes #6', { hops: 1, key: generationId }) }, about);
  await replica.append(eventRecord(2, { event }));
  await replica.append(distributionRecord(2, [], { subject: SUBJECT, slots: [] }));
  await replica.append(eventRecord(3));
  const head = event.data.pullRequest?.head.sha;
  const payload = { eventId: eventId(3), general: 'deployment-general', head, hasFailed: true };
  await replica.append(actionRecord(3, { conversationId: SUBJECT, actionType: CHECKS_ENDED.type, payload }));
  /** Starts an orchestrator's watch, and returns the number of events for repairs after two minutes. */
  const watch = async ({ isOwner = () => true, rules = [] }: Watching = {}) => {
    const pulls = new PullWatch({ routes: fixRoutes(mergeRoutes(rules)), journal: replica, tables, runtime, isOwner });
    await pulls.start();
    await runtime.advance(2 * MINUTE_MS);
    await pulls.stop();
    return (await recordsOn(tables)).filter((record) => record.type === 'event' && isRepairEvent(record.event)).length;
  };
  const merge = async (id: string, subject: string) => {
    await runtime.advance(1_000);
    const merged = pullRequestEvent({ merged: true }, { id: EventIdSchema.parse(id), subject, kind: 'pr_merged' });
    await replica.append({ ...eventRecord(4, { event: merged }), at: runtime.wall() });
  };
  return { runtime, watch, merge };
}

interface Watching {
  readonly isOwner?: () => boolean;
  readonly rules?: readonly FileRule[];
}

suite('orchestrator / repairs', () => {
  test('an owner that was down when a check failed asks for the repair once, however often it starts', async () => {
    const { watch } = await failing();
    assert.deepEqual([await watch(), await watch()], [1, 1]);
  });

  test('another node asks only once it owns the pull request', async () => {
    const { watch, runtime } = await failing();
    assert.equal(await watch({ isOwner: () => false }), 0);
    const from = runtime.monotonic() + MINUTE_MS;
    assert.equal(await watch({ isOwner: () => runtime.monotonic() > from }), 1);
  });

  test('with polling, which reports no pushes, a merge in the same repository asks for one', async () => {
    const { watch, runtime, merge } = await failing();
    await runtime.advance(2 * DAY_MS);
    await merge('github:poll-1', 'acme/other#8');
    await merge('github:by-webhook', 'acme/app#8');
    assert.equal(await watch(), 0);
    await merge('github:poll-2', 'acme/app#9');
    assert.deepEqual([await watch(), await watch()], [1, 1]);
  });

  test('none is asked for without a route, or for a check that failed days ago', async () => {
    const { watch, runtime } = await failing();
    assert.equal(await watch({ rules: [{ name: 'development-repair', enabled: false }] }), 0);
    await runtime.advance(2 * DAY_MS);
    assert.equal(await watch(), 0);
  });
});
