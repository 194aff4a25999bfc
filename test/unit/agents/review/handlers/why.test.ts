import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import type { MeshRecord } from '../../../../../protocols/records/record.ts';
import type { Incomplete } from '../../../../../protocols/work/result.ts';
import type { ForgePullRequest } from '../../../../../roles/ports/forge/forge.ts';
import { sessionOrderRecord } from '../../../../fakes/agent-records.ts';
import { OutsideWorld } from '../../../../fakes/effect-world.ts';
import { meshEvent, pullRequestEvent } from '../../../../fakes/events.ts';
import { bootGeneral, OWNER, offerOf, SECURITY, until } from '../../../../fakes/general-node.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import {
  deadRecord,
  distributionRecord,
  doneRecord,
  eventRecord,
  failedRecord,
  startedRecord,
} from '../../../../fakes/records.ts';

/** As the forge and the event tell of it. */
const HEAD = 'b'.repeat(40);
const EARLIER = 'c'.repeat(40);
const { data } = pullRequestEvent();
const opened = eventRecord(1, {}, { data });

/** What the comment says after these records of the opening, which `self` was asked for. */
async function answerAfter(
  recordsOf: (self: typeof OWNER) => readonly MeshRecord[],
  {
    pull = {},
    by = {},
    permission,
  }: { readonly pull?: Partial<ForgePullRequest>; readonly by?: Partial<MeshEvent>; readonly permission?: 'read' } = {},
): Promise<string | undefined> {
  const world = new OutsideWorld();
  const { general, replica, card, disk } = await bootGeneral({
    world,
    forge: new MemoryForge({ pullRequest: pull, permission }),
  });
  await general.start();
  for (const record of recordsOf(card.peer)) await replica.append(record);
  const issue = { number: 7, title: '', body: '', url: '', state: 'open', author: 'dana', labels: [], comments: 1 };
  const event = meshEvent({
    id: 'github:why',
    kind: 'pr_commented',
    type: 'com.github.issue_comment.created',
    ...by,
    data: {
      issue: { ...issue, isPullRequest: true },
      comment: { id: 1, body: '/mindmesh why', author: 'octocat', url: '' },
    },
  });
  await general.offer(OWNER, offerOf({ event, eventId: event.id }));
  await until('it is done', () => disk.rows('ended').some(([key]) => key.startsWith(event.id)));
  const body = world.items[0]?.body;
  return typeof body === 'string' ? body : undefined;
}

const review = { base: 'main', head: HEAD, generals: [SECURITY] };
const asked = (self: typeof OWNER) => distributionRecord(1, [self], { review });
const result = { ...doneRecord(1).result, engine: 'model' } as const;
const irrelevant = { ...result, engine: 'offline-rules', read: 'nothing', passed: 'no file is relevant' } as const;
const noteOn = (head: string) => ({ title: 'Security', head, least: 'low', onLines: true }) as const;

