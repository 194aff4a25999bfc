import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { Aggregator } from '../../../../roles/aggregator/aggregator.ts';
import { readDelivery } from '../../../../roles/aggregator/delivery.ts';
import { encodeDelivery } from '../../../../roles/aggregator/prepare-delivery.ts';
import type { Delivery } from '../../../../roles/ports/ingest.ts';
import { MemoryJournal } from '../../../fakes/journal.ts';
import { keeperOf } from '../../../fakes/memory-blobs.ts';
import { liteRuntime, settled } from '../../../fakes/runtime-lite.ts';
import { bearerRequest, type GivenAlert, notification } from '../../../support/alerts.ts';
import { OPTIONS, RECEIVED_AT, readWebhook } from '../../../support/deliveries.ts';

function build({ held = false } = {}) {
  const journal = new MemoryJournal({ held });
  const meter = { count: () => {}, observe: () => {} };
  const parts = { journal, tables: journal.tables, blobs: keeperOf(), runtime: liteRuntime(), meter };
  const aggregator = new Aggregator({}, parts);
  const events = () => journal.records.flatMap((record) => (record.type === 'event' ? [record.event] : []));
  return { journal, aggregator, events };
}

let deliveries = 0;
function hook(event: string, payload: object): Delivery {
  deliveries += 1;
  return encodeDelivery(readWebhook({ event, payload }, `d-${deliveries}`), RECEIVED_AT);
}

const opened = { action: 'opened', pull_request: { number: 7, title: 'Round prices' }, sender: { login: 'ann' } };
const byApp = { ...opened, installation: { id: 5 } };

test('aggregator / same act / the hooks of an App and of the repository yield one event, whichever comes first', async () => {
  for (const [first, second] of [
    [opened, byApp],
    [byApp, opened],
  ] as const) {
    const { aggregator, events } = build();
    const accepted = await aggregator.admit(hook('pull_request', first), 'github');
    assert.ok(accepted.status === 'accepted');
    const again = await aggregator.admit(hook('pull_request', second), 'github');
    assert.deepEqual(again, { status: 'duplicate', eventId: accepted.eventId });
    assert.equal(events().length, 1);
  }
});

test('aggregator / same act / while the first one is being written the second one waits for it', async () => {
  const { aggregator, journal } = build({ held: true });
  const both = [opened, byApp].map((payload) => aggregator.admit(hook('pull_request', payload), 'github'));
  await settled();
  assert.equal(journal.waiting, 1);
  journal.sync();
  assert.deepEqual(
    (await Promise.all(both)).map(({ status }) => status),
    ['accepted', 'duplicate'],
  );
});

const TWICE: readonly { id: string; event: string; payload: object; is: string }[] = [
  {
    id: 'another act of the same form',
    event: 'pull_request',
    payload: { ...opened, action: 'edited' },
    is: 'accepted',
  },
  { id: 'the same body as another event', event: 'pull_request_target', payload: opened, is: 'accepted' },
];
for (const { id, event, payload, is } of TWICE) {
  test(`aggregator / same act / ${id} is ${is}`, async () => {
    const { aggregator } = build();
    await aggregator.admit(hook('pull_request', byApp), 'github');
    assert.equal((await aggregator.admit(hook(event, payload), 'github')).status, is);
  });
}

test('aggregator / same act / events that may be triggered repeatedly are new each time', async () => {
  const asked = { workflow_dispatch: { workflow: 'nightly.yaml' }, repository_dispatch: { client_payload: {} } };
  for (const [event, payload] of Object.entries(asked)) {
    const { aggregator } = build();
    const outcomes = [await aggregator.admit(hook(event, payload), 'github')];
    outcomes.push(await aggregator.admit(hook(event, payload), 'github'));
    assert.deepEqual(
      outcomes.map(({ status }) => status),
      ['accepted', 'accepted'],
      event,
    );
  }
});

test('aggregator / same act / a failure in GitHub Actions raises one alarm, with or without workflow runs', async () => {
  const repository = { id: 1, full_name: 'acme/app', default_branch: 'main' };
  const failed = { head_branch: 'main', conclusion: 'failure', head_repository: repository };
  const suite = (slug: string) =>
    hook('check_suite', { action: 'completed', repository, check_suite: { ...failed, app: { slug } } });
  const run = (action: string) => hook('workflow_run', { action, repository, workflow_run: failed });
  const alarms = async (...all: Delivery[]) => {
    const { aggregator, events } = build();
    for (const delivery of all) await aggregator.admit(delivery, 'github');
    return events().flatMap(({ kind, type }) => (kind === 'needs_attention' ? [type.split('.')[2]] : []));
  };
  assert.deepEqual(await alarms(run('completed'), suite('github-actions')), ['workflow_run']);
  assert.deepEqual(await alarms(run('requested'), suite('github-actions'), run('completed')), ['workflow_run']);
  assert.deepEqual(await alarms(suite('github-actions')), ['check_suite']);
  assert.deepEqual(await alarms(run('requested'), suite('circleci')), ['check_suite']);
});

