import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { testMesh } from '../e2e/mesh.ts';
import { readPrompts, startDetective } from '../support/alerting/detective.ts';
import { APP } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import type { ModelServer } from '../support/model-servers/model-server.ts';
import { type SlackLab, startSlackLab } from '../support/slack-lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { type Alertmanager, startAlertmanager } from './alertmanager-server.ts';

const WAIT_MS = 60_000;
const LABELS = {
  alertname: 'SlowCheckout',
  severity: 'critical',
  cluster: 'test',
  service: 'shop',
  repository: 'acme/shop',
};

describe('an alert of a real Alertmanager, from its beginning to its fix', () => {
  const stops: (() => Promise<void>)[] = [];
  let mesh: DevMesh;
  let lab: GitHubLab;
  let slack: SlackLab;
  let model: ModelServer;
  let alertmanager: Alertmanager;
  let onWrite: (path: string) => void = () => {};

  before(async () => {
    model = await startDetective();
    stops.push(() => model.close());
    slack = await startSlackLab({ postIntervalMs: 0 });
    stops.push(() => slack.stop());
    lab = await startGitHubLab({
      repositories: [{ name: 'acme/shop', files: { 'README.md': '# Shop\n' }, isPrivate: true }],
      observe: ({ login, method, path }) => login === APP.login && method === 'POST' && onWrite(path),
    });
    stops.push(() => lab.stop());
    await lab.as('alice').request('PATCH /repos/{owner}/{repo}', { private: true });
    const made = await testMesh({
      env: { APP_KEY: lab.privateKey, SLACK: slack.token, OPENAI_BASE_URL: model.url, OPENAI_API_KEY: 'key' },
      overrides: {
        github: { baseUrl: lab.url, throttle: false, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } } },
        effects: { issues: 'on', comments: 'on', pullRequests: 'on' },
        alerts: { issues: { repositories: ['acme/*'] } },
        slack: { baseUrl: slack.baseUrl, token: { env: 'SLACK' } },
        notices: { channels: [{ slack: '#ops', waiting: false }] },
        routes: [
          'pr-created',
          'pull-request-opened',
          'pr-merged',
          'pull-request-closed',
          'deployed',
          'commit-graph',
        ].map((name) => ({ name, enabled: false })),
      },
    });
    mesh = made.mesh;
    stops.push(made.end);
    mesh.startAll();
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url('aggregator')}/webhook/github`, secret: mesh.secret });
    const url = `${mesh.url('aggregator')}/webhook/alertmanager`;
    const receiver = { url, http_config: { authorization: { credentials: mesh.secret } } };
    const times = { group_wait: '0s', group_interval: '1s', repeat_interval: '1s' };
    alertmanager = await startAlertmanager(join(made.dir, 'alertmanager'), {
      route: { receiver: 'mesh', group_by: ['cluster', 'namespace', 'alertname'], ...times },
      receivers: [{ name: 'mesh', webhook_configs: [receiver] }],
    });
    stops.push(() => alertmanager.stop());
  });
  after(async () => {
    for (const stop of stops.toReversed()) await stop();
  });

  const listRoots = () => slack.messages().filter(({ threadTs }) => threadTs === undefined);
  const listAnswers = () => slack.messages().filter(({ text }) => text.includes('Last deployment:'));
  const listIssues = async () =>
    (await lab.as('alice').all('GET /repos/{owner}/{repo}/issues', { state: 'all' })).filter(
      (each) => !each.pull_request,
    );
  const countInvestigations = () =>
    model.requests.filter(
      ({ body }) =>
        readPrompts(body).includes('Find out why this alert fires') &&
        !JSON.stringify(body.messages).includes('tool_call_id'),
    ).length;

  /** Resolves with the alert's events once there are that many, and all have ended. */
  function awaitEvents(count: number) {
    const ask = async () => {
      const lines = (await mesh.client('orchestrator').events()).filter(({ type }) => type.includes('alertmanager'));
      return lines.length === count && lines.every(({ state }) => state === 'done') ? lines : undefined;
    };
    return waitFor(`${count} events of the alert`, ask, WAIT_MS);
  }

  it('host / alert thread / has one answer and one issue, although the general is killed as it opens that', async () => {
    const alice = lab.as('alice');
    await alice.push({ branch: 'cache', files: { 'cache.js': 'export const cache = [];\n' } });
    const pull = await alice.openPull({ head: 'cache', title: 'Cache prices' });
    const sha = await alice.merge(pull);
    await lab.as('ci').deploy('main', 'production', { state: 'success' });
    await lab.deliveries.idle();
    const victim = mesh.child('general');
    onWrite = (path) => void (path.endsWith('/issues') && victim?.signal('SIGKILL'));
    await alertmanager.alert({ ...LABELS, pod: 'a' }, { annotations: { summary: 'Checkout takes 9 s' } });
    await waitFor('the kill', () => mesh.child('general') === undefined, WAIT_MS);
    mesh.start('general');

    const answer = await waitFor('the answer', () => listAnswers()[0], WAIT_MS);
    const [root, ...otherRoots] = listRoots();
    assert.deepEqual([answer.threadTs, otherRoots], [root?.ts, []]);
    assert.match(answer.text, new RegExp(`acme/shop at ${sha.slice(0, 10)} to “production”`));
    assert.doesNotMatch(answer.text, /Cache prices/);
    assert.match(answer.text, /Look at shop\./);
    assert.match(answer.text, /no tools/);
    const [issue, ...otherIssues] = await listIssues();
    assert.deepEqual([issue?.title, otherIssues], ['Alert SlowCheckout: shop', []]);
    assert.ok(answer.links.includes(String(issue?.html_url)), answer.text);
    assert.equal(countInvestigations(), 1);
  });

  it('host / alert thread / reminders add nothing; a further alert is investigated there, for the same issue', async () => {
    const countDuplicates = async () =>
      Number(Object(await (await fetch(`${mesh.url('aggregator')}/stats`)).json()).deliveries.duplicate);
    const known = await countDuplicates();
    await waitFor('a reminder', async () => (await countDuplicates()) > known, WAIT_MS);
    await awaitEvents(1);
    await alertmanager.alert({ ...LABELS, pod: 'b' });
    await waitFor('the second answer', () => listAnswers().length === 2, WAIT_MS);
    assert.deepEqual([listRoots().length, (await listIssues()).length, countInvestigations()], [1, 1, 2]);
  });

  it('host / alert thread / says when the alert ends, and when it flaps, which asks no model', async () => {
    const isResolved = () => /resolved/i.test(listRoots()[0]?.title ?? '');
    await alertmanager.alert({ ...LABELS, pod: 'b' }, { endsAt: new Date().toISOString() });
    await awaitEvents(3);
    assert.ok(!isResolved());
    await alertmanager.alert({ ...LABELS, pod: 'a' }, { endsAt: new Date().toISOString() });
    await waitFor('the first message to say that it ended', isResolved, WAIT_MS);
    const requests = model.requests.length;
    await alertmanager.alert({ ...LABELS, pod: 'a' });
    await waitFor('the first message to say that it fires', () => !isResolved(), WAIT_MS);
    await awaitEvents(5);
    await alertmanager.alert({ ...LABELS, pod: 'a' }, { endsAt: new Date().toISOString() });
    await waitFor('the first message to say that it ended again', isResolved, WAIT_MS);
    assert.deepEqual([listRoots().length, listAnswers().length, model.requests.length], [1, 2, requests]);
    assert.ok(!slack.messages().some(({ text }) => text.includes('Skipped:')));
  });

  it('host / alert thread / the developer takes the issue once it has the label and the approval', async () => {
    const alice = lab.as('alice');
    const number = Number((await listIssues())[0]?.number);
    const comments = await alice.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', {
      issue_number: number,
    });
    const commands = comments.flatMap(({ body }) => /\/mindmesh ok [0-9a-f]{64}/.exec(String(body)) ?? []);
    assert.equal(commands.length, 1);
    const isPlanned = () =>
      model.requests.some(({ body }) => /Alert SlowCheckout[\s\S]*Plan the change/.test(readPrompts(body)));
    await alice.label(number, 'ready-for-dev');
    const client = mesh.client('orchestrator');
    const labeled = await waitFor('the label', async () =>
      (await client.events()).find(({ kind }) => kind === 'issue_labeled'),
    );
    const story = await waitFor('its end', async () => {
      const view = await client.explain(labeled.eventId);
      return view.settled && view;
    });
    assert.deepEqual(story.tasks, []);
    await alice.comment(number, commands[0] ?? '');
    await waitFor('the developer to plan it', isPlanned, WAIT_MS);
  });
});
