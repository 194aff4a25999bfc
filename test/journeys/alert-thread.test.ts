import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse, stringify } from 'yaml';
import type { EventLine, ExplainView } from '../../protocols/api/operator.ts';
import { answerWith } from '../e2e/review-command/rig.ts';
import { notification } from '../support/alerts.ts';
import { startEnterprise } from '../support/init-rig.ts';
import type { Mind } from '../support/model-servers/model-server.ts';
import { startSlackLab } from '../support/slack-lab.ts';
import { fillIn, readExamples } from './manual.ts';
import { startModel } from './services.ts';
import { Terminal } from './terminal.ts';

const SECRET = 'the-secret-of-alertmanager';
const CAUSE = { severity: 'high', title: 'The pool of connections is exhausted', detail: 'Requests wait for one.' };
const COMMAND = 'kubectl rollout undo deployment/api';
const DIAGNOSIS = { summary: 'The pool is too small. Users wait.', recommendations: [`Run \`${COMMAND}\`.`] };
const RUNBOOKS = [
  { name: 'acme/runbooks', files: { 'api.md': '# API\n\nCount the idle connections first.\n' } },
  { name: 'acme/unlisted', files: { 'api.md': '# API\n\nKnown only to the board.\n' } },
];

/** Triage looks at recent changes before it answers. */
const mind: Mind = (asked) => {
  if (!asked.text.includes('You are triage-general')) return answerWith([]);
  if (!asked.isToldResults) return { calls: [{ name: 'recent_changes', arguments: '{"service":"api"}' }] };
  return { value: { ...answerWith([CAUSE]).value, ...DIAGNOSIS, labels: [] } };
};

/** The manual's examples, without Discord and GitHub's webhooks. */
function buildConfig(slackUrl: string, githubUrl: string): string {
  const read = (page: string, heading: string) =>
    parse(fillIn(readExamples(page, heading).yaml[0], { '/etc/mindmesh/': '' }));
  const { github, alerts } = parse(fillIn(readExamples('docs/alerts.md', '## Runbooks').yaml[0], {}));
  const { slack, notices } = read('docs/notices.md', '# Slack and Discord');
  const { alertmanager } = read('docs/sources.md', '# Event sources').ingest;
  return stringify({
    node: { cluster: 'prod-eu' },
    ingest: { alertmanager },
    github: { ...github, baseUrl: `${githubUrl}/api/v3`, throttle: false },
    alerts,
    slack: { ...slack, baseUrl: slackUrl },
    notices: { channels: notices.channels.filter((channel: object) => 'slack' in channel) },
  });
}

test('journey / an alert becomes one Slack thread with its investigation', async (t) => {
  const terminal = await Terminal.open(t);
  const slack = await startSlackLab();
  t.after(() => slack.stop());
  const prompts = await startModel(t, terminal, mind);
  const { github } = await startEnterprise(t, { repositories: RUNBOOKS });
  const [listed, unlisted] = RUNBOOKS.map(({ name }) => `${github.url}/${name}/blob/main/api.md`);
  terminal.env.GITHUB_TOKEN = github.issueToken({ scopes: 'repo' });
  terminal.write('slack-token', slack.token);
  terminal.write('alertmanager-secret', SECRET);
  terminal.write('mindmesh.yaml', buildConfig(slack.baseUrl, github.url));
  const notify = async (status: 'firing' | 'resolved', runbook = listed, group = {}) => {
    const labels = { cluster: 'prod-eu', severity: 'critical' };
    const alert = { status, labels, summary: '7 % of requests fail <!channel>' };
    const response = await fetch(`http://127.0.0.1:${terminal.ports.aggregator}/webhook/alertmanager`, {
      method: 'POST',
      headers: { authorization: `Bearer ${SECRET}`, 'content-type': 'application/json' },
      body: JSON.stringify(
        notification([alert], { commonAnnotations: { summary: alert.summary, runbook_url: runbook }, ...group }),
      ),
    });
    return response.status;
  };

  // The node dies when Slack has the first message, but has not confirmed it.
  const node = await terminal.run();
  slack.onMessage = () => node.kill('SIGKILL');
  assert.equal(await notify('firing'), 202);
  await terminal.until('the first message', () => slack.messages()[0]);
  assert.equal(await node.ended, 'SIGKILL');
  await terminal.run();

  const answer = await terminal.until('the investigation', () =>
    slack.messages().find(({ title }) => title.startsWith('triage-general')),
  );
  assert.ok(answer.text.includes(CAUSE.title), answer.text);
  assert.equal(answer.code[0], COMMAND);
  assert.equal(slack.messages()[0]?.title, 'Firing: HighErrorRate');
  assert.ok(prompts.some((text) => text.includes('You are triage-general') && text.includes('7 % of requests fail')));
  assert.ok(prompts.some((text) => /<<<RUNBOOK .*Count the idle connections first/s.test(text)));
  assert.equal(await notify('firing'), 200, 'a reminder is a duplicate');

  assert.equal(await notify('resolved'), 202);
  await terminal.until(
    'the first message and a reply to say that it ended',
    () => slack.messages().filter(({ title }) => title === 'Resolved: HighErrorRate').length === 2,
  );
  const [root, ...replies] = slack.messages();
  assert.deepEqual([root?.channel, root?.title], [slack.channelId, 'Resolved: HighErrorRate']);
  assert.match(root?.text ?? '', /^Partial diagnosis: The pool is too small\.\n7 % of requests fail/);
  assert.ok(root?.links.some((link) => link === listed));
  assert.deepEqual(replies.map(({ threadTs, title }) => [threadTs, title.split(/[ :]/)[0]]).sort(), [
    [root?.ts, 'Resolved'],
    [root?.ts, 'triage-general'],
  ]);
  assert.deepEqual(
    slack.messages().flatMap(({ mentions }) => mentions),
    [],
  );
  assert.ok(!slack.calls.some((call) => call.startsWith('chat.delete')), 'no copy was posted and removed');

  const events = await terminal.json<EventLine[]>('mindmesh events');
  assert.deepEqual(
    events.map(({ kind }) => kind),
    ['status_changed', 'needs_attention'],
  );
  const { tasks } = await terminal.json<ExplainView>(`mindmesh explain ${events[1]?.eventId}`);
  const triage = tasks.find(({ general }) => general === 'triage-general');
  assert.partialDeepStrictEqual(triage?.result?.answer.findings, [{ title: CAUSE.title }]);
  assert.match(await terminal.type('mindmesh audit'), /recent_changes/);

  // A runbook in a repository that is not listed is only linked.
  const commonLabels = { alertname: 'SlowQueries', service: 'db' };
  const group = { groupKey: '{}:{alertname="SlowQueries"}', groupLabels: commonLabels, commonLabels };
  assert.equal(await notify('firing', unlisted, group), 202);
  await terminal.until('its link', () => slack.messages().find(({ links }) => links.some((link) => link === unlisted)));
  await terminal.until('its investigation', () =>
    prompts.find((text) => text.includes('Add acme/unlisted to alerts.runbooks')),
  );
  assert.doesNotMatch(prompts.join(), /Known only to the board/);
});
