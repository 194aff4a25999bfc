import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  DEFAULT_ALERT_RULES,
  decideAlert,
  decideResolution,
} from '../../../../../agents/investigate/incidents/decide.ts';
import { listAlertKeys } from '../../../../../agents/investigate/incidents/keys.ts';
import type { DecidedAlert } from '../../../../../agents/investigate/incidents/membership.ts';
import { MINUTE_MS } from '../../../../../protocols/time.ts';
import { AlertGroup, type GroupChange } from '../../../../support/alerting/alert-event.ts';

type Labels = Readonly<Record<string, string>>;

/** Decides about notifications in turn. All alerts are in one group, which must not matter. */
class Story {
  readonly decided: DecidedAlert[] = [];
  readonly group = new AlertGroup('all');
  now = 0;
  rules = DEFAULT_ALERT_RULES;

  fire(labels: Labels, own: readonly { general: string }[] = []): DecidedAlert {
    const alert = this.#read(this.group.fire({ ...DEFAULTS, ...labels }));
    const decided = { ...alert, ...decideAlert(alert, this.decided, this.rules, { hasBuiltIn: true, own }) };
    this.decided.push(decided);
    // Keeps storms fast.
    if (this.decided.length % 10 === 0) this.group.silence();
    return decided;
  }

  resolve(labels: Labels): void {
    const alert = this.#read(this.group.resolve({ ...DEFAULTS, ...labels }));
    this.decided.push({ ...alert, ...(decideResolution(alert, this.decided) ?? assert.fail()) });
  }

  get incidents(): number {
    return new Set(this.decided.map(({ incident }) => incident)).size;
  }

  #read({ event }: GroupChange) {
    const { id: eventId, severity = 'high' } = event;
    return { eventId, severity, keys: listAlertKeys(event), at: this.now, receivedAt: this.now };
  }
}

const DEFAULTS = { alertname: 'HighErrorRate', cluster: 'eu', severity: 'warning' };
const STATE_METRICS = {
  job: 'kube-state-metrics',
  service: 'stack-kube-state-metrics',
  namespace: 'monitoring',
  pod: 'stack-kube-state-metrics-6d9f8b6c5-x2k4p',
};
const NODE_EXPORTER = { job: 'node-exporter', namespace: 'monitoring', pod: 'node-exporter-x2k4p' };

const PAIRS: readonly (readonly [title: string, incidents: number, a: Labels, b: Labels])[] = [
  ['an alert name links', 1, { namespace: 'a' }, { alertname: 'A', namespace: 'b' }],
  [
    'a dead node and an unavailable workload link',
    1,
    { alertname: 'TargetDown', namespace: 'a' },
    { alertname: 'KubeNodeNotReady', node: 'n1' },
  ],
  ['a dead node does not link other alerts', 2, { namespace: 'a' }, { alertname: 'KubeNodeNotReady', node: 'n1' }],
  ['a namespace links', 1, { namespace: 'a' }, { namespace: 'a' }],
  ['a node links', 1, { node: 'n1', namespace: 'a' }, { node: 'n1', namespace: 'b' }],
  ['a workload links', 1, { deployment: 'web-api' }, { pod: 'web-api-7d9f8b6c5-x2k4p' }],
  ['nothing links across clusters', 2, { namespace: 'a' }, { alertname: 'A', namespace: 'a', cluster: 'us' }],
  ['equal workloads in two namespaces do not link', 2, { app: 'api', namespace: 'a' }, { app: 'api', namespace: 'b' }],
  ['other labels do not link', 2, { team: 'sre', job: 'pods' }, { team: 'sre', job: 'pods' }],
  ['the Pod of an exporter does not link', 2, { ...STATE_METRICS, node: 'n1' }, { ...STATE_METRICS, node: 'n2' }],
  [
    'the node and namespace of kube-state-metrics do not link',
    2,
    { ...STATE_METRICS, node: 'n1', exported_namespace: 'a', deployment: 'x' },
    { ...STATE_METRICS, node: 'n1', exported_namespace: 'b', deployment: 'y' },
  ],
  [
    'the namespace of an exported object links',
    1,
    { ...STATE_METRICS, namespace: 'a', deployment: 'x' },
    { namespace: 'a' },
  ],
  ['the host of a node exporter links', 1, { ...NODE_EXPORTER, instance: 'n1:9100' }, { ...STATE_METRICS, node: 'n1' }],
  [
    'node exporters do not link',
    2,
    { ...NODE_EXPORTER, instance: 'n1:9100' },
    { ...NODE_EXPORTER, instance: 'n2:9100' },
  ],
];
for (const [title, incidents, a, b] of PAIRS) {
  test(`incidents / ${title}`, () => {
    const story = new Story();
    story.fire({ alertname: 'A', ...a });
    story.fire({ alertname: 'B', ...b });
    assert.equal(story.incidents, incidents);
  });
}

