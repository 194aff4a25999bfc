import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeGrowth } from './growth/judge.ts';
import { BARE, PROVERS, type Story, toPlan, twice } from './growth/stories.ts';

const READER = { credential: 'read', sandbox: false } as const;
const ALERT = { is: 'alert', clusters: ['eu'] } as const;

/** Each was worse with the added node. */
const STORIES: Record<string, Story> = {
  'a node without a model does not publish while one with a model can': {
    home: { generals: ['code-review'] },
    added: { model: false, generals: ['code-review'] },
    work: [...twice({ is: 'pull', change: 'false alarm' }), { is: 'pull', change: 'false alarm' }],
  },
  'a new cluster without a model gets no question': {
    added: { ...BARE, cluster: 'us' },
    work: [
      { is: 'question', clusters: [] },
      { is: 'question', clusters: ['all'] },
    ],
  },
  'a new cluster without tools gets no question that names no cluster': {
    added: { tools: false, cluster: 'us' },
    work: [{ is: 'question', clusters: [] }],
  },
  'of several generals, one with a model answers a comment': {
    home: { generals: ['security'] },
    added: { model: false, generals: ['code-review'] },
    gate: { credential: 'read' },
    work: [{ is: 'pull', change: 'flaw', command: 'ask' }],
  },
  'a reviewer that only a node without a credential offers does not hold the check': {
    home: { generals: ['code-review'] },
    added: BARE,
    work: [{ is: 'pull', change: 'clean' }],
  },
  'a general with a check of its own reviews where it can write it': {
    home: { generals: ['quality-assurance'] },
    added: { ...READER, generals: ['quality-assurance'] },
    work: twice({ is: 'pull', change: 'clean' }),
  },
  'a developer that cannot reply gets no command while another can': {
    home: { generals: PROVERS, model: false },
    added: { ...READER, generals: PROVERS },
    gate: { credential: 'read' },
    work: [{ is: 'pull', change: 'flaw', command: 'prove' }],
  },
  'an alert about a new cluster without a model is still answered by a model': {
    added: { ...BARE, cluster: 'asia' },
    work: [{ is: 'alert', clusters: ['asia'] }],
  },
  'a node without a model does not stand in for the cluster of an alert': {
    added: { ...BARE, cluster: 'us' },
    work: [ALERT],
    down: 'home',
  },
  'the cluster of an alert follows up on the answer of another cluster': {
    added: { cluster: 'us' },
    work: [ALERT, { is: 'alert', clusters: ['eu', 'us'] }],
    down: 'home',
  },
  'an alert is investigated with tools when their node returns': {
    added: { tools: false },
    work: [ALERT, { is: 'alert', clusters: [] }],
    down: 'home',
  },
  'an alert about two clusters was not complete before the second had a node': {
    added: { tools: false, cluster: 'asia' },
    work: [{ is: 'alert', clusters: ['eu', 'asia'] }],
  },
  'an issue stays with the model when a node with only a credential is added': {
    home: { credential: 'none', sandbox: false },
    added: { model: false },
    work: twice({ is: 'issue' }),
  },
};

for (const [name, story] of Object.entries(STORIES)) {
  test(`growth / ${name}`, async () => {
    const { violations, exceptions } = await judgeGrowth(toPlan(story));
    assert.deepEqual([...violations, ...exceptions], []);
  });
}

test('growth / the first credential only changes how a review without the diff is labelled', async () => {
  const { violations, exceptions } = await judgeGrowth(
    toPlan({
      home: BARE,
      added: { ...BARE, ...READER, roles: ['aggregator'], generals: [] },
      work: [{ is: 'pull', change: 'clean' }],
    }),
  );
  assert.deepEqual([violations, exceptions], [[], ['the added node shows what fixed rules left undone']]);
});
