import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getAlertDecision } from '../../agents/investigate/incidents/queries.ts';
import { buildMessage } from '../../daemon/adapters/chat/discord/message.ts';
import { INCIDENT_WAIT_MS } from '../../operator/notices/alerts/incident-wait.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { HOUR_MS, MINUTE_MS } from '../../protocols/time.ts';
import type { OrchestratorOptions } from '../../roles/orchestrator/orchestrator.ts';
import type { NoticeChannel } from '../../roles/ports/notice-channel.ts';
import { keyNumber } from '../contract/converging.suite.ts';
import { type ChatMessage, OPS, SimChat } from '../fakes/sim-chat.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';
import { alertEvent } from '../support/alerting/alert-event.ts';

interface Setting {
  readonly options?: Partial<OrchestratorOptions>;
  readonly orchestrators?: readonly string[];
  /** Names of the nodes that post. */
  readonly posters?: readonly string[];
  readonly channel?: NoticeChannel;
}

async function startMesh({ options, orchestrators = ['orc'], posters = ['chat'], channel }: Setting = {}) {
  const mesh = new SimMesh(options);
  const chat = new SimChat(mesh, channel);
  for (const name of orchestrators) await mesh.add(name, { roles: ['orchestrator'] });
  await mesh.add('agg', { cluster: 'eu', roles: ['aggregator', 'general'], offers: ['triage-general'] });
  mesh.general('agg').behaviour.result = { engine: 'model' };
  for (const name of posters) {
    await mesh.add(name, { roles: ['aggregator'], notices: ['ops'] });
    await chat.attach(name);
  }
  await mesh.advance(3_000);
  async function send(...events: readonly MeshEvent[]): Promise<void> {
    for (const event of events) {
      await mesh.emit(event);
      await mesh.advance(10);
    }
  }
  return { mesh, chat, send };
}

function fire(alertname: string, namespace: string, labels: Readonly<Record<string, string>> = {}): MeshEvent {
  const all = { alertname, namespace, service: namespace, cluster: 'eu', severity: 'warning', ...labels };
  return alertEvent([all], { group: `${alertname} ${namespace}` });
}

function resolve(event: MeshEvent): MeshEvent {
  const alert = event.data.alert && { ...event.data.alert, status: 'resolved' };
  const id = buildEventId('alertmanager', `end-${event.id.split(':')[1]}`);
  return { ...event, id, type: 'io.prometheus.alertmanager.resolved', kind: 'status_changed', data: { alert } };
}

const storm = (count: number, labels?: Record<string, string>) =>
  Array.from({ length: count }, (_, i) => fire('DatabaseDown', `team-${i}`, labels));
const unrelated = (count: number) => Array.from({ length: count }, (_, i) => fire(`Alert${i}`, `app-${i}`));
const critical = () => fire('DiskFull', 'storage', { severity: 'critical' });
const titlesOf = (messages: readonly ChatMessage[]) => messages.map(({ title }) => title);
const isList = ({ title }: ChatMessage) => /^Alerts? \d/.test(title);
const listBroadcasts = (chat: SimChat) => chat.messages().filter(({ isBroadcast }) => isBroadcast);
const isDiagnosis = ({ title }: ChatMessage) => title.startsWith('triage-general');

/** Does not simulate their heartbeats. */
function skipHours(mesh: SimMesh, hours: number): void {
  for (const { runtime } of mesh.nodes.values()) {
    const { wall } = runtime;
    Object.assign(runtime, { wall: () => wall() + hours * HOUR_MS });
  }
}

/** Returns `STATE namespace` for each line of the lists. */
function readLists(chat: SimChat): string[] {
  const lines = chat.messages().flatMap((message) => (isList(message) ? message.text.split('\n') : []));
  return lines.map((line) => /^(\w+).*namespace=([\w-]+)/.exec(line)?.slice(1).join(' ') ?? line);
}

const expectLines = (count: number, state: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => `${state(i)} team-${i}`);