const OVER: GivenAlert = { status: 'resolved' };
const LATER: GivenAlert = { labels: { instance: 'b' } };
/** Successive notifications of one group, each with its result. */
const HISTORIES: readonly { id: string; steps: readonly (readonly [payload: object, is: string])[] }[] = [
  {
    id: 'an alert that fires again is news, although its notification is the same',
    steps: [
      [notification([{}]), 'needs_attention'],
      [notification([OVER]), 'status_changed'],
      [notification([{}]), 'needs_attention'],
      [notification([OVER]), 'status_changed'],
      [notification([{}]), 'needs_attention'],
    ],
  },
  {
    id: 'reminders and repeated ends are no news',
    steps: [
      [notification([{}]), 'needs_attention'],
      [notification([{ summary: 'still' }]), 'duplicate'],
      [notification([OVER]), 'status_changed'],
      [notification([OVER], { externalURL: 'http://replica.test' }), 'duplicate'],
    ],
  },
  {
    id: 'alerts that were left out of a notification count',
    steps: [
      [notification([{}]), 'needs_attention'],
      [notification([{}], { truncatedAlerts: 20 }), 'needs_attention'],
      [notification([{}], { truncatedAlerts: 20 }), 'duplicate'],
      [notification([{}], { truncatedAlerts: 3 }), 'status_changed'],
      [notification([{}], { truncatedAlerts: 4 }), 'needs_attention'],
    ],
  },
  {
    id: 'a group is not resolved while alerts are left out',
    steps: [
      [notification([{}], { truncatedAlerts: 20 }), 'needs_attention'],
      [notification([OVER], { truncatedAlerts: 20 }), 'needs_attention'],
      [notification([OVER], { truncatedAlerts: 20 }), 'duplicate'],
      [notification([OVER], { truncatedAlerts: 5 }), 'status_changed'],
      [notification([OVER]), 'status_changed'],
    ],
  },
  {
    id: 'the end of one of two alerts alerts nobody, and neither does leaving it out afterwards',
    steps: [
      [notification([{}, LATER]), 'needs_attention'],
      [notification([{}, { ...LATER, ...OVER }]), 'status_changed'],
      [notification([{}]), 'duplicate'],
      [notification([{}, LATER]), 'needs_attention'],
    ],
  },
  {
    id: 'a time in another zone, or with trailing zeros, is the same time',
    steps: [
      [notification([{ startsAt: '2026-01-02T03:00:00.5Z' }]), 'needs_attention'],
      [notification([{ startsAt: '2026-01-02T05:00:00.500+02:00' }]), 'duplicate'],
      [notification([{ startsAt: '2026-01-02T03:00:00.51Z' }]), 'needs_attention'],
    ],
  },
  {
    id: 'a start in the distant past counts like any other',
    steps: [
      [notification([{ startsAt: '0001-01-01T00:00:00Z' }]), 'needs_attention'],
      [notification([{ startsAt: '0001-01-01T00:00:00.0Z' }]), 'duplicate'],
      [notification([{ startsAt: '1970-01-01T00:00:00Z' }]), 'needs_attention'],
    ],
  },
];

async function kindsOf(payloads: readonly object[], aggregators: readonly Aggregator[], events: () => MeshEvent[]) {
  const kinds: string[] = [];
  for (const [i, payload] of payloads.entries()) {
    const delivery = encodeDelivery(readDelivery(bearerRequest('alertmanager', payload), OPTIONS), RECEIVED_AT + i);
    const outcome = await aggregators[i % aggregators.length]?.admit(delivery, 'alertmanager');
    const event = outcome?.status === 'accepted' && events().find(({ id }) => id === outcome.eventId);
    kinds.push(event ? event.kind : String(outcome?.status));
  }
  return kinds;
}

for (const { id, steps } of HISTORIES) {
  test(`aggregator / alerts / ${id}`, async () => {
    const payloads = steps.map(([payload]) => payload);
    const wanted = steps.map(([, is]) => is);
    const { aggregator, events } = build();
    assert.deepEqual(await kindsOf(payloads, [aggregator], events), wanted);
    assert.equal(new Set(events().map((event) => event.id)).size, events().length);
  });

  test(`aggregator / alerts / ${id}, also if the aggregator restarts each time`, async () => {
    const { journal, events } = build();
    const meter = { count: () => {}, observe: () => {} };
    const parts = { journal, tables: journal.tables, blobs: keeperOf(), runtime: liteRuntime(), meter };
    const fresh = steps.map(() => new Aggregator({}, parts));
    const payloads = steps.map(([payload]) => payload);
    assert.deepEqual(
      await kindsOf(payloads, fresh, events),
      steps.map(([, is]) => is),
    );
  });
}

