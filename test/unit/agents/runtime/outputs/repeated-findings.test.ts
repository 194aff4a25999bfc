import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutRepeats } from '../../../../../agents/runtime/outputs/repeated-findings.ts';
import { buildEventId, buildSlotId } from '../../../../../protocols/ids.ts';
import type { Finding } from '../../../../../protocols/work/result.ts';
import { OutsideWorld } from '../../../../fakes/effect-world.ts';
import { issueEvent } from '../../../../fakes/events.ts';
import { bootGeneral, OWNER, offerOf, SECURITY, storyOn, until } from '../../../../fakes/general-node.ts';
import { distributionRecord } from '../../../../fakes/records.ts';
import { ANSWER } from '../../../../fakes/scripted-model.ts';

const FINDING: Finding = { severity: 'low', title: 'No limit', detail: 'It may grow.', where: 'src/page.ts', line: 4 };

const CASES: readonly { id: string; now: Partial<Finding>; isSaid: boolean }[] = [
  { id: 'the same words', now: {}, isSaid: true },
  { id: 'the same words further down', now: { line: 9 }, isSaid: true },
  { id: 'the same words about another file', now: { where: 'src/list.ts' }, isSaid: false },
  { id: 'the same words, taken more seriously', now: { severity: 'high' }, isSaid: false },
  { id: 'other words', now: { detail: 'It grows.' }, isSaid: false },
];
for (const { id, now, isSaid } of CASES) {
  test(`general / said before / ${id}: ${isSaid ? 'not said again' : 'said'}`, () => {
    const before = [{ ...ANSWER, findings: [FINDING] }];
    const { findings } = withoutRepeats({ ...ANSWER, findings: [{ ...FINDING, ...now }] }, before);
    assert.equal(findings.length, isSaid ? 0 : 1);
  });
}

type Node = Awaited<ReturnType<typeof bootGeneral>>;

/** The `number`-th event of an issue about which there is something to say, from its record to its end. */
async function work(node: Node, number: number, slot = buildSlotId(SECURITY)): Promise<void> {
  const kind = number === 0 ? 'issue_opened' : 'issue_updated';
  const id = buildEventId('github', `issue-${number}`);
  const event = issueEvent({ body: 'password=hunter2-hunter2' }, { id, kind });
  await node.replica.append({ at: number, type: 'event', event });
  await node.replica.append(distributionRecord(number, [], { eventId: event.id, subject: event.subject }));
  await node.general.offer(OWNER, offerOf({ event, eventId: id, subject: event.subject, slot, number }));
  await until('it is done', async () => (await storyOn(node.disk)).split('done').length === number + 2);
}

test('general / said before / people see a remark once, although each event of an issue repeats it', async () => {
  const world = new OutsideWorld();
  const node = await bootGeneral({ world });
  await node.general.start();
  // A broadcast has slots that name a cluster; others name none.
  await work(node, 0, buildSlotId(SECURITY, 'prod-us'));
  await work(node, 1);
  await work(node, 2);
  assert.equal(world.writes, 1, world.items.map(({ body }) => body).join('\n---\n'));
});

test('general / said before / a remark that was never shown is published', async () => {
  const silent = await bootGeneral();
  await silent.general.start();
  await work(silent, 0);
  const world = new OutsideWorld();
  const speaking = await bootGeneral({ world, disk: silent.kill() });
  await speaking.general.start();
  await work(speaking, 1);
  assert.equal(world.writes, 1);
});
