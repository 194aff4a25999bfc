import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { digestHalf } from '../../operator/asking/conversation.ts';
import { MAX_QUESTIONS_PER_HOUR } from '../../operator/asking/mentions/intake.ts';
import { NO_NETWORK_VARIABLES, startCompanyNetwork } from '../support/company-network.ts';
import { startSlackMesh, WAIT_MS } from '../support/slack-mesh.ts';
import { waitFor } from '../support/wait-for.ts';

/** Slack's later retries, in seconds instead of minutes. */
const RETRIES = { retryDelaysMs: [0, 1_000, 5_000] };
const UNAVAILABLE = { method: 'apps.connections.open', status: 503, body: 'Unavailable' };

test('e2e / slack / 50 mentions get one answer each, while an aggregator dies and the orchestrator restarts (I1, E2)', async (t) => {
  const aggregators = ['one', 'two'];
  const { mesh, slack, model, mention, listReplies } = await startSlackMesh(t, { aggregators, slack: RETRIES });
  const files = aggregators.map((name) => `${nodeFilePaths(mesh.node(name).dir).data}/**/*.log`);
  const early: string[] = [];
  // The store's write-ahead log has the id of an event once it is written.
  slack.socket.onAck = (ts) => {
    const id = digestHalf(slack.channelId, ts).repeat(2);
    if (!globSync(files).some((file) => readFileSync(file).includes(id))) early.push(ts);
  };

  const asked: string[] = [];
  for (let i = 0; i < 50; i++) {
    if (i === 10) await mesh.kill('orchestrator');
    if (i === 30) mesh.start('orchestrator');
    const ts = await mention(`question ${i}`);
    asked.push(ts);
    if (i === 20) await mesh.kill('one');
    if (i % 3 === 0) slack.redeliver(ts);
    if (i % 5 === 0) await slack.edit(ts, `<@${slack.botUserId}> question ${i}`);
  }
  await waitFor('all answers', () => asked.every((ts) => listReplies(ts).length > 0), 2 * WAIT_MS);
  mesh.start('one');
  await waitFor('the aggregator to return', async () => (await mesh.status('one')).slack === 'connected', WAIT_MS);
  const last = await mention('question 50');
  await waitFor('its answer', () => listReplies(last).length > 0, WAIT_MS);

  const answers = asked.map((ts) => listReplies(ts).map(({ text }) => text.split('\n')[1]));
  assert.deepEqual(
    answers,
    asked.map((_, i) => [`About "question ${i}"`]),
  );
  assert.deepEqual([early, model.prompts.length], [[], 51]);
  assert.ok(asked.every((ts) => slack.socket.acked.has(ts)));
});

test('e2e / slack / the node reconnects after a drop, 503s, a refresh and a silent socket, and names a revoked token', async (t) => {
  const { mesh, slack, mention, awaitReplies } = await startSlackMesh(t, { slack: RETRIES });
  const countOpened = () => slack.calls.filter((call) => call === 'apps.connections.open 200').length;
  const survives = async (what: string, disturb: () => void) => {
    const opened = countOpened();
    disturb();
    const isBack = async () =>
      countOpened() > opened && slack.socket.connections === 1 && (await mesh.status('one')).slack === 'connected';
    await waitFor(`a connection after ${what}`, isBack, WAIT_MS);
    await awaitReplies(await mention(`after ${what}`));
  };
  await survives('a drop and 503s', () => {
    slack.faults.push(UNAVAILABLE, UNAVAILABLE);
    slack.socket.drop();
  });
  await survives('a refresh with a 503', () => {
    slack.faults.push(UNAVAILABLE);
    slack.socket.refresh();
  });
  await survives('silence', () => slack.socket.freeze());

  slack.socket.revoke();
  await waitFor(
    'the cause',
    async () => /not connected: .*token_revoked/.test((await mesh.status('one')).slack ?? ''),
    WAIT_MS,
  );
  const check = (await mesh.client('orchestrator').doctor()).find(({ name }) => name === 'Slack');
  assert.deepEqual([check?.state, /slack\.appToken/.test(check?.fix ?? '')], ['error', true]);
  await survives('the token is valid again', () => slack.socket.restore());
});

test('e2e / slack / only two of three aggregators connect, and the third takes over', async (t) => {
  const aggregators = ['one', 'two', 'three'];
  const { mesh, slack, mention, awaitReplies } = await startSlackMesh(t, { aggregators, slack: RETRIES });
  const awaitTwo = (names: readonly string[]) =>
    waitFor(
      'two connections',
      async () => {
        const states = await Promise.all(names.map(async (name) => (await mesh.status(name)).slack));
        const connected = names.filter((_, i) => states[i] === 'connected');
        return connected.length === 2 && slack.socket.connections === 2 ? connected : undefined;
      },
      WAIT_MS,
    );
  const [victim = ''] = await awaitTwo(aggregators);
  await mesh.kill(victim);
  await awaitTwo(aggregators.filter((name) => name !== victim));
  await awaitReplies(await mention('still there?'));
});

test('e2e / slack / a spent budget and a model that is down give one message each, and a flood meets its limit', async (t) => {
  const us = { model: { budgets: { day: { tokens: 1 } } } };
  const { slack, model, mention, awaitReplies, listReplies } = await startSlackMesh(t, { us });
  const unpaid = await mention('cluster:us why?');
  assert.match((await awaitReplies(unpaid))[0]?.text ?? '', /budget/);

  model.isDown = true;
  const waiting = await mention('why not?');
  assert.match((await awaitReplies(waiting))[0]?.text ?? '', /the model is not available/);
  model.isDown = false;
  const titles = (await awaitReplies(waiting, 2)).map(({ title }) => title);
  assert.deepEqual([titles, listReplies(unpaid).length], [['No answer yet', 'Answer from triage-general in eu'], 1]);

  const flood = await Array.fromAsync({ length: MAX_QUESTIONS_PER_HOUR + 10 }, (_, i) => mention(`flood ${i}`));
  await waitFor('all acknowledgements', () => flood.every((ts) => slack.socket.acked.has(ts)), WAIT_MS);
  const countTaken = () => flood.filter((ts) => slack.reactions(ts).length > 0).length;
  await waitFor(
    'the reactions and the hint',
    () => countTaken() >= MAX_QUESTIONS_PER_HOUR - 2 && slack.ephemerals.length > 0,
  );
  assert.equal(countTaken(), MAX_QUESTIONS_PER_HOUR - 2);
  assert.deepEqual(
    slack.ephemerals.map(({ text }) => /limit of 100 questions/.test(text)),
    [true],
  );
});

test('e2e / slack / the Web API and the socket go through the proxy, with its password and a private authority', async (t) => {
  const network = await startCompanyNetwork();
  t.after(() => network.stop());
  const proxy = await network.startProxy({ hasPassword: true });
  const { mention, awaitReplies } = await startSlackMesh(t, {
    env: { ...NO_NETWORK_VARIABLES, HTTPS_PROXY: proxy, NODE_EXTRA_CA_CERTS: network.caFile },
    reach: async (slack) => {
      slack.socketOrigin = (await network.publish('wss-slack', slack.baseUrl)).replace('https', 'wss');
      return `${await network.publish('slack', slack.baseUrl)}/api`;
    },
  });
  await awaitReplies(await mention('through the proxy?'));
  assert.deepEqual(new Set(network.asked), new Set(['slack.company.test:443', 'wss-slack.company.test:443']));
});