const CASES: readonly { id: string; records: (self: typeof OWNER) => readonly MeshRecord[]; says: RegExp }[] = [
  {
    id: 'nobody has heard of it',
    records: () => [],
    says: /^No review of `bbbbbbb` is on record: .*no event.*expired/,
  },
  {
    id: 'no route',
    records: () => [opened, distributionRecord(1, [], { slots: [], review: { ...review, generals: [] } })],
    says: /no reviewer is configured/,
  },
  {
    id: 'nobody offers it',
    records: () => {
      const waiting = [{ general: SECURITY, reason: 'node-7 in prod is away' }];
      return [opened, distributionRecord(1, [], { review, slots: [], waiting })];
    },
    says: /^\*\*`bbbbbbb`: Review pending: .*override bbbbbbbbbbbb REASON.*- Security: the reviewer is not available/s,
  },
  {
    id: 'it is done',
    records: (self) => [opened, asked(self), startedRecord(1), doneRecord(1, { result })],
    says: /Reviewed: no open findings.*- Security: reviewed this commit$/s,
  },
  {
    id: 'it looked at an earlier commit',
    records: (self) => [
      opened,
      asked(self),
      startedRecord(1),
      doneRecord(1, { result: { ...result, review: noteOn(EARLIER) } }),
    ],
    says: /- Security: this commit was never reviewed/,
  },
  {
    id: 'a fork has a binary file',
    records: (self) => {
      const incomplete: Incomplete = {
        state: 'partial',
        cause: 'fork-binary',
        unread: { files: 1, of: 2, paths: ['a.jar'] },
      };
      return [opened, asked(self), doneRecord(1, { result: { ...result, review: noteOn(HEAD), incomplete } })];
    },
    says: /^\*\*`bbbbbbb`: Partly reviewed: a maintainer must.*override bbbbbbbbbbbb REASON.*check 1 of 2 files: `a\.jar`/s,
  },
  {
    id: 'a fork has only a screenshot',
    records: (self) => {
      const note = { ...noteOn(HEAD), otherFiles: { excluded: 0, skipped: 1, of: 1, ofFork: ['page.png'] } };
      return [opened, asked(self), doneRecord(1, { result: { ...result, review: note } })];
    },
    says: /Passed by fixed rules.*`page\.png`.*- Security: had no file to read$/s,
  },
  {
    id: 'it passed',
    records: (self) => [opened, asked(self), doneRecord(1, { result: { ...irrelevant, review: noteOn(HEAD) } })],
    says: /- Security: skipped: no file is relevant/,
  },
  {
    id: 'it passed, and has nothing to publish',
    records: (self) => [opened, asked(self), doneRecord(1, { result: irrelevant })],
    says: /- Security: skipped: no file is relevant/,
  },
  {
    id: 'it passed on an earlier commit',
    records: (self) => [opened, asked(self), doneRecord(1, { result: { ...irrelevant, review: noteOn(EARLIER) } })],
    says: /- Security: this commit was never reviewed/,
  },
  {
    id: 'a setting skipped it, and has been removed',
    records: (self) => [opened, asked(self), doneRecord(1, { result: { ...result, leftOut: 'reviews.enabled' } })],
    says: /Review pending: an exclusion no longer applies/,
  },
  {
    id: 'it works',
    records: (self) => [opened, asked(self), startedRecord(1)],
    says: /Security: the review is in progress/,
  },
  { id: 'it waits', records: (self) => [opened, asked(self)], says: /Security: the review is queued/ },
  {
    id: 'a person paused it',
    records: (self) => [opened, asked(self), sessionOrderRecord(1, { order: 'pause', by: 'dana' })],
    says: /paused by dana/,
  },
  {
    id: 'a service is away',
    records: (self) => [opened, asked(self), startedRecord(1), failedRecord(1, { away: 'openai' })],
    says: /openai is not available/,
  },
  {
    id: 'it was given up',
    records: (self) => [opened, asked(self), startedRecord(1), failedRecord(1), deadRecord(1)],
    says: /failed too many times/,
  },
];
for (const { id, records, says } of CASES) {
  test(`general / why / ${id}: the comment says so, without a model`, async () => {
    const text = await answerAfter(records);
    assert.match(text ?? 'nothing', says);
    assert.doesNotMatch(text ?? '', /node-7|it broke|deadline/, 'no inside of the mesh');
  });
}

test('general / why / a closed pull request gets no review, and a stranger no answer', async () => {
  assert.match((await answerAfter(() => [], { pull: { state: 'closed' } })) ?? '', /pull request .*closed/);
  const stranger = await answerAfter(() => [], { by: { authorassociation: 'NONE' }, permission: 'read' });
  assert.doesNotMatch(stranger ?? '', /No review of/);
});

test('general / why / a private member is answered before the record of their permission has arrived', async () => {
  assert.match((await answerAfter(() => [], { by: { authorassociation: 'NONE' } })) ?? '', /No review of/);
});
