import assert from 'node:assert/strict';
import { join } from 'node:path';
import { notification } from '../../test/support/alerts.ts';
import { waitFor } from '../../test/support/wait-for.ts';
import { loadFirstPage } from '../dashboard/first-page.ts';
import { editFiles } from './corpus.ts';
import type { Feature } from './feature.ts';
import { DIAGNOSIS, TRY } from './model.ts';
import { BESIDE_KEYS, IN_REPOSITORY } from './review-features.ts';
import { REPOSITORY, type Site, WAIT_MS } from './site.ts';

const PODS = '1 000 Pods, 200 logs, 2 000 other objects';
const INCIDENTS = '200 incidents';
const SUBJECTS = '1 000 issues';
const EVENTS = '3 000 stored events';
const EVENTS_PER_SCALE = 300;
const CRASHES = 'KubePodCrashLooping';

/** Building an issue, incidents, and webhooks. */
export const WORK_FEATURES: readonly Feature[] = [
  { name: 'build an issue', via: 'issue', input: IN_REPOSITORY, prepare: (site) => () => buildIssue(site) },
  { name: 'revert', via: 'failed deployment', input: IN_REPOSITORY, prepare: prepareRevert },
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
  { name: 'open incidents', via: 'Alertmanager, Slack', input: INCIDENTS, prepare: (site) => () => sendGroups(site) },
  { name: 'store issues', via: 'webhook', input: SUBJECTS, prepare: (site) => () => sendIssues(site) },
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
  { name: 'search subjects', via: 'dashboard', input: SUBJECTS, prepare: (site) => () => searchSubjects(site) },
  {
    name: 'list incidents',
    via: '`incidents`',
    input: INCIDENTS,
    prepare: (site) => () => expect(site.operate('incidents'), CRASHES),
  },
  { name: 'show an incident', via: '`explain`', input: '400 alerts', prepare: prepareIncident },
  { ...view('`backup`', false, (site) => site.operate('backup', join(site.dir, 'backup'))), name: 'back up' },
];

/** These follow the review that adds the key files and exclusions. */
export const GUARDED_FEATURES: readonly Feature[] = [
  {
    name: 'build an issue with a command, keys and exclusions',
    via: 'issue',
    input: BESIDE_KEYS.input,
    prepare: (site) => async () => {
      site.makeRoomForTests();
      const before = site.model.requests.length;
      await buildIssue(site, TRY);
      const results = JSON.stringify(site.model.requests.slice(before)).match(/"function_call_output".{0,400}/g);
      assert.match(String(results), /exited with code 0/);
    },
  },
  { name: 'check a task', via: 'dashboard', input: BESIDE_KEYS.input, prepare: prepareTaskCheck },
];

function view(via: string, isConstant: boolean, read: (site: Site) => Promise<unknown>): Feature {
  return { name: 'view', via, input: EVENTS, isConstant, prepare: (site) => () => read(site) };
}

async function expect(printing: Promise<string>, text: string): Promise<void> {
  const printed = await printing;
  assert.ok(printed.includes(text), printed);
}

async function buildIssue(site: Site, remark = ''): Promise<void> {
  const body = `Totals get a rebate of a tenth. ${remark}`;
  const number = await site.author.openIssue({ title: 'A rebate for totals', body });
  await awaitComment(site, number, '/mindmesh ok');
  await site.author.comment(number, '/mindmesh ok');
  await awaitComment(site, number, 'Opened the draft pull request');
  await site.settle();
}

function awaitComment({ author }: Site, number: number, text: string): Promise<boolean> {
  const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
  const isPosted = async () => JSON.stringify(await author.all(route, { issue_number: number })).includes(text);
  return waitFor(`the comment "${text}"`, isPosted, WAIT_MS);
}

/** A later commit has changed the same files, so git has to merge them. */
async function prepareRevert(site: Site) {
  const { author, lab, files, settle } = site;
  await lab.as('ci').deploy('main', 'production', { state: 'success' });
  const long = Object.fromEntries(Object.entries(files).filter(([, text]) => text.split('\n').length > 20));
  const broken = editFiles(long, 20, 'fail();');
  await author.push({ branch: 'broken', files: broken });
  const number = await author.openPull({ head: 'broken' });
  const merged = await author.merge(number);
  const later = Object.entries(broken).map(([path, text]) => [path, `// Later.\n${text}`]);
  await author.push({ branch: 'main', files: Object.fromEntries(later) });
  await settle();
  return async () => {
    await lab.as('ci').deploy(merged, 'production', { state: 'failure' });
    await awaitComment(site, number, `reverts #${number}`);
    await settle();
  };
}

function prepareAlerts(site: Site) {
  const group = { alertname: CRASHES, namespace: 'shop', severity: 'critical' };
  const alerts = Array.from({ length: 40 * site.scale }, (_, at) => ({
    labels: { ...group, pod: `app${at}-6d5f7-0` },
    startsAt: new Date().toISOString(),
  }));
  const payload = notification(alerts, { commonLabels: group, groupLabels: group });
  return () => awaitDiagnosis(site, () => site.sendAlerts(payload));
}

async function sendGroups(site: Site): Promise<void> {
  for (let at = 0; at < 20 * site.scale; at++) {
    const labels = { alertname: 'HighErrorRate', namespace: `team${at}`, service: `api${at}`, severity: 'warning' };
    const group = { commonLabels: labels, groupLabels: labels, groupKey: labels.namespace };
    await site.sendAlerts(notification([{ labels, startsAt: new Date().toISOString() }], group));
  }
  await site.settle();
}

async function prepareIncident(site: Site) {
  const incidents = await site.client.incidents({ limit: 1_000 });
  const { id } = incidents.find(({ title }) => title.includes(CRASHES)) ?? assert.fail('No Pod has an incident.');
  return () => expect(site.operate('explain', id), DIAGNOSIS);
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

async function sendIssues(site: Site): Promise<void> {
  const texts = Object.entries(site.files).slice(0, 100 * site.scale);
  for (const [at, [title, body]] of texts.entries()) {
    const issue = { number: 10_000 + at, title, body, state: 'open', user: { login: site.author.login } };
    await site.sendWebhook('issues', { action: 'pinned', issue });
  }
  await site.settle();
}

/** Only the oldest issue matches, so the search reads all of them. */
async function searchSubjects({ client, files }: Site): Promise<void> {
  const found = await client.subjects({ search: `issue "${Object.keys(files)[0]}"`, limit: 50 });
  assert.equal(found.length, 1);
}

async function prepareTaskCheck({ client }: Site) {
  const { org } = await client.status();
  return async () =>
    assert.match(JSON.stringify(await client.checkSchedule({ org, repository: REPOSITORY })), /src\/gen\d|exclude/);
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
