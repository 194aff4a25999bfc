import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildAlertNotice } from '../../../../../operator/notices/messages/alert-notice.ts';
import { decodeRecord } from '../../../../../protocols/records/record.ts';
import { readDelivery } from '../../../../../roles/aggregator/delivery.ts';
import { encodeDelivery } from '../../../../../roles/aggregator/prepare-delivery.ts';
import { listStartedAlerts } from '../../../../../roles/policy/alerts.ts';
import { AlertGroup } from '../../../../support/alerting/alert-event.ts';
import { bearerRequest, type GivenAlert, notification } from '../../../../support/alerts.ts';
import { OPTIONS, RECEIVED_AT } from '../../../../support/deliveries.ts';

function eventOf(payload: unknown, source: 'alertmanager' | 'grafana' = 'alertmanager') {
  const delivery = readDelivery(bearerRequest(source, payload), OPTIONS);
  return delivery.status === 'event' ? delivery.event : assert.fail(JSON.stringify(delivery));
}

test('aggregator / alerts / a firing group needs attention, and lists what is specific to each alert', () => {
  const given = [
    { labels: { severity: 'warning', instance: 'a' }, summary: '5 % of requests fail' },
    { labels: { severity: 'critical', instance: 'b' }, summary: '7 % of requests fail' },
  ];
  const event = eventOf(notification(given, { commonAnnotations: { runbook_url: 'http://wiki.test/errors' } }));
  const { data, id, ...envelope } = event;
  assert.match(id, /^alertmanager:[0-9a-f]{32}$/);
  assert.deepEqual(envelope, {
    specversion: '1.0',
    source: 'http://alertmanager.test:9093',
    type: 'io.prometheus.alertmanager.firing',
    subject: 'alertmanager/HighErrorRate/46339d3a280b',
    time: '2026-01-02T03:00:00.000Z',
    datacontenttype: 'application/json',
    kind: 'needs_attention',
    org: 'acme',
    repository: '',
    actor: 'alertmanager',
    actortype: 'bot',
    authorassociation: 'UNKNOWN',
    hops: 0,
    correlationid: id,
    severity: 'critical',
  });
  const { alertChanges, ...described } = data;
  assert.deepEqual(
    alertChanges?.started.map(({ labels, text }) => ({ labels, summary: text })),
    given.toReversed(),
  );
  assert.deepEqual(described, {
    action: 'firing',
    alert: {
      name: 'HighErrorRate',
      status: 'firing',
      fingerprint: '46339d3a280b',
      labels: {
        alertname: 'HighErrorRate',
        service: 'api',
        url: 'http://prometheus.test/graph?g0.expr=up',
        runbook: 'http://wiki.test/errors',
      },
      summary:
        '- firing (severity=critical, instance=b): 7 % of requests fail\n- firing (severity=warning, instance=a): 5 % of requests fail',
    },
    facts: {
      receiver: 'mesh',
      alerts: 2,
      firing: 2,
      'label.severity': '["critical","warning"]',
      'label.instance': '["a","b"]',
    },
  });
});

/** A group of volumes with one summary. */
function describedGroup(count: number, padding = '') {
  const summary = 'A volume fills up.';
  const alerts = Array.from({ length: count }, (_, i) => ({
    status: 'firing',
    labels: { claim: `data-${i}` },
    annotations: { summary, description: `${i} % is free.${padding}`, runbook_url: `http://wiki.test/${i}` },
  }));
  return eventOf(notification([], { alerts, commonAnnotations: { summary } })).data.alert ?? assert.fail();
}

test('aggregator / alerts / a group has what its alerts share once, their descriptions, and a runbook', () => {
  const { summary, labels } = describedGroup(2);
  assert.equal(
    summary,
    'A volume fills up.\n\n- firing (claim=data-0): 0 % is free.\n- firing (claim=data-1): 1 % is free.',
  );
  assert.equal(labels.runbook, 'http://wiki.test/0');
});

test('aggregator / alerts / a single alert has its description, although it is not among the shared annotations', () => {
  assert.equal(describedGroup(1).summary, 'A volume fills up.\n\n0 % is free.');
});

test('aggregator / alerts / a label named runbook does not replace the annotation', () => {
  const readRunbook = (commonAnnotations: object) =>
    eventOf(notification([{}], { commonLabels: { runbook: 'errors' }, commonAnnotations })).data.alert?.labels.runbook;
  assert.equal(readRunbook({ runbook_url: 'http://wiki.test/errors' }), 'http://wiki.test/errors');
  assert.equal(readRunbook({}), 'errors');
});

test('aggregator / alerts / descriptions that do not fit are counted, and push out no alert', () => {
  const lines = describedGroup(90, ' More.'.repeat(200)).summary.split('\n');
  const count = (text: string) => lines.filter((line) => line.includes(text)).length;
  assert.deepEqual([count('(claim='), count('is free'), lines.at(-1)], [90, 8, 'Omitted details of 82 alerts.']);
});

function annotatedEvent(all: readonly object[], commonAnnotations: object = {}) {
  const alerts = all.map((annotations, i) => ({ status: 'firing', labels: { queue: `q${i}` }, annotations }));
  return eventOf(notification([], { alerts, commonAnnotations }));
}

