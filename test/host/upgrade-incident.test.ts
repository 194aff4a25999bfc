import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { DevNode } from '../../daemon/commands/dev/plan.ts';
import type { EventId } from '../../protocols/ids.ts';
import { ROLES } from '../../protocols/names.ts';
import { NEWEST_RELEASE } from '../../scripts/rigs/surface/releases.ts';
import { ONE_OF_EACH } from '../e2e/mesh.ts';
import { type Labels, type ModelRequest, type Post, Transcript } from '../support/alerting/transcript.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { startModelServer } from '../support/model-servers/model-server.ts';
import { openAi } from '../support/model-servers/openai.ts';
import { startSlackLab } from '../support/slack-lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { sameLogs } from '../torture/at-rest.ts';
import { startAlertmanager } from './alertmanager-server.ts';
import { alertOf } from './on-call.ts';
import { PATIENT, prepareTwoBuilds } from './two-builds.ts';

/** A reply may wait a minute for further alerts. */
const WAIT_MS = 120_000;
/** Alertmanager repeats each firing alert throughout the upgrade. */
const ROUTE = { group_by: ['namespace'], group_wait: '1s', group_interval: '1s', repeat_interval: '2s' };
const QUESTION = 'Since when?';
/** Is never upgraded, and so gets every record of this build. */
const WITNESS: DevNode = {
  name: 'witness',
  role: 'general',
  cluster: 'test',
  region: 'test',
  generals: [],
  preferredPort: 0,
};

const buildAlert = (name: string, namespace: string): Labels => ({ ...alertOf(name, namespace), cluster: 'test' });

test(`host / upgrade / incidents of ${NEWEST_RELEASE} keep their threads and their pages`, PATIENT, async (t) => {
  await using stack = new AsyncDisposableStack();
  const { nodes, transcript, fire, end, until } = await startScene(stack);
  const { mesh } = nodes;
  const [aggregator, orchestrator] = [mesh.client('aggregator'), mesh.client('orchestrator')];
  const listReplies = ({ id }: Post, title = /./) =>
    transcript.posts.filter((post) => post.thread === id && title.test(post.title));
  const settle = () => until('all events to end', async () => (await mesh.status('aggregator')).events.open === 0);
  const announce = async (labels: Labels) => {
    const title = `Firing: ${labels.alertname}`;
    const id = await fire(labels);
    const post = await until(title, () => transcript.posts.find((each) => each.title === title));
    await until('its diagnosis', () => listReplies(post).some(({ text }) => /cause\d+x/.test(text)));
    await settle();
    return { id, post };
  };
  const awaitEnd = async (post: Post) => {
    await until('the end', () => post.versions.at(-1)?.title.startsWith('Resolved'));
    await until('the ending', () => listReplies(post, /^Resolved/).some(({ text }) => text.includes('Fired for')));
  };
  const askAbout = async (follows: EventId) => (await aggregator.ask({ question: QUESTION, follows })).eventId;
  const investigate = async (id: EventId) => {
    const { eventId } = await aggregator.investigate({ id });
    await until('the new diagnosis', async () => (await aggregator.explain(eventId)).tasks[0]?.result);
  };

  // The release handles one incident from its start to its end, and opens another.
  const disk = buildAlert('DiskFull', 'storage');
  const [first, second, third] = ['team-0', 'team-1', 'team-2'].map((each) => buildAlert('DatabaseDown', each));
  assert.ok(first && second && third);
  const ended = await announce(disk);
  const questions = [await askAbout(ended.id), (await aggregator.issue({ id: ended.id })).eventId];
  await settle();
  await end(disk);
  await awaitEnd(ended.post);
  const { ending } = await orchestrator.explain(ended.id);
  assert.match(ending?.diagnosis ?? '', /cause\d+x/);
  const endedReplies = listReplies(ended.post).length;
  const open = await announce(first);
  const followUps = [await askAbout(open.id)];

  await nodes.replace('aggregator', 'new');
  const secondId = await fire(second);
  followUps.push(await askAbout(open.id));
  await investigate(open.id);
  await nodes.replace('orchestrator', 'new');
  await end(first);
  await fire(third);
  await nodes.replace('general', 'new');
  await settle();
  await investigate(secondId);
  const [firing, ...others] = await orchestrator.incidents({});
  for (const labels of [second, third]) await end(labels);
  await settle();
  await awaitEnd(open.post);

  await t.test('the open incident has one thread, in which no message is posted twice', async () => {
    assert.deepEqual([firing?.id, firing?.firing, firing?.total, others], [open.id, 2, 3, []]);
    assert.deepEqual(
      transcript.posts.filter(({ thread }) => thread === undefined),
      [ended.post, open.post],
    );
    const count = (title: RegExp, word: string) =>
      listReplies(open.post, title).filter(({ text }) => text.includes(word)).length;
    const isPosted = ({ text }: ModelRequest) => !text.includes(QUESTION) && !text.includes(disk.service);
    for (const { diagnosis = '' } of transcript.investigations.filter(isPosted))
      assert.equal(count(/^triage-general/, diagnosis), 1, diagnosis);
    // An alert that ends within a minute is not announced.
    for (const { service } of [second, third]) assert.ok(count(/^Also firing/, service) <= 1, service);
    assert.equal(count(/^Resolved/, 'Fired for'), 1);
    const texts = transcript.posts.map(({ title, text }) => title + text);
    assert.equal(new Set(texts).size, texts.length);
  });

  await t.test('its page has the alerts and the follow-ups of both versions', async () => {
    const page = await orchestrator.incident({ id: secondId });
    assert.deepEqual([page.id, page.state, page.total, page.questions], [open.id, 'resolved', 3, followUps]);
  });

  await t.test('the ended incident keeps its ending, its follow-up and its command, and gets no message', async () => {
    for (const client of [aggregator, orchestrator]) {
      const page = await client.incident({ id: ended.id });
      assert.deepEqual([page.ending, (await client.explain(ended.id)).ending], [ending, ending]);
      assert.deepEqual(page.questions, questions);
      assert.ok(questions.every((id) => page.timeline.some(({ eventId }) => eventId === id)));
    }
    assert.equal(listReplies(ended.post).length, endedReplies);
  });

  await t.test('the release reads all new records', async () => {
    // Only an ending in the new form is recalled, so one has been recorded.
    await investigate(await fire(first));
    assert.match(transcript.investigations.at(-1)?.text ?? '', /How the same alerts ended before/);
    await settle();
    assert.equal(new Set(Object.values(await sameLogs(mesh))).size, 1);
    for (const { name } of mesh.nodes) assert.equal((await mesh.status(name)).log.unreadable, 0, name);
  });
});

