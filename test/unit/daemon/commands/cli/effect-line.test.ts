import assert from 'node:assert/strict';
import { test } from 'node:test';
import { effectLine } from '../../../../../daemon/commands/cli/views/task.ts';
import type { EffectView } from '../../../../../protocols/api/operator.ts';

const repository = 'acme/app';
const DONE: EffectView = { key: 'k', kind: '', target: {}, intended: [], ref: { id: '55' }, removed: 0 };

const CASES: Readonly<Record<string, Partial<EffectView>>> = {
  'reacted to comment 13 in acme/app': { kind: 'reaction', target: { repository, comment: 13, on: 'thread' } },
  'replied to comment 13 in acme/app#7': { kind: 'reply', target: { repository, number: 7, comment: 13 } },
  'reported a check on commit abababa of acme/app': { kind: 'check-run', target: { repository, sha: 'ab'.repeat(20) } },
  'reported a check on commit abababa of acme/app (mindmesh: failure)': {
    kind: 'check-run',
    target: { repository, sha: 'ab'.repeat(20) },
    ref: { id: '55', title: 'mindmesh: failure' },
  },
  'opened an issue in acme/app': { kind: 'issue', target: { repository, since: '2026-01-01' } },
  'updated issue acme/app#7': { kind: 'issue', target: { repository, number: 7 } },
  'posted a Slack message to channel #ops': { kind: 'slack-notice', target: { channel: '#ops', thread: '1.2' } },
  'opened a pull request from fix into main in acme/app': {
    kind: 'pull-request',
    target: { repository, head: 'fix', base: 'main' },
  },
  'updated the labels of acme/app#7: +bug': { kind: 'label', target: { repository, number: 7 }, ref: { id: '+bug' } },
  'commented on acme/app#7: https://example.com/1 (by prod-1, 1 duplicate removed)': {
    kind: 'comment',
    target: { repository, number: 7 },
    ref: { id: '1', url: 'https://example.com/1' },
    doneBy: 'peer',
    removed: 1,
  },
  'push to branch fix of acme/app: planned by prod-1, not confirmed yet': {
    kind: 'branch',
    target: { repository, branch: 'fix' },
    intended: [{ by: 'peer', at: 0 }],
    ref: undefined,
  },
  'new-kind on a b': { kind: 'new-kind', target: { first: 'a', second: 'b' } },
};

for (const [line, effect] of Object.entries(CASES)) {
  test(`cli / effect line / ${line}`, () => {
    assert.equal(effectLine({ ...DONE, ...effect }, { peer: 'prod-1' }), line);
  });
}
