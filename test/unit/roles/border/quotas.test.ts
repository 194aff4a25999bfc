import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lentEventId, orgUsageAccount } from '../../../../protocols/orgs/lent-work.ts';
import { Quotas } from '../../../../roles/border/quotas.ts';
import type { OrgQuota } from '../../../../roles/ports/orgs/org-policy.ts';
import { meshEvent } from '../../../fakes/events.ts';
import { SLOT } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

const DAY_MS = 86_400_000;

async function counting(quota: OrgQuota) {
  const node = await startedNode('counts');
  const { replica: journal, disk: tables, runtime } = node;
  const clock = { aheadMs: 0, wall: () => runtime.wall() + clock.aheadMs };
  const open = () => new Quotas({ policy: { quotaOf: () => quota }, journal, tables, runtime: clock });
  const at = () => Math.round(clock.wall());
  let number = 0;
  const bring = async (org: string) => {
    const event = meshEvent({ id: lentEventId(org, `${++number}`), repository: '' });
    await journal.append({ type: 'event', at: at(), event });
    return event.id;
  };
  const spend = async (org: string, promptTokens: number) => {
    const eventId = await bring(org);
    const about = { general: 'security-general', repository: orgUsageAccount(org), provider: 'p', model: 'm' };
    const usage = { modelClass: 'small', promptTokens, completionTokens: 0, costNanoUsd: 2e9 } as const;
    await journal.append({ type: 'usage', at: at(), eventId, slot: SLOT, ...about, ...usage });
    await journal.append({ type: 'settled', at: at(), eventId, outcome: 'done' });
  };
  const quotas = open();
  await quotas.start();
  return { quotas, open, bring, spend, runtime, clock };
}

test('border / quotas / one org at its limit leaves the others alone, and a new day begins at zero', async () => {
  const { quotas, bring, runtime } = await counting({ offers: 2 });
  await bring('acme');
  assert.equal(quotas.findProblem('acme', 10), undefined);
  await bring('acme');
  assert.match(quotas.findProblem('acme', 10)?.reason ?? '', /quota.* 2 offers/);
  assert.equal(quotas.findProblem('initech', 10), undefined);
  await runtime.advance(DAY_MS);
  assert.equal(quotas.findProblem('acme', 10), undefined);
});

test('border / quotas / a clock that crosses midnight and is set back forgets neither day', async () => {
  const { quotas, bring, clock } = await counting({ offers: 1 });
  await bring('acme');
  clock.aheadMs = DAY_MS;
  assert.equal(quotas.findProblem('acme', 10), undefined);
  await bring('acme');
  for (const aheadMs of [0, DAY_MS]) {
    clock.aheadMs = aheadMs;
    assert.match(quotas.findProblem('acme', 10)?.reason ?? '', /used up/);
  }
});

test('border / quotas / a restart forgets nothing of the day', async () => {
  const { open, bring } = await counting({ offers: 1 });
  await bring('acme');
  const quotas = open();
  assert.equal(quotas.findProblem('acme', 10), undefined);
  await quotas.start();
  assert.match(quotas.findProblem('acme', 10)?.reason ?? '', /used up/);
});

test('border / quotas / tokens and money that a model used for the org count', async () => {
  for (const quota of [{ tokens: 1_000 }, { usd: 2 }]) {
    const { quotas, spend } = await counting(quota);
    assert.equal(quotas.findProblem('acme', 10), undefined);
    await spend('acme', 1_000);
    assert.match(quotas.findProblem('acme', 10)?.reason ?? '', /used up/);
    assert.equal(quotas.findProblem('initech', 10), undefined);
  }
});

test('border / quotas / open tasks reserve a part of the tokens, because their cost comes later', async () => {
  const { quotas, bring, runtime } = await counting({ tokens: 1_000 });
  for (let i = 0; i < 20; i++) {
    assert.equal(quotas.findProblem('acme', 10), undefined, `${i} tasks are open`);
    await bring('acme');
  }
  const problem = quotas.findProblem('acme', 10);
  assert.match(problem?.reason ?? '', /open tasks/);
  assert.ok((problem?.until ?? 0) < runtime.wall() + 60_000);
});