/** Starts nodes of the release, with Alertmanager, Slack, GitHub and a scripted model. */
async function startScene(stack: AsyncDisposableStack) {
  const transcript = new Transcript(Date.now);
  const model = await startModelServer(openAi, ({ text }) => transcript.answer(text));
  stack.defer(() => model.close());
  const lab = stack.adopt(
    await startGitHubLab({ repositories: [{ name: 'acme/ops', files: { 'README.md': '# Ops\n' } }] }),
    (server) => server.stop(),
  );
  const slack = stack.adopt(await startSlackLab({ postIntervalMs: 0 }), (server) => server.stop());
  slack.onMessage = slack.onEdit = ({ ts, threadTs, ...rest }) => transcript.see({ ...rest, id: ts, thread: threadTs });
  const chat = {
    slack: { baseUrl: slack.baseUrl, token: { env: 'SLACK' } },
    notices: { channels: [{ slack: '#ops' }] },
  };
  const nodes = await prepareTwoBuilds(NEWEST_RELEASE, {
    nodes: [...ONE_OF_EACH.map((node) => ({ ...node, overrides: chat })), WITNESS],
    env: { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url, APP_KEY: lab.privateKey, SLACK: slack.token },
    overrides: {
      model: { name: 'gpt-5.6-luna' },
      github: { baseUrl: lab.url, throttle: false, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } } },
      effects: { issues: 'on' },
      alerts: { issues: { fallback: 'acme/ops' } },
    },
  });
  stack.defer(nodes.end);
  await nodes.startAll(...ROLES, WITNESS.name);
  const { mesh, dir } = nodes;
  const hook = {
    url: `${mesh.url('aggregator')}/webhook/alertmanager`,
    http_config: { authorization: { credentials: mesh.secret } },
  };
  const alertmanager = await startAlertmanager(join(dir, 'alertmanager'), {
    global: { resolve_timeout: '1h' },
    route: { receiver: 'mesh', ...ROUTE },
    receivers: [{ name: 'mesh', webhook_configs: [hook] }],
  });
  stack.defer(alertmanager.stop);

  const until = <T>(what: string, probe: () => T | Promise<T>) =>
    waitFor(what, probe, WAIT_MS).catch((cause: unknown) => {
      throw new Error(`waited in vain for ${what}\n${transcript.format()}`, { cause });
    });
  const listIds = async () =>
    (await mesh.client('aggregator').events({ limit: 1_000 }))
      .filter(({ eventId }) => eventId.startsWith('alertmanager:'))
      .map(({ eventId }) => eventId);
  /** Returns the id of the notification. */
  const send = async (labels: Labels, times: object) => {
    const known = await listIds();
    await alertmanager.alert(labels, times);
    return until('the notification', async () => (await listIds()).find((id) => !known.includes(id)));
  };
  const starts = new Map<Labels, Date>();
  return {
    nodes,
    transcript,
    until,
    fire: (labels: Labels) => send(labels, { startsAt: starts.set(labels, new Date()).get(labels) }),
    end: (labels: Labels) => send(labels, { startsAt: starts.get(labels), endsAt: new Date() }),
  };
}
