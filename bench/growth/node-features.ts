import assert from 'node:assert/strict';
import { join } from 'node:path';
import { notification } from '../../test/support/alerts.ts';
import { waitFor } from '../../test/support/wait-for.ts';
import { loadFirstPage } from '../dashboard/first-page.ts';
import type { Feature } from './feature.ts';
import { DIAGNOSIS } from './model.ts';
import { REPOSITORY, type Site, WAIT_MS } from './site.ts';

const PODS = '1 000 Pods';
const EVENTS = '3 000 stored events';
const EVENTS_PER_SCALE = 300;

/** Building an issue, incidents, and webhooks. */
export const WORK_FEATURES: readonly Feature[] = [
  { name: 'build an issue', via: 'issue', input: '10 000 files in the repository', prepare: prepareIssue },
  {
    name: 'diagnose',
    via: '`diagnose --explain`',
    input: PODS,
    isLocal: true,
    prepare: (site) => () => expect(site.run(['diagnose', '--explain'], { codes: [1] }), DIAGNOSIS),
  },
  { name: 'investigate', via: 'Alertmanager, Slack', input: `${PODS}, 400 alerts`, prepare: prepareAlerts },
  {
    name: 'ask',
    via: '`ask`',
    input: PODS,
    prepare: (site) => () => expect(site.operate('ask', 'Why is the shop down?'), DIAGNOSIS),
  },
  { name: 'ask', via: 'Slack', input: PODS, prepare: prepareMention },
  { name: 'store webhooks', via: 'webhook', input: '3 000 webhooks', prepare: (site) => () => sendChecks(site) },
  { name: 'store a large webhook', via: 'webhook', input: '24 MB', prepare: prepareLargePush },
];

/** What operators read. These follow the features that fill the store. */
export const VIEW_FEATURES: readonly Feature[] = [
  ...['status', 'doctor', 'events', 'tasks', 'repositories', 'usage', 'outcomes', 'audit'].map((command) =>
    view(`\`${command}\``, true, (site) => site.operate(command)),
  ),
  view('`explain`', true, (site) => site.operate('explain', `${REPOSITORY}#1`)),
  view('dashboard', true, ({ client }) => loadFirstPage(client)),
  { ...view('`events WORD`', false, (site) => site.operate('events', '--search', 'nowhere')), name: 'search' },
  { ...view('`backup`', false, (site) => site.operate('backup', join(site.dir, 'backup'))), name: 'back up' },
];

function view(via: string, isConstant: boolean, read: (site: Site) => Promise<unknown>): Feature {
  return { name: 'view', via, input: EVENTS, isConstant, prepare: (site) => () => read(site) };
}

async function expect(printing: Promise<string>, text: string): Promise<void> {
  const printed = await printing;
  assert.ok(printed.includes(text), printed);
}

function prepareIssue({ author, settle }: Site) {
  return async () => {
    const number = await author.openIssue({ title: 'A rebate for totals', body: 'Totals get a rebate of a tenth.' });
    const awaitComment = (text: string) => {
      const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
      const isPosted = async () => JSON.stringify(await author.all(route, { issue_number: number })).includes(text);
      return waitFor(`the comment "${text}"`, isPosted, WAIT_MS);
    };
    await awaitComment('/mindmesh ok');
    await author.comment(number, '/mindmesh ok');
    await awaitComment('Opened the draft pull request');
    await settle();
  };
}

function prepareAlerts(site: Site) {
  const group = { alertname: 'KubePodCrashLooping', namespace: 'shop', severity: 'critical' };
  const alerts = Array.from({ length: 40 * site.scale }, (_, at) => ({
    labels: { ...group, pod: `app${at}-6d5f7-0` },
    startsAt: new Date().toISOString(),
  }));
  const payload = notification(alerts, { commonLabels: group, groupLabels: group });
  return () => awaitDiagnosis(site, () => site.sendAlerts(payload));
}

function prepareMention(site: Site) {
  return () => awaitDiagnosis(site, () => site.slack.say(`<@${site.slack.botUserId}> why is the shop down?`));
}

async function awaitDiagnosis({ slack, settle }: Site, cause: () => Promise<unknown>): Promise<void> {
  const count = () => slack.messages().filter(({ text }) => text.includes(DIAGNOSIS)).length;
  const before = count();
  await cause();
  await waitFor('the answer in Slack', () => count() > before, WAIT_MS);
  await settle();
}

async function sendChecks(site: Site): Promise<void> {
  for (let id = 0; id < EVENTS_PER_SCALE * site.scale; id++) {
    const run = { id, name: `job ${id}`, head_sha: 'a'.repeat(40), status: 'completed', conclusion: 'success' };
    await site.sendWebhook('check_run', { action: 'completed', check_run: { ...run, pull_requests: [] } });
  }
  await site.settle();
}

function prepareLargePush(site: Site) {
  const modified = Object.keys(site.files).slice(0, 200);
  const commit = { id: 'c'.repeat(40), message: 'Edit the packages', added: [], removed: [], modified };
  const commits = Array(Math.floor((2_400_000 * site.scale) / JSON.stringify(commit).length)).fill(commit);
  return async () => {
    await site.sendWebhook('push', { ref: 'refs/heads/import', after: commit.id, commits });
    await site.settle();
  };
}