function formatChannelText(event: ReturnType<typeof eventOf>): string {
  const shown = { name: 'Backlog', identity: '', caption: 'Backlog', severityWord: 'high' };
  const alerts = listStartedAlerts(event).map((alert) => ({ ...alert, ...shown }));
  return buildAlertNotice('firing', { event, alerts }).text;
}

test('aggregator / alerts / other annotations reach the summary and the channel, and leave the identity alone', () => {
  const summary = 'Mail is queued.';
  const event = annotatedEvent([{ impact: 'No receipts', summary, value: '812', __panelId__: '4' }]);
  assert.equal(event.data.alert?.summary, 'Mail is queued.\n\nimpact: No receipts\nvalue: 812');
  assert.match(formatChannelText(event), /impact: No receipts\nvalue: 812/);
  const identify = ({ id, subject, data }: typeof event) => [id, subject, data.alertChanges?.started[0]?.id];
  assert.deepEqual(identify(event), identify(annotatedEvent([{ summary }])));
});

test('aggregator / alerts / a group has a shared annotation once, and the others with their alerts', () => {
  const impact = 'No receipts';
  const event = annotatedEvent(
    [
      { impact, value: '1' },
      { impact, value: '2' },
    ],
    { impact },
  );
  assert.equal(
    event.data.alert?.summary,
    'impact: No receipts\n\n- firing (queue=q0): value: 1\n- firing (queue=q1): value: 2',
  );
  assert.match(formatChannelText(event), /impact: No receipts; value: 1\n.*value: 2/);
});

test('aggregator / alerts / other annotations are limited, and push out no description', () => {
  const many = Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`note${i}`, 'word '.repeat(1_000)]));
  const single = annotatedEvent([many]).data.alert?.summary ?? '';
  assert.ok(single.length < 5_100);
  assert.match(single, /^note9: word.*…\nOmitted 20 annotations\.$/m);
  const alerts = Array.from({ length: 5 }, () => ({ ...many, summary: 'Queued.', description: 'Stuck. '.repeat(200) }));
  const lines = annotatedEvent(alerts).data.alert?.summary.split('\n') ?? [];
  assert.equal(lines.filter((line) => line.includes('Stuck.')).length, 5);
  assert.match(lines.at(-1) ?? '', /^Omitted details of \d alerts\.$/);
});

test('aggregator / alerts / the channel masks a secret in an annotation', () => {
  const secret = `ghp_${'a1B2c3'.repeat(6)}`;
  const text = formatChannelText(annotatedEvent([{ dashboard: `Sign in with ${secret}` }]));
  assert.ok(text.includes('dashboard: Sign in with') && !text.includes(secret));
});

const KINDS: readonly { id: string; alerts: readonly GivenAlert[]; is: string }[] = [
  { id: 'an alert without severity', alerts: [{}], is: 'needs_attention, high' },
  { id: 'an alert with severity page', alerts: [{ labels: { severity: 'PAGE' } }], is: 'needs_attention, critical' },
  {
    id: 'an alert whose severity is a name of the prototype',
    alerts: [{ labels: { severity: 'constructor' } }],
    is: 'needs_attention, high',
  },
  { id: 'an alert that fires all the time', alerts: [{ labels: { severity: 'none' } }], is: 'status_changed, info' },
  { id: 'a resolved alert', alerts: [{ status: 'resolved' }], is: 'status_changed, high' },
  {
    id: 'a severe resolved alert next to a mild firing one',
    alerts: [{ status: 'resolved', labels: { severity: 'critical' } }, { labels: { severity: 'info' } }],
    is: 'status_changed, info',
  },
];
for (const { id, alerts, is } of KINDS) {
  test(`aggregator / alerts / ${id} is ${is}`, () => {
    const { kind, severity } = eventOf(notification(alerts));
    assert.equal(`${kind}, ${severity}`, is);
  });
}

const on = notification([{ summary: '5 % of requests fail' }]);
const AGAIN: readonly { id: string; payload: unknown; isSame: boolean }[] = [
  { id: 'a reminder with another number', payload: notification([{ summary: '6 % of requests fail' }]), isSame: true },
  { id: 'a copy from another replica', payload: { ...on, externalURL: 'http://replica.test' }, isSame: true },
  { id: 'one more alert', payload: notification([{}, { labels: { instance: 'b' } }]), isSame: false },
  { id: 'the end of the alert', payload: notification([{ status: 'resolved' }]), isSame: false },
  { id: 'the next start of the alert', payload: notification([{ startsAt: '2026-01-03T03:00:00Z' }]), isSame: false },
  { id: 'the same alert in another group', payload: { ...on, groupKey: '{}:{}' }, isSame: false },
];
for (const { id, payload, isSame } of AGAIN) {
  test(`aggregator / alerts / ${id} is ${isSame ? 'the same' : 'another'} event`, () => {
    assert.equal(eventOf(payload).id === eventOf(on).id, isSame);
  });
}