for (const isKilled of [false, true]) {
  const fault = isKilled ? ', although their orchestrator is killed' : '';
  test(`storm / 200 groups share a thread that lists them, and a critical alert in their midst goes first${fault}`, async () => {
    const { mesh, chat, send } = await startMesh({ orchestrators: isKilled ? ['orc', 'orc2'] : ['orc'] });
    const [groups, urgent] = [storm(200), critical()];
    await send(...groups.slice(0, 80));
    const decision = getAlertDecision(groups[0]?.id ?? assert.fail(), mesh.node('agg').disk);
    if (isKilled) await mesh.crash(mesh.nameOf(decision?.origin) ?? assert.fail());
    await send(...groups.slice(80, 150));
    const posted = chat.messages().length;
    await send(urgent, ...groups.slice(150));
    await mesh.advance(2 * MINUTE_MS);
    assert.equal(chat.messages()[posted]?.title, 'Firing: DiskFull');
    assert.deepEqual(titlesOf(chat.roots()), ['Firing: DatabaseDown', 'Firing: DiskFull']);
    assert.deepEqual(
      readLists(chat),
      expectLines(200, () => 'Firing'),
    );
    const investigations = mesh.executions().length;
    assert.ok(investigations <= 6, `${investigations} investigations`);
    assert.equal(mesh.executions(urgent.id).length, 1);
    assert.equal(
      chat.messages().length,
      2 + 1 + 8 + investigations,
      'two roots, a broadcast, the lists, and the diagnoses',
    );
    assert.match(listBroadcasts(chat)[0]?.text ?? '', /(?:^warning: .*\n){10}And 189 more/m);
    for (const { id, text } of chat.roots()) {
      assert.match(text, /^Diagnosis: /);
      assert.ok(chat.messages().some((each) => isDiagnosis(each) && each.thread === id));
    }
    assert.equal(chat.rejected, 0);
  });
}

test('storm / groups end without replies of their own, also hours later, and the thread is resolved with the last', async () => {
  const { mesh, chat, send } = await startMesh();
  const groups = storm(30);
  await send(...groups);
  await mesh.advance(MINUTE_MS);
  const posted = chat.messages().length;
  skipHours(mesh, 3);
  await send(...groups.slice(0, -1).map(resolve));
  await mesh.advance(20_000);
  assert.deepEqual(titlesOf(chat.roots()), ['Resolved: DatabaseDown, with 1 related alert still firing']);
  assert.deepEqual(
    readLists(chat),
    expectLines(30, (i) => (i < 29 ? 'Resolved' : 'Firing')),
  );
  await mesh.crash('orc');
  await send(...groups.slice(-1).map(resolve));
  await mesh.advance(20_000);
  assert.deepEqual(titlesOf(chat.roots()), ['Resolved: DatabaseDown']);
  assert.deepEqual(titlesOf(chat.messages().slice(posted)), ['Resolved: DatabaseDown (30 alerts)']);
});

test('storm / a more severe alert is announced at once, and others once a minute', async () => {
  const { mesh, chat, send } = await startMesh();
  const severe = (name: string) => fire(name, 'team-1', { severity: 'critical' });
  await send(...storm(3), severe('CheckoutErrors'));
  await mesh.advance(5_000);
  await send(severe('DataLoss'), fire('DatabaseDown', 'late'));
  await mesh.advance(45_000);
  assert.deepEqual(titlesOf(listBroadcasts(chat)), ['Also firing: CheckoutErrors and others (3 alerts)']);
  await mesh.advance(10_000);
  assert.deepEqual(titlesOf(listBroadcasts(chat)).slice(1), ['Also firing: DataLoss and others (2 alerts)']);
  for (const { text } of listBroadcasts(chat)) assert.doesNotMatch(text, /Diagnosis/, 'no one investigation had all');
});

test('storm / each service of one rule has its own diagnosis beside it, and a critical one is shown when it returns', async () => {
  const { mesh, chat, send } = await startMesh();
  const services = ['payroll', 'search', 'login'];
  const alerts = services.map((service) => fire('HighErrorRate', service, { severity: 'critical' }));
  for (const [i, alert] of alerts.entries()) {
    const answer = { summary: `It is ${services[i]}.`, findings: [], recommendations: [], confidence: 1 };
    mesh.general('agg').behaviour.result = { engine: 'model', answer };
    await send(alert);
    await mesh.advance(MINUTE_MS);
  }
  assert.deepEqual(
    [...chat.roots(), ...listBroadcasts(chat)].map(
      ({ text }) => /^Diagnosis: It is (\w+)\..*service=\1/s.exec(text)?.[1],
    ),
    services,
  );
  await send(...alerts.map(resolve), fire('HighErrorRate', 'login', { severity: 'critical' }));
  await mesh.advance(MINUTE_MS);
  const { title, text } = listBroadcasts(chat)[2] ?? assert.fail();
  assert.match(`${title}\n${text}`, /^Firing again: HighErrorRate\nNot investigated: the same alert.*mindmesh replay/);
});