test('aggregator / alerts / two aggregators with the same knowledge make one event of one notification', async () => {
  const [one, other] = [build(), build()];
  const payloads = [notification([{}]), notification([OVER]), notification([{}])];
  await kindsOf(payloads, [one.aggregator], one.events);
  await kindsOf(payloads, [other.aggregator], other.events);
  const ids = one.events().map(({ id }) => id);
  assert.equal(new Set(ids).size, 3);
  assert.deepEqual(
    other.events().map(({ id }) => id),
    ids,
  );
});

test('aggregator / alerts / simultaneous notifications of one group are compared one after the other', async () => {
  const { aggregator, journal, events } = build({ held: true });
  const deliveries = [[{}], [OVER], [{}]].map((given, i) =>
    encodeDelivery(readDelivery(bearerRequest('alertmanager', notification(given)), OPTIONS), RECEIVED_AT + i),
  );
  const outcomes = Promise.all(deliveries.map((delivery) => aggregator.admit(delivery, 'alertmanager')));
  for (let i = 0; i < 3; i += 1) {
    await settled();
    assert.equal(journal.waiting, 1);
    journal.sync();
  }
  assert.deepEqual(
    (await outcomes).map(({ status }) => status),
    ['accepted', 'accepted', 'accepted'],
  );
  assert.equal(events().length, 3);
});

test('aggregator / alerts / an alert that an older build stored is recognised by its content', async () => {
  const { aggregator, journal } = build();
  const delivery = readDelivery(bearerRequest('alertmanager', notification([{}])), OPTIONS);
  assert.ok(delivery.status === 'event');
  await journal.append({ v: 1, type: 'event', at: RECEIVED_AT, event: delivery.event });
  assert.equal((await aggregator.admit(delivery, 'alertmanager')).status, 'duplicate');
});

test('aggregator / alerts / values measured by Grafana are kept', () => {
  const [alert] = notification([{}]).alerts as object[];
  const given = { ...notification([{}]), alerts: [{ ...alert, values: { A: 99.25, B: 3 } }] };
  const delivery = readDelivery(bearerRequest('grafana', given), OPTIONS);
  assert.ok(delivery.status === 'event');
  assert.match(delivery.event.data.alert?.summary ?? '', /A=99\.25, B=3/);
});

const repository = (id: number, name: string) => ({ id, full_name: name, html_url: `https://github.com/${name}` });
const about = (id: number, name: string, number = 7) =>
  hook('issues', { action: 'opened', issue: { number, title: `${id} ${name}` }, repository: repository(id, name) });

/** Successive deliveries, each with its subject. */
const NAMES: readonly { id: string; steps: readonly (readonly [delivery: Delivery, subject: string])[] }[] = [
  {
    id: 'a renamed repository keeps its subjects',
    steps: [
      [about(1, 'acme/store'), 'acme/store#7'],
      [about(1, 'acme/shop'), 'acme/store#7'],
      [about(1, 'corp/shop', 8), 'acme/store#8'],
    ],
  },
  {
    id: 'a new repository under an old name has subjects of its own',
    steps: [
      [about(1, 'acme/store'), 'acme/store#7'],
      [about(1, 'acme/shop'), 'acme/store#7'],
      [about(2, 'acme/store'), 'acme/store~2#7'],
      [about(2, 'acme/store', 8), 'acme/store~2#8'],
    ],
  },
  {
    id: 'a repository first seen when it is renamed has subjects with its former name',
    steps: [
      [
        hook('repository', {
          action: 'renamed',
          repository: repository(1, 'acme/shop'),
          changes: { repository: { name: { from: 'store' } } },
        }),
        'https://github.com/acme/store',
      ],
      [about(1, 'acme/shop'), 'acme/store#7'],
    ],
  },
  {
    id: 'the same id on another server is another repository',
    steps: [
      [about(1, 'acme/store'), 'acme/store#7'],
      [
        hook('issues', {
          issue: { number: 7 },
          repository: { id: 1, full_name: 'acme/tools', html_url: 'https://code.example.org/acme/tools' },
        }),
        'acme/tools#7',
      ],
    ],
  },
  {
    id: 'refs and alerts keep the name too',
    steps: [
      [about(1, 'acme/store'), 'acme/store#7'],
      [hook('push', { ref: 'refs/heads/main', repository: repository(1, 'acme/shop') }), 'acme/store@refs/heads/main'],
      [
        hook('dependabot_alert', { alert: { number: 3 }, repository: repository(1, 'acme/shop') }),
        'acme/store/dependabot/3',
      ],
    ],
  },
];
for (const { id, steps } of NAMES) {
  test(`aggregator / names / ${id}`, async () => {
    const { aggregator, events } = build();
    for (const [delivery] of steps) assert.equal((await aggregator.admit(delivery, 'github')).status, 'accepted');
    assert.deepEqual(
      events().map(({ subject }) => subject),
      steps.map(([, subject]) => subject),
    );
  });
}