test('incidents / a chain of links ends after two', () => {
  const story = new Story();
  const chain = ['A a', 'B a', 'B b', 'C b'].map((each) => each.split(' '));
  const distances = chain.map(([alertname = '', namespace = '']) => story.fire({ alertname, namespace }).distance);
  assert.deepEqual([distances, story.incidents], [[0, 1, 2, 0], 2]);
});

test('incidents / a storm does not swallow a critical alert that only shares one of its many namespaces', () => {
  const story = new Story();
  const storm = (index: number) => story.fire({ severity: 'critical', namespace: `team-${index}` });
  const [first] = [0, 1, 2, 3].map(storm);
  const unrelated = story.fire({ alertname: 'Expired', severity: 'critical', namespace: 'team-0' });
  const later = story.fire({ alertname: 'Expired', severity: 'critical', namespace: 'team-4' });
  assert.deepEqual([unrelated.reason, later.incident, storm(4).incident], ['first', unrelated.eventId, first?.eventId]);
});

test('incidents / an incident ends after a pause, and at an age', () => {
  for (const [stepMinutes, incidents] of [
    [11, 8],
    [5, 2],
  ] as const) {
    const story = new Story();
    for (let i = 0; i < 8; i++, story.now += stepMinutes * MINUTE_MS) story.fire({ namespace: `team-${i}` });
    assert.equal(story.incidents, incidents);
  }
});

test('incidents / at any pace, a storm of rising severity has at most 6 investigations, and one sees each group', () => {
  for (const stepMs of [0, 150, 1_000, 9_000]) {
    const story = new Story();
    for (let i = 0; i < 200; i++, story.now += stepMs) {
      const severity = i < 190 ? 'warning' : i < 195 ? 'error' : 'critical';
      story.fire({ alertname: `Alert${i % 4}`, namespace: `team-${Math.floor(i / 4)}`, severity });
    }
    const investigated = story.decided.filter(({ isInvestigated }) => isInvestigated);
    assert.equal(story.incidents, 1);
    assert.ok(investigated.length <= 6, `${investigated.length} investigations`);
    assert.equal(investigated.filter(({ reason, startsAt }) => reason === 'more-severe' && !startsAt).length, 2);
    assert.ok(investigated.some(({ at, startsAt = at }) => startsAt >= story.now - stepMs));
  }
});

test('incidents / 200 groups have at most 6 investigations, whatever their severities, names and pace', () => {
  const severities = ['info', 'low', 'warning', 'error', 'critical'];
  const orders = [(i: number) => i % 5, (i: number) => Math.floor(i / 40), (i: number) => Math.min(i, 4), () => 4];
  for (const order of orders) {
    for (const stepMs of [0, 150, 1_000, 9_000]) {
      const story = new Story();
      for (let i = 0; i < 200; i++, story.now += stepMs)
        story.fire({ alertname: `Alert${i}`, namespace: 'shop', severity: severities[order(i)] ?? '' });
      const starts = story.decided.filter((each) => each.isInvestigated).map(({ at, startsAt = at }) => startsAt);
      assert.equal(story.incidents, 1);
      assert.ok(starts.length <= 6, `${starts.length} investigations`);
      assert.ok(Math.max(...starts) >= story.now - stepMs, 'one sees every group');
      assert.ok(stepMs > 0 || Math.max(...starts) === 20_000, 'a burst is seen soon');
      const critical = story.decided.find(({ severity }) => severity === 'critical');
      assert.deepEqual([critical?.isInvestigated, critical?.startsAt], [true, undefined]);
    }
  }
});

