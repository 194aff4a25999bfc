import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EventData } from '../../../../protocols/events/event.ts';
import { getEventTitle } from '../../../../roles/policy/title.ts';
import { eventFact } from '../../../fakes/facts.ts';

const titles: readonly { id: string; data: EventData; title: string }[] = [
  {
    id: 'an issue',
    data: {
      issue: {
        number: 1,
        title: 'It breaks',
        body: '',
        url: '',
        state: 'open',
        author: 'a',
        labels: [],
        comments: 0,
        isPullRequest: false,
      },
    },
    title: 'It breaks',
  },
  {
    id: 'a push',
    data: {
      push: {
        ref: 'refs/heads/main',
        before: '',
        after: '',
        forced: false,
        created: false,
        deleted: false,
        commitCount: 1,
        commits: [{ id: '1', message: 'Mend it\n\nlong story', author: 'a', added: [], removed: [], modified: [] }],
        url: '',
      },
    },
    title: 'Mend it',
  },
  { id: 'a check', data: { check: { name: 'build', status: 'completed', headSha: '', url: '' } }, title: 'build' },
  { id: 'what a script tells', data: { facts: { title: 'The backup is old' } }, title: 'The backup is old' },
  { id: 'anything else', data: {}, title: 'com.github.pull_request.opened' },
];

for (const { id, data, title } of titles) {
  test(`policy / title / that of ${id} is what a person would call it`, () => {
    const { record } = eventFact({ data });
    assert.ok(record.type === 'event');
    assert.equal(getEventTitle(record.event), title);
  });
}
