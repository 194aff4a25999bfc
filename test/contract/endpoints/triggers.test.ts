import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listOfferedEndpoints } from '../../../daemon/node/config/offered-endpoints.ts';
import { composeEndpoints } from '../../../daemon/node/endpoints.ts';
import { OPERATOR_QUESTION_TYPE } from '../../../protocols/node-tools.ts';
import { buildCronEvent } from '../../../roles/orchestrator/schedules/cron-event.ts';
import { cardOf } from '../../fakes/cards.ts';
import { issueEvent, meshEvent } from '../../fakes/events.ts';
import { distributionRecord } from '../../fakes/records.ts';
import { alertEvent } from '../../support/alerting/alert-event.ts';
import { offerAlert } from '../../unit/agents/investigate/alert-node.ts';
import { ReceivedSets, setOf, startNode } from '../../unit/roles/general/offers/applied-node.ts';
import { send, startService } from './http-service.ts';
import { awaitEnd, bootWithService, GENERAL } from './scene.ts';

const TEXT = 'Is the disk full?';
const SCHEDULE = { cron: '0 6 * * *', timeZone: 'UTC', ask: TEXT };
const ROUTE = {
  name: `${GENERAL}.md`,
  match: {},
  generals: [GENERAL],
  strategy: 'load_balanced',
  priority: 'low',
} as const;
const QUESTION = { type: OPERATOR_QUESTION_TYPE, kind: 'question', repository: '', data: { question: { text: TEXT } } };

/** The front matter, the event, and whether the answer goes to chat. */
const TRIGGERS = {
  'an alert': ['when: alert\noutput: chat', alertEvent([{ question: TEXT }]), true],
  'a schedule': [
    `when: { schedule: "${SCHEDULE.cron}" }`,
    buildCronEvent({ ...ROUTE, schedule: SCHEDULE }, { org: 'acme', time: 0, missed: 0 }),
    true,
  ],
  'a question': ['when: question', meshEvent(QUESTION), false],
} as const;
for (const [id, [frontMatter, event, isForChat]] of Object.entries(TRIGGERS)) {
  test(`endpoint / trigger / ${id} is answered${isForChat ? ' in chat' : ''}`, async (t) => {
    const { url, calls } = await startService(t, send({ analysis: 'It is at 97 %.' }));
    const node = await bootWithService({ url }, frontMatter);
    await offerAlert(node, event, 0, GENERAL);
    const { result } = await awaitEnd(node);
    assert.ok(JSON.stringify(calls[0]?.body.data).includes(TEXT));
    assert.deepEqual(
      [result?.answer.summary, result?.incomplete, result?.chat !== undefined, node.world.writes],
      ['It is at 97 %.', undefined, isForChat, 0],
    );
  });
}

test('endpoint / trigger / the service gets the alerts that have joined the incident, masked', async (t) => {
  const { url, calls } = await startService(t, send({ analysis: 'Both are down.' }));
  const node = await bootWithService({ url }, 'when: { events: [alert], labels: [service=api] }\noutput: chat');
  const token = `ghp_${'a1B2c3D4e5F6'.repeat(3)}`;
  const first = alertEvent([{ namespace: 'shop' }], { group: 'shop' });
  const later = alertEvent([{ namespace: 'cart', url: token }], { group: 'cart' });
  await node.replica.append({ type: 'event', at: 1, event: later });
  for (const [{ id: eventId, subject }, plan] of [
    [first, { isInvestigated: true, reason: 'new' }],
    [later, { isInvestigated: false, reason: 'covered', coveredBy: first.id }],
  ] as const) {
    const generals = [{ ...plan, general: GENERAL }];
    const alert = {
      ...plan,
      generals,
      incident: first.id,
      receivedAt: 0,
      severity: 'high' as const,
      keys: [],
      distance: 0,
    };
    await node.replica.append({ ...distributionRecord(1, []), eventId, subject, slots: [], alert });
  }
  await offerAlert(node, first, 0, GENERAL);
  await awaitEnd(node);
  const text = calls[0]?.body.documents?.[0]?.text ?? '';
  assert.deepEqual([text.includes('namespace=cart'), text.includes(token)], [true, false]);
});

test('endpoint / applied / a general is offered only if the node has its endpoint, and allows it there (T14)', async (t) => {
  const { url, calls } = await startService(t, send({ analysis: 'Fine.' }));
  const config = { endpoints: [{ name: 'helper', url, protocol: 'http', concurrency: 2 } as const] };
  const using = (endpoint: string) => `---\nwhen: issue\nendpoint: ${endpoint}\n---\nBe brief.\n`;
  const set = setOf(1, { 'helper.md': using('helper'), 'intruder.md': using('helper'), 'absent.md': using('absent') });
  const node = await startNode({
    card: { ...cardOf('node', { offers: [] }), endpoints: listOfferedEndpoints(config) },
    findEndpoint: (await composeEndpoints(config)).find,
    applied: { sets: new ReceivedSets(set) },
  });
  assert.deepEqual(
    node.card.generals.map(({ name }) => name),
    ['helper'],
  );
  for (const general of ['intruder', 'absent'])
    assert.equal((await node.offer(general, issueEvent(), { definitions: set.stamp })).type, 'refuse');
  assert.deepEqual(calls, []);
});
