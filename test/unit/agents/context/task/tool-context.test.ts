import assert from 'node:assert/strict';
import { test } from 'node:test';
import { locateEvent } from '../../../../../agents/context/task/tool-context.ts';
import type { EventData, Kind } from '../../../../../protocols/events/event.ts';
import { eventFact } from '../../../../fakes/facts.ts';

const COMMIT = 'c'.repeat(40);
const issue = {
  number: 7,
  title: 'x',
  body: '',
  url: '',
  state: 'open',
  author: 'ann',
  labels: [],
  comments: 0,
  isPullRequest: false,
};
const push = (ref: string) => ({
  ref,
  before: '0'.repeat(40),
  after: COMMIT,
  forced: false,
  created: true,
  deleted: false,
  commitCount: 0,
  commits: [],
  url: '',
});

const CASES: readonly { id: string; kind: Kind; data: EventData; number?: number; sha?: string }[] = [
  { id: 'an issue', kind: 'issue_opened', data: { issue }, number: 7 },
  { id: 'a discussion, whose number is not an issue number', kind: 'discussion', data: { issue } },
  { id: 'a deleted issue', kind: 'issue_closed', data: { issue, readers: 'nobody' } },
  { id: 'a bot’s issue', kind: 'issue_opened', data: { issue, readers: 'bot' }, number: 7 },
  { id: 'a branch', kind: 'commit_graph', data: { push: push('refs/heads/main') }, sha: COMMIT },
  { id: 'a tag, which older versions stored as a commit', kind: 'commit_graph', data: { push: push('refs/tags/v1') } },
];
for (const { id, kind, data, number, sha } of CASES) {
  test(`general / site / ${id} accepts ${number ? 'comments' : sha ? 'checks' : 'neither comments nor checks'}`, () => {
    const { record } = eventFact({ kind, data });
    assert.ok(record.type === 'event');
    const place = locateEvent(record.event);
    assert.deepEqual([place.number, place.sha], [number, sha]);
  });
}
