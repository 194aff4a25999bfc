import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildNotice } from '../../../../operator/notices/messages/event-notice.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';

const pull = pullRequestEvent(
  { number: 7, title: 'A mean', body: 'Of numbers.', url: 'https://x.test/7' },
  { actor: 'ada' },
);

const CASES: readonly { readonly id: string; readonly event: MeshEvent; readonly is: object }[] = [
  {
    id: 'a pull request',
    event: { ...pull, kind: 'pr_created' },
    is: {
      title: `Pull request opened: ${pull.subject}`,
      text: 'A mean (ada)\nOf numbers.',
      url: 'https://x.test/7',
      colour: 0xffc107,
    },
  },
  {
    id: 'a kind without a notice of its own',
    event: { ...pull, kind: 'pr_closed' },
    is: { title: `Pull request closed: ${pull.subject}`, colour: 0x6e7681 },
  },
  {
    id: 'a review, whose text takes precedence over that of the pull request',
    event: {
      ...pull,
      kind: 'review_submitted',
      data: {
        ...pull.data,
        review: { id: 1, state: 'approved', body: 'Good.', author: 'bob', url: 'https://x.test/7#1' },
      },
    },
    is: { text: 'A mean (ada)\nGood.', url: 'https://x.test/7#1' },
  },
  {
    id: 'an alert without a page',
    event: {
      ...pull,
      kind: 'needs_attention',
      actor: '',
      source: 'urn:alertmanager',
      data: { alert: { name: 'HighErrorRate', status: 'firing', summary: 'x'.repeat(300), labels: {} } },
    },
    is: { text: `HighErrorRate\n${'x'.repeat(199)}…`, url: undefined },
  },
];
for (const { id, event, is } of CASES) {
  test(`aggregator / notices / ${id} gets a clear notice`, () => {
    const notice: Record<string, unknown> = { ...buildNotice(event) };
    const shown = Object.fromEntries(Object.keys(is).map((key) => [key, notice[key]]));
    assert.deepEqual(shown, is);
  });
}

test('aggregator / notices / a secret in a text is masked', () => {
  const token = `ghp_${'a1B2'.repeat(9)}`;
  const event = pullRequestEvent({ title: `With ${token}`, body: `It is ${token}.` });
  assert.doesNotMatch(JSON.stringify(buildNotice(event)), /a1B2a1B2/);
});