test('storm / a line names the workload, and not its exporter', async () => {
  const { mesh, chat, send } = await startMesh();
  await send(
    fire('Stuck', 'shop', {
      service: 'kube-state-metrics',
      instance: '10.0.0.1:8080',
      prometheus: 'main',
      deployment: 'api',
    }),
  );
  await mesh.advance(1_000);
  assert.match(chat.roots()[0]?.text ?? '', /^warning: `Stuck namespace=shop deployment=api cluster=eu`$/m);
});

test('storm / a channel with labels gets only its alerts, and the investigation that includes them', async () => {
  const { mesh, chat, send } = await startMesh({ channel: { ...OPS, labels: ['namespace=~"team-[23]"'] } });
  await send(...storm(5), critical());
  await mesh.advance(MINUTE_MS);
  assert.deepEqual(titlesOf(chat.messages()), [
    'Firing: DatabaseDown',
    'triage-general (eu) on DatabaseDown',
    'Also firing: DatabaseDown',
  ]);
  assert.deepEqual(JSON.stringify(chat.messages()).match(/namespace=[\w-]+/g), [
    // The message of an alert has its labels in the text and in the preview.
    'namespace=team-2',
    'namespace=team-2',
    'namespace=team-2',
    'namespace=team-3',
    'namespace=team-3',
  ]);
});

for (const wasDown of [false, true]) {
  test(`storm / a critical alert and its diagnosis pass the warnings that wait for ${wasDown ? 'the end of an outage' : 'the rate limit'}`, async () => {
    const { mesh, chat, send } = await startMesh();
    chat.isDown = wasDown;
    chat.postIntervalMs = 2_500;
    await send(...unrelated(12));
    await mesh.advance(3_000);
    const [posted, urgent] = [chat.messages().length, critical()];
    await send(urgent);
    await mesh.until('it is diagnosed', async () => (await mesh.records(urgent.id, 'done')).length > 0, MINUTE_MS, 100);
    const known = chat.messages().length;
    await mesh.advance(wasDown ? 20_000 : 0);
    chat.isDown = false;
    await mesh.until('all is posted', () => chat.messages().length === 2 * 13, 5 * MINUTE_MS, 1_000);
    const titles = titlesOf(chat.messages());
    assert.equal(titles[posted], 'Firing: DiskFull');
    assert.match(titles[Math.max(known, posted + 1)] ?? '', /^triage-general .* on DiskFull$/);
  });
}

test('storm / after hours without the chat, firing and critical alerts are posted, and then their answers', async () => {
  const { mesh, chat, send } = await startMesh();
  chat.isDown = true;
  const brief = [critical(), fire('Blip', 'edge')];
  await send(...unrelated(2), ...brief, ...brief.map(resolve));
  await mesh.advance(20_000);
  skipHours(mesh, 3);
  chat.isDown = false;
  await mesh.advance(2 * MINUTE_MS);
  assert.deepEqual(titlesOf(chat.messages()), [
    'Resolved: DiskFull',
    'triage-general (eu) on DiskFull',
    'Firing: Alert0',
    'Firing: Alert1',
    'triage-general (eu) on Alert0',
    'triage-general (eu) on Alert1',
  ]);
});

const SEPARATE: Readonly<Record<string, Setting & { readonly groups: () => MeshEvent[] }>> = {
  'they are unrelated': { groups: () => unrelated(3) },
  'incidents are disabled': {
    groups: () => storm(3),
    options: { alerts: { incidents: false, investigationsPerHour: 9 } },
  },
  'no orchestrator is live': { groups: () => storm(3), orchestrators: [] },
};
for (const [reason, { groups, ...setting }] of Object.entries(SEPARATE)) {
  test(`storm / three groups get three threads without delay if ${reason}`, async () => {
    const { mesh, chat, send } = await startMesh(setting);
    await send(...groups());
    await mesh.advance(6_000);
    assert.deepEqual([chat.roots().length, chat.messages().filter(isList)], [3, []]);
  });
}

