import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineSelectorLookup } from '../../../../agents/cluster/lookups.ts';
import { selectObjects } from '../../../../agents/cluster/selectors.ts';
import type { JsonObject } from '../../../../lib/json.ts';

/** Every combination of three labels, each absent or with one of two values. */
const LABELS = ['release', 'app', 'tier'].reduce<Record<string, string>[]>(
  (all, key) => all.flatMap((labels) => [labels, { ...labels, [key]: 'a' }, { ...labels, [key]: '' }]),
  [{}],
);
const PODS = LABELS.map((labels) => ({ metadata: { labels } }));
const lookUp = defineSelectorLookup((labels: JsonObject) => labels);

function isSelected(required: JsonObject, { metadata }: (typeof PODS)[number]): boolean {
  return Object.entries(required).every(([key, value]) => metadata.labels[key] === value);
}

test('cluster / lookups / a selector finds exactly the Pods with all its labels, in their order', () => {
  for (const matchLabels of [...LABELS, { app: { toString: 1 } }])
    assert.deepEqual(
      selectObjects(PODS, { matchLabels }),
      PODS.filter((pod) => isSelected(matchLabels, pod)),
    );
});

test('cluster / lookups / a Pod finds every selector that matches it, in their order', () => {
  for (const pod of PODS) {
    const keepMatching = (all: readonly JsonObject[]) => all.filter((labels) => isSelected(labels, pod));
    assert.deepEqual(keepMatching(lookUp(LABELS, pod)), keepMatching(LABELS));
  }
});

test('cluster / lookups / a label that all selectors share does not make each of them a candidate', () => {
  const selectors = ['api', 'web', 'db'].map((app) => ({ release: 'shop', app }));
  assert.deepEqual(lookUp(selectors, { metadata: { labels: selectors[1] } }), [selectors[1]]);
});
