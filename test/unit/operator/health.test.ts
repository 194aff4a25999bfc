import assert from 'node:assert/strict';
import { test } from 'node:test';
import { error, warning } from '../../../operator/health/concerns/concern.ts';
import { mergeOrgHealth } from '../../../operator/health/org-health.ts';
import { HealthReport } from '../../../operator/health/report.ts';
import type { Concern } from '../../../protocols/api/operator.ts';
import { LIMITS } from '../../../protocols/names.ts';
import type { PollReport } from '../../../protocols/presence.ts';
import { NODE_LEVEL } from '../../../protocols/presence.ts';
import type { AssumedContext } from '../../../protocols/work/context-window.ts';
import { cardOf } from '../../fakes/cards.ts';
import { manualRuntime } from '../../fakes/manual-runtime.ts';
import { memberOf } from '../../fakes/members.ts';

const KEY = error('model', 'the key is refused', 'Replace it.');
const DISK = warning('disk', 'it is nearly full', 'Free space.');
const reporting = (...concerns: Concern[]) => ({ health: { boot: 'b', concerns } });

test('operator / health / one concern of several nodes is listed once, and silent builds are named', () => {
  const members = [
    memberOf('b', {}, { presence: reporting(KEY) }),
    memberOf('a', {}, { presence: reporting(KEY) }),
    memberOf('old'),
    memberOf('dead', {}, { live: false, presence: reporting(KEY) }),
    memberOf('leaving', {}, { presence: { ...reporting(KEY), draining: true } }),
    memberOf('damaged', {}, { presence: { ...reporting(KEY), draining: true, ready: false } }),
  ];
  assert.deepEqual(mergeOrgHealth(cardOf('me'), [DISK], members), {
    concerns: [{ ...KEY, nodes: ['a', 'b', 'damaged'] }, DISK],
    unreported: ['old'],
  });
});

async function reportOf(
  concerns: () => Promise<Concern[]>,
  assumed: readonly AssumedContext[] = [],
  polls: readonly PollReport[] = [],
) {
  const redact = (text: string) => text.replaceAll('hunter2', '***');
  const report = new HealthReport({
    concerns,
    assumedContexts: () => assumed,
    polls: () => polls,
    settings: () => undefined,
    changed() {},
    redact,
    runtime: manualRuntime(),
  });
  await report.start();
  report.stop();
  return report.health ?? assert.fail('no report');
}

test('operator / health / a report fits into a presence, hides secrets, and says how much it left out', async () => {
  const many = Array.from({ length: 500 }, (_, i) => warning('x', `${i} hunter2 ${'ü'.repeat(5_000)}`, 'Mend it.'));
  const polls = many.map((_, at) => ({ repository: `acme/${'x'.repeat(100)}-${at}`, at }));
  const failing = { repository: 'acme/typo', isFailing: true } as const;
  const health = await reportOf(async () => many, [], [...polls, failing]);
  assert.deepEqual(health.polls?.slice(0, 2), [failing, polls[0]]);
  assert.ok(Buffer.byteLength(JSON.stringify(health)) < LIMITS.gossipBytes / 2);
  assert.doesNotMatch(JSON.stringify(health), /hunter2/);
  const { concerns } = mergeOrgHealth(cardOf('me'), [], [memberOf('a', {}, { presence: { health } })]);
  assert.equal(concerns.at(-1)?.problem, `this node has ${500 - health.concerns.length} more problems`);
});

test('operator / health / a node that cannot check itself does not look healthy', async () => {
  const { concerns } = await reportOf(() => Promise.reject(new Error('the store is closed')));
  assert.match(concerns[0]?.problem ?? '', /health.*: the store is closed/);
});

test('operator / health / the remedy of a concern reaches other nodes', async () => {
  const remedy = { action: 'resolve-dead-letter', target: 'github:old' };
  const health = await reportOf(async () => [warning('log', 'retention is blocked', 'Retry it.', remedy)]);
  const { concerns } = mergeOrgHealth(cardOf('me'), [], [memberOf('a', {}, { presence: { health } })]);
  assert.deepEqual(concerns[0]?.remedy, remedy);
});

test('operator / health / assumed context windows of all nodes are listed once, and are no concern', async () => {
  const [both, own] = [
    { model: 'local/a', tokens: 32_768 },
    { model: 'local/b', tokens: 32_768 },
  ];
  const members = [memberOf('a', {}, { presence: { health: await reportOf(async () => [], [both]) } })];
  assert.deepEqual(mergeOrgHealth(cardOf('me'), [], members), { concerns: [], assumedContexts: [both] });
  assert.deepEqual(mergeOrgHealth(cardOf('me'), [], members, [both, own]).assumedContexts, [both, own]);
});

test('operator / health / live nodes of the previous version are named on both versions, and are no concern', () => {
  const atLevel = (name: string, level: number, live = true) =>
    memberOf(name, {}, { live, presence: { ...reporting(), card: cardOf(name, { level }) } });
  const previous = NODE_LEVEL - 1;
  const members = [atLevel('old', previous), atLevel('new', NODE_LEVEL), atLevel('dead', previous, false)];
  assert.deepEqual(mergeOrgHealth(cardOf('me'), [], members), { concerns: [], olderNodes: ['old'] });
  assert.deepEqual(mergeOrgHealth(cardOf('me', { level: previous }), [], members).olderNodes, ['me', 'old']);
  assert.deepEqual(mergeOrgHealth(cardOf('me'), [], members.slice(1)), { concerns: [] });
});
