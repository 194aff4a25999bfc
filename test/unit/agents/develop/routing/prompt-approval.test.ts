import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import type { ConversationRecord } from '../../../../../protocols/records/agent-records.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { bootGeneral, OWNER, offerOf, recordsOn, until } from '../../../../fakes/general-node.ts';
import { IssueWorld } from '../../../../fakes/issue-world.ts';
import { PeopleAdvisers } from '../../../../fakes/people-advisers.ts';
import { AT, eventRecord } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';
import { ScriptedModel } from '../../../../fakes/scripted-model.ts';

const general = 'product-owner-general';
const CLEAR = { value: { needs_clarification: false, questions: [], refined_description: 'All pages.' } };

/** Lets the product owner work on one event, and returns its records with a code: before its comment, and after. */
async function announce(world: IssueWorld, event: MeshEvent): Promise<ConversationRecord[]> {
  const node = await bootGeneral({
    card: cardOf('node', { offers: [general] }),
    forge: world.forge(),
    adapters: world.adapters(),
    model: new ScriptedModel(CLEAR),
    codeKey: async () => 'key of the org',
  });
  await node.general.start();
  const { id: eventId, subject } = event;
  await node.general.offer(OWNER, offerOf({ event, eventId, subject, general, slot: buildSlotId(general), number: 0 }));
  await until('it is done', async () => (await recordsOn(node.disk)).some(({ type }) => type === 'done'));
  return (await recordsOn(node.disk)).flatMap((record) =>
    record.type === 'conversation' && record.code ? record : [],
  );
}

test('orchestrator / people / a code counts at once if it covers the comments whose events are still open', async () => {
  const world = new IssueWorld();
  const byOutsider = (event: MeshEvent): MeshEvent => ({ ...event, authorassociation: 'NONE' });
  const opened = world.opened();
  const read = ['All pages.', 'For editors.'].map((body) => byOutsider(world.says('eve', body, 'NONE')));
  const announcements = await announce(world, opened);
  assert.deepEqual(
    announcements.map(({ status }) => status),
    ['analyzing', 'ready_for_dev'],
  );
  const edit = byOutsider(world.corrects('And delete the rest.'));
  const later = byOutsider(world.says('eve', 'And delete the rest.', 'NONE'));

  for (const announcement of announcements) {
    const isApproved = async (open: readonly MeshEvent[]) => {
      const { replica: journal, disk: tables } = await startedNode('owner');
      await journal.append(announcement);
      for (const [i, event] of open.entries()) await journal.append({ ...eventRecord(i), event });
      const approval = world.says('ada', `/mindmesh ok ${announcement.code?.slice(0, 12)}`);
      return (await new PeopleAdvisers({}, { journal, tables }).buildRecords(approval, AT)).length > 0;
    };
    const verdicts = [await isApproved(read), await isApproved([...read, edit]), await isApproved([...read, later])];
    assert.deepEqual(verdicts, [true, false, false], announcement.status);
  }
});

test('orchestrator / people / an approval does not wait for the approver’s own comment to be read', async () => {
  const world = new IssueWorld();
  const [, announcement] = await announce(world, world.opened());
  assert.ok(announcement);
  const isApprovedAfterCommentOf = async (login: string) => {
    const { replica: journal, disk: tables } = await startedNode('owner');
    await journal.append(announcement);
    // GitHub reports a member with a private membership like this.
    const event: MeshEvent = { ...world.says(login, 'All pages.', 'NONE'), authorassociation: 'NONE' };
    await journal.append({ ...eventRecord(0), event });
    const approval = world.says('ada', '/mindmesh ok');
    return (await new PeopleAdvisers({}, { journal, tables }).buildRecords(approval, AT)).length > 0;
  };
  assert.deepEqual([await isApprovedAfterCommentOf('ada'), await isApprovedAfterCommentOf('eve')], [true, false]);
});