test('storm / a group that gets no decision opens a thread after the wait, and is not announced again once it is decided', async () => {
  const { mesh, chat, send } = await startMesh();
  await mesh.orchestrator('orc').stop();
  await send(...storm(2));
  await mesh.advance(INCIDENT_WAIT_MS - 1_000);
  assert.equal(chat.roots().length, 1);
  await mesh.advance(1_000);
  assert.equal(chat.roots().length, 2);
  await mesh.crash('orc');
  await mesh.restart('orc');
  await mesh.advance(30_000);
  assert.deepEqual(titlesOf(chat.roots()), ['Firing: DatabaseDown', 'Firing: DatabaseDown']);
  await mesh.advance(MINUTE_MS);
  assert.deepEqual(listBroadcasts(chat), []);
});

test('storm / a channel that gets only results gets no list', async () => {
  const { mesh, chat, send } = await startMesh({ channel: { ...OPS, events: [] } });
  await send(...storm(3));
  await mesh.advance(30_000);
  assert.deepEqual(chat.messages().map(isDiagnosis), [true, true]);
});

test('storm / each thread says once that the hourly limit is reached, and gets the answer to the replay', async () => {
  const { mesh, chat, send } = await startMesh({ options: { alerts: { incidents: true, investigationsPerHour: 1 } } });
  const groups = storm(4);
  await send(...unrelated(1), ...groups);
  await mesh.advance(10_000);
  const [limit, ...others] = chat.messages().filter(({ title }) => title.startsWith('Not investigated'));
  assert.deepEqual([limit?.thread, others], [chat.roots()[1]?.id, []]);
  assert.match(limit?.text ?? '', new RegExp(`limit of 1 investigation per hour.*mindmesh replay ${groups[0]?.id}`));
  const replayed = groups[0] ?? assert.fail();
  await send({ ...replayed, id: buildEventId('replay', '1'), causationid: replayed.id });
  await mesh.advance(10_000);
  assert.equal(chat.messages().findLast(isDiagnosis)?.thread, limit?.thread);
  assert.match(chat.roots()[1]?.text ?? '', /^Diagnosis: /);
});

for (const post of [1, 2, 3, 6]) {
  test(`storm / nothing is posted twice if the posting node is killed in post ${post}, and restarts`, async () => {
    const { mesh, chat, send } = await startMesh({ posters: ['a', 'b'] });
    let killed = '';
    chat.onPost = (by) => {
      if (chat.world.writes !== post) return;
      killed = by;
      void mesh.crash(by);
    };
    const groups = storm(28);
    await send(...groups);
    await mesh.advance(2 * MINUTE_MS);
    await mesh.restart(killed);
    await chat.attach(killed);
    await send(...groups.map(resolve));
    await mesh.advance(30_000);
    assert.deepEqual(titlesOf(chat.messages().filter((each) => !isDiagnosis(each))), [
      'Resolved: DatabaseDown',
      'Alerts 1 to 25: 0 firing',
      'Alerts 26 to 28: 0 firing',
      'Resolved: DatabaseDown (27 alerts)',
      'Resolved: DatabaseDown (28 alerts)',
    ]);
    assert.equal(chat.world.writes, 5 + mesh.executions().length);
  });
}

test('storm / labels cannot push a group out of its list, or put a secret or formatting into it', async () => {
  const { mesh, chat, send } = await startMesh();
  const token = `ghp_${'a1B2'.repeat(9)}`;
  const awkward = (i: number) => ({
    a: `${token}${i}`,
    b: `\`\n${'\u0001*_'.repeat(60)}${i}`.slice(-100),
    c: `\`\n${i}`,
  });
  await send(...Array.from({ length: 25 }, (_, i) => fire('DatabaseDown', `team-${i}`, awkward(i))));
  await mesh.advance(20_000);
  const list = chat.messages().find(isList) ?? assert.fail();
  assert.match(list.text, /^(?:Firing, warning: `[^`\n]+`\n?){25}$/);
  assert.doesNotMatch(list.text, /a1B2/);
  assert.match(JSON.stringify(buildMessage(list, keyNumber(1))), /namespace=team-24 [^`]+`"/);
});

test('storm / a group with more alerts than are tracked is announced with its true size', async () => {
  const { mesh, chat, send } = await startMesh();
  await send(alertEvent(Array.from({ length: 2_000 }, (_, i) => ({ cluster: 'eu', pod: `api-${i}` }))));
  await mesh.advance(2 * MINUTE_MS);
  const [root] = chat.roots();
  assert.equal(root?.title, 'Firing: HighErrorRate (2000 alerts)');
  assert.match(root?.text ?? '', /^And 1990 more\. The thread lists 390 of them\.$/m);
  assert.equal(chat.messages().findLast(isList)?.title, 'Alerts 401 to 2000: 1600 firing');
});