test('aggregator / alerts / all events of one group have the same subject, whatever the group contains', () => {
  const later = notification([{ labels: { alertname: 'Other' } }, {}], { commonLabels: {} });
  assert.equal(eventOf(later).subject, eventOf(on).subject);
});

test('aggregator / alerts / Grafana sends the same, with a link to its panel', () => {
  const [alert] = on.alerts as object[];
  const panelURL = 'http://grafana.test/d/x?viewPanel=2';
  const event = eventOf({ ...on, alerts: [{ ...alert, panelURL }], orgId: 1, state: 'alerting' }, 'grafana');
  assert.deepEqual([event.type, event.actor], ['com.grafana.alerting.firing', 'grafana']);
  assert.match(event.subject, /^grafana\/HighErrorRate\//);
  assert.equal(event.data.alert?.labels.url, panelURL);
});

test('aggregator / alerts / a custom label named url is kept', () => {
  const event = eventOf({ ...on, commonLabels: { url: '/checkout' } });
  assert.equal(event.data.alert?.labels.url, '/checkout');
});

test('aggregator / alerts / ten thousand alerts are cut, and the whole body is kept', () => {
  const many = Array.from({ length: 10_000 }, (_, i) => ({ labels: { instance: `host-${i}` }, summary: 'down' }));
  const delivery = encodeDelivery(
    readDelivery(bearerRequest('alertmanager', notification(many)), OPTIONS),
    RECEIVED_AT,
  );
  assert.ok(delivery.status === 'event' && delivery.whole !== undefined);
  assert.deepEqual(delivery.event.data.truncated, ['alert.summary', 'alertChanges']);
  assert.equal(delivery.event.data.alertChanges?.unlisted, 9_600);
  assert.equal(delivery.event.data.facts?.alerts, 10_000);
});

const ODD: readonly { id: string; payload: object }[] = [
  { id: 'fields of wrong types', payload: { ...on, commonLabels: [], groupLabels: 'x', groupKey: 7, externalURL: {} } },
  {
    id: 'labels named like the prototype',
    payload: JSON.parse('{"alerts":[{}],"commonLabels":{"__proto__":"x","a":"b"}}'),
  },
  { id: 'invalid alerts', payload: { alerts: [{ labels: 7, annotations: null, startsAt: 'soon' }, 7, null] } },
];
for (const { id, payload } of ODD) {
  test(`aggregator / alerts / the record of a notification with ${id} is readable`, () => {
    const delivery = encodeDelivery(readDelivery(bearerRequest('alertmanager', payload), OPTIONS), RECEIVED_AT);
    assert.ok(delivery.status === 'event' && delivery.written);
    const decoded = decodeRecord(delivery.written.bytes);
    assert.ok(decoded.ok && decoded.record.type === 'event', decoded.ok ? '' : decoded.problem);
    assert.deepEqual(decoded.record.event, delivery.event);
  });
}

test('aggregator / alerts / labels that differ are listed for firing alerts, unless they have too many values', () => {
  const alerts = Array.from({ length: 30 }, (_, i) => ({ labels: { pod: `pod-${i}`, cluster: i % 2 ? 'eu' : 'us' } }));
  const { facts } = eventOf(notification([...alerts, { status: 'resolved', labels: { cluster: 'lab' } }])).data;
  assert.deepEqual([facts?.['label.cluster'], facts?.['label.pod']], ['["eu","us"]', undefined]);
});

test('aggregator / alerts / an event describes the new alerts of its group, and mentions the others', () => {
  const group = new AlertGroup('all');
  group.fire({ alertname: 'Old', severity: 'critical', cluster: 'us', runbook_url: 'http://wiki.test/old' });
  const labels = { alertname: 'New', severity: 'warning', cluster: 'eu' };
  const { severity, data } = group.fire(labels).event;
  assert.deepEqual([severity, data.alert?.name, data.alert?.labels, data.facts?.firing], ['medium', 'New', labels, 2]);
  assert.match(String(data.facts?.otherAlerts), /^- firing \(alertname=Old, severity=critical, cluster=us\): since/);
  assert.equal(group.fire({ alertname: 'Watchdog', severity: 'none' }).event.kind, 'status_changed');
});

test('aggregator / alerts / a thousand alerts of one rule do not push another out of the list', () => {
  const pods = Array.from({ length: 1_000 }, (_, i) => ({ alertname: 'Crash', pod: `api-${i}` }));
  const { data } = new AlertGroup('all').fire(...pods, { alertname: 'DataLoss' }).event;
  assert.equal(data.alertChanges?.started[1]?.labels.alertname, 'DataLoss');
});

test('aggregator / alerts / a ticket is not urgent, and the priority counts if there is no severity', () => {
  const read = (labels: Record<string, string>) => eventOf(notification([{ labels }])).severity;
  assert.equal(read({ severity: 'ticket' }), 'medium');
  assert.equal(read({ severity: '', priority: 'P5' }), 'info');
  assert.equal(read({ severity: 'critical', priority: 'P5' }), 'critical');
});

test('aggregator / alerts / an alert that starts in the future has the time of its arrival', () => {
  assert.equal(Date.parse(eventOf(notification([{ startsAt: '2099-01-01T00:00:00Z' }])).time), RECEIVED_AT);
});
