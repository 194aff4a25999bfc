import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { suite, test } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import type { EventId } from '../../protocols/ids.ts';
import { NEWEST_RELEASE } from '../../scripts/rigs/surface/releases.ts';
import { IssueStory } from '../e2e/issue-story.ts';
import { isInChannel, type Post, type Version } from '../support/alerting/transcript.ts';
import { APP } from '../support/github-lab/accounts.ts';
import { waitFor } from '../support/wait-for.ts';
import { sameLogs } from '../torture/at-rest.ts';
import { alertOf } from './on-call.ts';
import { COMMIT } from './two-builds.ts';
import {
  BUSY_REPOSITORY,
  BUSY_TITLE,
  FEATURES,
  FINDING,
  GENERAL,
  startUpgradeScene,
  type UpgradeScene,
} from './upgrade-scene.ts';

const WAIT_MS = 120_000;

/** Together, these orders give every mix of the two builds. */
const ORDERS = [
  ['general', 'aggregator', 'orchestrator'],
  ['orchestrator', 'aggregator', 'general'],
] as const;

/** The release applies this set. Only a node that has read it may review a pull request. */
const ROUTES_FILE = 'reviews:\n  paths: ["!private/**"]\n';

const buildAlert = (namespace: string) => ({ ...alertOf('DatabaseDown', namespace), cluster: 'test' });

// Concurrently, because an incident spends most of a minute waiting for further alerts.
suite(`host / upgrade of a mesh of ${NEWEST_RELEASE}`, { concurrency: true }, () => {
  for (const order of ORDERS) {
    test(`in the order ${order.join(', ')}, nothing is lost or doubled`, { timeout: 900_000 }, async () => {
      await using stack = new AsyncDisposableStack();
      const scene = await startUpgradeScene(stack);
      await upgradeInOrder(scene, order).catch((cause: unknown) => {
        throw new Error(`the upgrade failed, with these posts in Slack:\n${scene.transcript.format()}`, { cause });
      });
    });
  }
});

