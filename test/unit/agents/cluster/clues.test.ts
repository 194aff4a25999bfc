import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { buildObject, createCluster } from '../../../support/node-tools/cluster.ts';

const TOKEN = 'ghp_0123456789abcdefghijABCDEFGHIJ012345';

function describe(kind: string, fields: Parameters<typeof buildObject>[1]): Promise<string> {
  const { call } = createCluster({ [kind]: [buildObject('a', fields)], events: [] });
  return call('kube_describe', { kind, namespace: 'shop', name: 'a' });
}

test('node tools / clues / a CronJob names its time zone, also when it has none', async () => {
  assert.match(await describe('cronjobs.batch', { spec: { schedule: '0 1 * * *' } }), /timeZone unset .*UTC/);
  assert.match(await describe('cronjobs.batch', { spec: { timeZone: 'Asia/Tokyo' } }), /timeZone Asia\/Tokyo/);
});

test('node tools / clues / annotations for people are shown, masked and bounded, but not of secret kinds', async () => {
  const annotations = { description: `Runs at night ${TOKEN}`, owner: 'long '.repeat(300), note: 'marmalade' };
  const text = await describe('configmaps', { metadata: { annotations } });
  assert.match(text, /Runs at night/);
  assert.doesNotMatch(text, /ghp_|long long|marmalade/);
  const secret = await describe('clustersecrets.example.org', { metadata: { annotations } });
  assert.match(secret, /description: \[withheld\]/);
});

test('node tools / clues / managers are named with times and fields, without keys or status updates', async () => {
  const fieldsV1 = { 'f:data': { 'f:marmalade': {} }, 'f:spec': { 'f:ports': { 'k:{"a":"marmalade"}': {} } } };
  const managedFields = [
    { manager: 'helm', time: '2026-01-01T00:00:00Z', fieldsV1 },
    { manager: 'kubectl', subresource: 'scale', fieldsV1: { 'f:spec': { 'f:replicas': {} } } },
    { manager: 'watcher', subresource: 'status', fieldsV1 },
  ];
  const text = await describe('deployments.apps', { metadata: { managedFields } });
  assert.match(text, /kubectl via scale at an unrecorded time \(owns spec.replicas\), helm at 2026.*data, spec.ports/);
  assert.doesNotMatch(text, /marmalade|watcher/);
});

test('node tools / clues / host aliases and injected variables are pointed out', async () => {
  const spec = { containers: [{ name: 'app' }], hostAliases: [{ ip: '10.0.0.1', hostnames: ['db'] }] };
  const expected = /override DNS \[db is 10.0.0.1\]/;
  for (const text of [
    await describe('pods', { spec }),
    await describe('deployments.apps', { spec: { template: { spec } } }),
  ]) {
    assert.match(text, expected);
    assert.match(text, /enableServiceLinks is on/);
  }
  assert.doesNotMatch(await describe('pods', { spec: { ...spec, enableServiceLinks: false } }), /ServiceLinks/);
});

test('node tools / clues / similar and routine events are folded, different ones are not', async () => {
  const involvedObject = { kind: 'Pod', namespace: 'shop', name: 'a' };
  const messages = ['"a-x7k2p" needs 1', '(combined from similar events): "a-bq9zz" needs 1', '"a-x7k2p" needs 2'];
  const events = [
    ...messages.map((message) => ({ type: 'Warning', reason: 'Failed', count: 2, message, involvedObject })),
    ...['Started', 'Pulled', 'Killing'].map((reason) => ({ type: 'Normal', reason, involvedObject })),
  ];
  const text = await createCluster({ events }).call('kube_events', {});
  assert.match(text, /Failed ×4 .*needs 1 .*\n.*Failed ×2 .*needs 2\n.*Pulled\/Started Pod.*\n.*Killing/);
});

test('node tools / clues / the subject of an alert is no token, whatever its length', () => {
  for (let length = 1; length < 70; length++) {
    const subject = `alertmanager/${'CartErrorRateHighAPI5xxQZ'.repeat(3).slice(0, length)}/155a176f96b0`;
    assert.equal(maskSecrets(subject), subject);
  }
});
