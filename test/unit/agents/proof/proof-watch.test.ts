import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProofWatch } from '../../../../agents/proof/mesh/proof-watch.ts';
import { requestProofs } from '../../../../agents/review/remarks/proof-requests.ts';
import type { Severity } from '../../../../protocols/events/event.ts';
import { MINUTE_MS } from '../../../../protocols/time.ts';
import type { FileRule } from '../../../../protocols/work/route.ts';
import { fixRoutes } from '../../../../roles/orchestrator/routing/definitions/route-source.ts';
import { mergeRoutes, routeEvent } from '../../../../roles/orchestrator/routing/routes.ts';
import { parseProofEvent } from '../../../../roles/policy/proof.ts';
import type { ForgePullRequest } from '../../../../roles/ports/forge/forge.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import { recordsOn } from '../../../fakes/general-node.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';
import { MemoryForge } from '../../../fakes/memory-forge.ts';
import { eventId, eventRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';
import { knownRemark } from '../../../fakes/reviews.ts';

const REMARKS = [
  knownRemark({ id: 'high' }),
  knownRemark({ id: 'critical', severity: 'critical' }),
  knownRemark({ id: 'medium', severity: 'medium' }),
  knownRemark({ id: 'rules', isByRules: true }),
  knownRemark({ id: 'suggested-test', isWish: true }),
  knownRemark({ id: 'settled', isSettled: true }),
  knownRemark({ id: 'rejected', isRejected: true }),
  knownRemark({ id: 'overridden', dismissal: { how: 'override', by: 'alice' } }),
  knownRemark({ id: 'no-file', path: undefined }),
];

async function reviewed() {
  const runtime = manualRuntime();
  const { replica: journal, disk: tables } = await startedNode('owner', { runtime });
  const parts = { journal, tables, runtime };
  const event = pullRequestEvent({}, { id: eventId(1) });
  await journal.append(eventRecord(1, { event }));
  const publish = async (least: Severity | undefined, pullRequest: Partial<ForgePullRequest> = {}) => {
    const pull = await new MemoryForge({ pullRequest }).pullRequest({ repository: event.repository, number: 7 });
    await requestProofs({ subject: event.subject, event, pull, least, remarks: REMARKS }, parts);
  };
  /** Starts an orchestrator's watch, and returns the derived events after two minutes. */
  const watch = async ({ isOwner = true, rules = [] as FileRule[] } = {}) => {
    const pulls = new ProofWatch({ routes: fixRoutes(mergeRoutes(rules)), ...parts, isOwner: () => isOwner });
    await pulls.start();
    await runtime.advance(2 * MINUTE_MS);
    await pulls.stop();
    return (await recordsOn(tables)).flatMap((each) => (each.type === 'event' ? each.event : [])).slice(1);
  };
  return { parts, tables, publish, watch };
}

test('proofs / the owner asks once per remark and head, however often the review is published or it starts', async () => {
  const { publish, watch } = await reviewed();
  await publish('high');
  await publish('high');
  assert.deepEqual(await watch({ isOwner: false }), []);
  assert.deepEqual(await watch({ rules: [{ name: 'proof-asked', enabled: false }] }), []);
  await watch();
  await publish('medium');
  const requested = (await watch()).map((event) => parseProofEvent(event)?.remarks);
  assert.deepEqual(requested, [['critical', 'high'], ['medium']]);
});

test('proofs / nothing is recorded without the setting, for a fork or for a bot', async () => {
  const { publish, tables } = await reviewed();
  await publish(undefined);
  await publish('low', { head: { ref: 'work', sha: 'b'.repeat(40), repository: 'eve/app' } });
  await publish('low', { author: 'renovate[bot]' });
  assert.equal((await recordsOn(tables)).length, 1);
});

test('proofs / an owner that knows no proofs routes the event to nobody, and no sender can imitate it', async () => {
  const { publish, watch } = await reviewed();
  await publish('high');
  const [event = assert.fail('no event')] = await watch();
  assert.deepEqual(routeEvent(event, mergeRoutes([]), 'general-purpose-general').demands, []);
  assert.equal(parseProofEvent({ ...event, id: eventId(2) }), undefined);
});

test('proofs / a request is taken up when its route is enabled, without a restart', async () => {
  const { parts, publish, tables } = await reviewed();
  await publish('high');
  let source = fixRoutes(mergeRoutes([{ name: 'proof-asked', enabled: false }]));
  const listeners = new Set<() => void>();
  const onChange = (listener: () => void) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };
  const watch = new ProofWatch({
    ...parts,
    routes: { current: () => source.current(), onChange },
    isOwner: () => true,
  });
  const countRequests = async () => {
    await parts.runtime.advance(MINUTE_MS);
    return (await recordsOn(tables)).filter((each) => each.type === 'event' && parseProofEvent(each.event)).length;
  };
  await watch.start();
  assert.equal(await countRequests(), 0);
  source = fixRoutes(mergeRoutes([]));
  for (const listener of listeners) listener();
  assert.equal(await countRequests(), 1);
  await watch.stop();
});