test('incidents / a new critical alert name does not wait while the incident has investigations to spare', () => {
  const story = new Story();
  for (let i = 0; i < 50; i++, story.now += 500) story.fire({ namespace: 'shop', deployment: `api${i}` });
  const outcomes = ['A', 'B', 'B', 'C'].map((alertname, i) => {
    story.now += 30_000;
    const { reason, startsAt } = story.fire({ alertname, namespace: 'shop', app: `app${i}`, severity: 'critical' });
    return startsAt ?? reason;
  });
  assert.deepEqual(outcomes, ['more-severe', 'new-critical', 'covered', 'covered']);
});

test('incidents / one critical rule is investigated for each of three services', () => {
  const story = new Story();
  for (const service of ['payroll', 'search', 'login']) {
    story.now += MINUTE_MS;
    const { isInvestigated, startsAt } = story.fire({ service, severity: 'critical' });
    assert.deepEqual([isInvestigated, startsAt], [true, undefined]);
  }
});

test('incidents / a further Pod of a workload is news only after the flapping window', () => {
  const story = new Story();
  const fireAfter = (minutes: number, labels: Labels) => {
    story.now += minutes * MINUTE_MS;
    return story.fire(labels).reason;
  };
  story.fire({ pod: 'api-7d9f8b6c5-x2k4p', node: 'n1', instance: '10.0.0.1:80' });
  assert.equal(fireAfter(1, { pod: 'api-5c8d7f9b4-qq7zv', node: 'n2', instance: '10.0.0.2:80' }), 'repeated');
  assert.equal(fireAfter(1, { pod: 'db-0' }), 'new');
  assert.equal(fireAfter(1, { pod: 'db-1' }), 'repeated');
  assert.equal(fireAfter(1, { pod: 'db-2', reason: 'OOMKilled' }), 'new');
  assert.equal(fireAfter(1, { pod: 'db-3', severity: 'critical' }), 'more-severe');
  assert.equal(fireAfter(1, { pod: 'db-0', severity: 'critical' }), 'new-critical');
  assert.equal(story.incidents, 1);
  assert.equal(fireAfter(40, { pod: 'db-4' }), 'first');
  assert.equal(fireAfter(40, { pod: 'db-4' }), 'first', 'a new start without an end before it');
});

test('incidents / an own general gets its alerts although other alerts have used up the investigations', () => {
  const story = new Story();
  story.rules = { incidents: true, investigationsPerHour: 2 };
  const plans = [0, 0, 0, 0, 0, 0, MINUTE_MS].map((ms, i) => {
    story.now += ms;
    const { reason, generals } = story.fire({ namespace: `team-${i}` }, i < 3 ? [] : [{ general: 'dba' }]);
    return `${reason} ${generals?.[0]?.reason}`;
  });
  assert.deepEqual(plans.slice(3), ['covered first', 'covered new', 'covered covered', 'limit limit']);
});

test('incidents / a flapping alert is investigated every half hour, and opens a new incident after a longer pause', () => {
  const story = new Story();
  story.fire({});
  const reasons = [20, 20, 20, 31].map((minutes) => {
    story.resolve({});
    story.now += minutes * MINUTE_MS;
    return story.fire({}).reason;
  });
  assert.deepEqual([reasons, story.incidents], [['repeated', 'new', 'repeated', 'first'], 2]);
});

test('incidents / warnings do not use up the limit for critical alerts, and a limited group is no repetition', () => {
  const story = new Story();
  story.rules = { incidents: true, investigationsPerHour: 2 };
  const fire = (severity: string) => (name: string) => story.fire({ alertname: name, severity }).reason;
  assert.deepEqual(['A', 'B', 'C'].map(fire('warning')), ['first', 'first', 'limit']);
  assert.deepEqual(['D', 'E', 'F'].map(fire('critical')), ['first', 'first', 'limit']);
  story.now += 60 * MINUTE_MS;
  assert.equal(fire('warning')('C'), 'first');
});
