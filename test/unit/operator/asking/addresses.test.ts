import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAddress } from '#operator/asking/mentions/address.ts';
import { readAlertClusters } from '#operator/asking/mentions/alert-cluster.ts';

for (const [text, expected] of [
  ['`cluster:us` why?', { clusters: ['us'], question: 'why?' }],
  ['cluster:`us` `web` is slow', { clusters: ['us'], question: '`web` is slow' }],
  ['*cluster:eu,us*: why?', { clusters: ['eu', 'us'], question: 'why?' }],
  ['`cluster:us general:security` why?', { clusters: ['us'], general: 'security', question: 'why?' }],
  ['`cluster:us` `general:security` why?', { clusters: ['us'], general: 'security', question: 'why?' }],
  ['`cluster: not found` means what?', { question: '`cluster: not found` means what?' }],
] as const)
  test(`asking / address / ${text}`, () => assert.deepEqual(parseAddress(text), expected));

for (const [id, text, expected, label] of [
  ['Alertmanager’s default title', '[FIRING:2] DiskFull (prod-us db critical) (http://am/?receiver=eu)', ['prod-us']],
  ['a title with two candidates', '[FIRING:1] DiskFull (prod-us eu)', []],
  ['Grafana’s default text', '[FIRING:1] Slow (eu prod-us)\nLabels:\n - cluster = prod-us\n - team = eu', ['prod-us']],
  ['a label that outranks the title', '[FIRING:1] Slow (asia eu)\n - cluster = asia', []],
  ['a title that PagerDuty repeats', '*#412: [FIRING:1] DiskFull eu (https://pd.example/412)*', ['eu']],
  ['a formatted label', ' • *Cluster:* `eu`', ['eu']],
  ['a field of a block', '*Cluster:*\neu', ['eu']],
  ['a selector', 'up{cluster="eu"} is 0', ['eu']],
  ['another label', 'db_cluster = eu, https://grafana.example/?var-cluster=eu', []],
  ['a configured label', 'cluster = eu\nsite = prod-us', ['prod-us'], 'site'],
  ['an address', 'cluster:eu why?', []],
] as const)
  test(`asking / cluster of an alert / ${id}`, () =>
    assert.deepEqual(readAlertClusters(text, ['eu', 'prod-us'], label), expected));