async function upgradeInOrder(scene: UpgradeScene, [first, ...others]: (typeof ORDERS)[number]): Promise<void> {
  const { acme, globex, lab, gate, alertmanager, transcript } = scene;
  const { mesh } = acme;
  const stories = FEATURES.map((name) => new IssueStory({ name, builder: 'developer' }, { lab, mesh }));
  const alerts = [buildAlert('team-0'), buildAlert('team-1')] as const;
  const startsAt = new Date();
  const issues: number[] = [];
  const questions: { readonly from: DevMesh; readonly eventId: EventId }[] = [];

  // The release asks for two approvals, opens an incident, and works with its partner.
  await applySet(scene);
  await alertmanager.alert(alerts[0], { startsAt });
  for (const state of ['opened', 'answered'] as const) {
    for (const story of stories) await story.act(state);
    for (const story of stories) await story.follows(state);
  }
  const incident = await waitFor('the incident', () => listInChannel()[0], WAIT_MS);
  await waitFor('its diagnosis', () => listReplies(/^triage-general/).length > 0, WAIT_MS);
  await askBothWays();
  await awaitAnswers();

  await upgradeUnderLoad(first);
  await alertmanager.alert(alerts[1], { startsAt });
  await approve(0);
  await waitFor('the second alert in the incident', () => /1 other alert: 1 firing/.test(readIncident().text), WAIT_MS);

  for (const name of others) await upgradeUnderLoad(name);
  await waitFor('the diagnosis of the second alert', () => listReplies(/^triage-general/).length > 1, WAIT_MS);
  assert.match(readIncident().title, /^Firing/);
  for (const labels of alerts) await alertmanager.alert(labels, { startsAt, endsAt: new Date() });
  await approve(1);
  const hasEnded = () => listReplies(/^Resolved/).length > 0 && readIncident().title.startsWith('Resolved');
  await waitFor('the end of the incident', hasEnded, WAIT_MS);

  await assertOnce();
  await assertWhole(scene);

  async function assertOnce(): Promise<void> {
    await lab.deliveries.idle();
    await waitFor('all events to end', async () => (await mesh.status('orchestrator')).events.open === 0, WAIT_MS);
    for (const number of issues) assert.equal((await listAnswers(number)).length, 1, `#${number}`);
    for (const story of stories) {
      const { pulls, branches, onIssue } = await story.seen();
      const count = (text: string) => onIssue.filter((body) => body.includes(text)).length;
      const counts = [pulls.length, branches.length, count('/mindmesh ok '), count('Opened the draft pull request')];
      assert.deepEqual(counts, [1, 1, 1, 1], onIssue.join('\n---\n'));
    }
    const inChannel = listInChannel();
    assert.deepEqual(
      inChannel.map(({ thread }) => thread),
      [undefined, incident.id],
    );
    assert.equal(inChannel[0]?.title, 'Firing: DatabaseDown');
    // The second alert is announced a minute after the first, or when it ends, whichever comes first.
    assert.match(inChannel[1]?.title ?? '', /^(Also firing|Resolved): DatabaseDown$/);
    assert.equal(listReplies(/^triage-general/).length, alerts.length);
    const approvals = transcript.posts.filter(({ title }) => title.startsWith('Approval required'));
    assert.equal(approvals.length, stories.length);
    const lent = await globex.mesh.client('orchestrator').events({ limit: 1_000 });
    assert.equal(lent.filter(({ kind }) => kind === 'issue_opened').length, issues.length, 'tasks of the partner');
  }

  /** Stops a node while the generals of both orgs are in a task, and opens issues while it stops, is down and starts. */
  async function upgradeUnderLoad(name: string): Promise<void> {
    const opened = Promise.withResolvers<void>();
    gate.opened = opened.promise;
    try {
      await openIssue();
      await waitFor('both generals to ask the model', () => gate.held === 2, WAIT_MS);
      // A general finishes its tasks before it exits. Those of the other nodes run during the whole stop.
      await Promise.all([acme.stop(name), openIssue().then(() => name === 'general' && opened.resolve())]);
      await openIssue();
    } finally {
      opened.resolve();
    }
    acme.start(name, 'new');
    await openIssue();
    await mesh.waitUntilReady();
    // GitHub redelivers a failed webhook only on request.
    lab.deliveries.again();
    await askBothWays();
    await awaitAnswers();
  }

  async function openIssue(): Promise<void> {
    const title = `${BUSY_TITLE} (${issues.length + 1})`;
    issues.push(await lab.as('alice', BUSY_REPOSITORY).openIssue({ title, body: 'Since today.' }));
    await lab.deliveries.idle();
  }

  async function askBothWays(): Promise<void> {
    for (const [partner, from] of Object.entries({ globex: mesh, acme: globex.mesh })) {
      const request = { question: `Is order ${questions.length} late?`, general: GENERAL, partner };
      const ask = () => from.client('orchestrator').ask(request);
      questions.push({ from, eventId: (await waitFor(`the general of ${partner}`, ask, WAIT_MS)).eventId });
    }
  }

  /** Waits until both orgs have answered every issue, and each has answered the questions of the other. */
  async function awaitAnswers(): Promise<void> {
    for (const number of issues) {
      await waitFor(`the answer to #${number}`, async () => (await listAnswers(number)).length > 0, WAIT_MS);
    }
    const events = await mesh.client('orchestrator').events({ limit: 1_000 });
    const opened = events.filter(({ kind, subject }) => kind === 'issue_opened' && subject.startsWith(BUSY_REPOSITORY));
    assert.equal(opened.length, issues.length);
    for (const { from, eventId } of [...opened.map((event) => ({ ...event, from: mesh })), ...questions]) {
      const isAnswered = async () =>
        (await from.client('orchestrator').explain(eventId)).tasks.some(({ result }) => result?.lentBy !== undefined);
      await waitFor(`the partner to answer ${eventId}`, isAnswered, WAIT_MS);
    }
  }

  /** Approves with the code that the release posted, and waits until the change is built and reviewed. */
  async function approve(index: number): Promise<void> {
    const story = stories[index] ?? assert.fail();
    // The stories opened the first issues of their repository.
    const number = index + 1;
    const comments = await listOwnComments('acme/shop', number);
    const [command] = /\/mindmesh ok \w+/.exec(comments.join()) ?? assert.fail('no code');
    await lab.as('alice').comment(number, command);
    await story.follows('approved');
    await story.follows('built');
  }

  async function listOwnComments(repository: string, number: number): Promise<string[]> {
    const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
    const comments = await lab.as('alice', repository).all(route, { issue_number: number });
    return comments.filter(({ user }) => Object(user).login === APP.login).map(({ body }) => String(body));
  }

  async function listAnswers(number: number): Promise<string[]> {
    return (await listOwnComments(BUSY_REPOSITORY, number)).filter((body) => body.includes(FINDING.title));
  }

  function listInChannel(): Post[] {
    return transcript.posts.filter((post) => isInChannel(post) && post.title.includes('DatabaseDown'));
  }

  function listReplies(title: RegExp): Post[] {
    return transcript.posts.filter((post) => post.thread === incident.id && title.test(post.title));
  }

  function readIncident(): Version {
    return incident.versions.at(-1) ?? incident;
  }
}

async function applySet({ acme: { mesh, dir, run } }: UpgradeScene): Promise<void> {
  await mkdir(join(dir, 'generals'));
  await writeFile(join(dir, 'generals/routes.yaml'), ROUTES_FILE);
  const { code, stderr } = await run('apply', 'generals', '--socket', mesh.sockets.orchestrator ?? '');
  assert.equal(code, 0, stderr);
}

/** Checks that all nodes run this build with the applied set, have the same records, and report no problem. */
async function assertWhole({ acme: { mesh, run }, alertmanager }: UpgradeScene): Promise<void> {
  await alertmanager.stop();
  const logs = await sameLogs(mesh);
  assert.equal(new Set(Object.values(logs)).size, 1, JSON.stringify(logs));
  for (const { name } of mesh.nodes) {
    const { commit, definitions, log, concerns } = await mesh.status(name);
    assert.deepEqual([commit, definitions?.version, log.unreadable, concerns], [COMMIT, 1, 0, []], name);
  }
  await mesh.stop();
  for (const { dir } of mesh.nodes) {
    const { code, stdout, stderr } = await run('check', '--data-dir', nodeFilePaths(dir).data);
    assert.equal(code, 0, stdout + stderr);
  }
}
