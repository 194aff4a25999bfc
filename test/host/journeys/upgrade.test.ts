import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StatusView } from '../../../protocols/api/operator.ts';
import type { SubjectView } from '../../../protocols/api/results.ts';
import type { UsageView } from '../../../protocols/api/usage.ts';
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { daemonOfRelease } from '../../../scripts/rigs/surface/daemon-of-release.ts';
import { NEWEST_RELEASE } from '../../../scripts/rigs/surface/releases.ts';
import type { Running } from '../../journeys/terminal.ts';
import { FINDING } from './scripted-model.ts';
import { API, REPOSITORY, Shop } from './shop.ts';

/** Tells the new build from the old one in `mindmesh status`. */
const COMMIT = '1a2b3c4';
const [OLD_BUILD, NEW_BUILD] = [await daemonOfRelease(NEWEST_RELEASE), await releasedDaemon(COMMIT)];

const shop = await Shop.open('admin');
const { terminal, model } = shop;

const explain = (pull: number) => terminal.json<SubjectView>(`mindmesh explain '${REPOSITORY}#${pull}'`);
const readStatus = () => terminal.json<StatusView>('mindmesh status');
/** The pull requests, in the order in which they are opened. */
const [BEFORE, DURING, BETWEEN, AFTER] = [1, 2, 3, 4];
let node: Running;
let old: { readonly result: SubjectView; readonly status: StatusView };

test('journey / upgrade / the newest release is set up', async () => {
  terminal.install(OLD_BUILD);
  // Gitea sends each webhook once, so the manual says to poll as well.
  await shop.init(`--webhook-url ${shop.webhookUrl} --poll --poll-interval 1s`);
  node = await terminal.run();
  await shop.awaitPolling();
});

test('journey / upgrade / it reviews a pull request', async () => {
  await shop.openPull('Before the upgrade');
  await shop.awaitComment(BEFORE, FINDING.title);
  // The check is written once more after the summary, to link to it.
  const readStatuses = () => shop.alice.request(`GET ${API}/commits/before-the-upgrade/statuses`);
  await terminal.until('the link of the check', async () => /#issuecomment/.test(JSON.stringify(await readStatuses())));
  await shop.awaitEvents();
  old = { result: await explain(BEFORE), status: await readStatus() };
  assert.notEqual(old.status.commit, COMMIT);
});

test('journey / upgrade / after a backup, it is stopped in the middle of a review', async () => {
  await terminal.type('mindmesh backup mindmesh.gz --with-keys');
  const lastReview = model.pauseAt('review');
  await shop.openPull('While the old node stops');
  await terminal.until('the old node to begin a review', () => lastReview.isReached);
  // What the package does.
  terminal.install(NEW_BUILD);
  const stopped = node.kill('SIGTERM');
  lastReview.resume();
  assert.equal(await stopped, 0, node.printed());
});

test('journey / upgrade / this build takes over, and finds what came in between', async () => {
  await shop.openPull('While no node runs');
  node = await terminal.run();
  for (const pull of [DURING, BETWEEN]) await shop.awaitComment(pull, FINDING.title);
});

test('journey / upgrade / this build reviews the next one, although it is killed', async () => {
  const nextReview = model.pauseAt('review');
  await shop.openPull('After the upgrade');
  await terminal.until('the new node to begin a review', () => nextReview.isReached);
  await node.kill('SIGKILL');
  nextReview.resume();
  await terminal.run();
  await shop.awaitComment(AFTER, FINDING.title);
});

test('journey / upgrade / each pull request has one review, and the old result is still there', async () => {
  const events = await shop.awaitEvents();
  for (const pull of [BEFORE, DURING, BETWEEN, AFTER]) {
    const counts = {
      events: events.filter(({ kind, subject }) => kind === 'pr_created' && subject.endsWith(`#${pull}`)).length,
      summaries: (await shop.listOwn(`issues/${pull}/comments`)).length,
      reviews: (await shop.listOwn(`pulls/${pull}/reviews`)).length,
      remarks: (await shop.listLineComments(pull)).length,
    };
    assert.deepEqual(counts, { events: 1, summaries: 1, reviews: 1, remarks: 1 }, `#${pull}`);
  }
  assert.deepEqual(
    old.result.findings.map(({ title }) => title),
    [FINDING.title],
  );
  // A later build may add fields, and count more echoes.
  const { subject, findings, timeline, tokens, state } = old.result;
  const { lines } = await terminal.json<UsageView>('mindmesh usage --by pull-request');
  const { promptTokens, completionTokens } = lines.find(({ name }) => name === subject) ?? assert.fail(subject);
  assert.equal(promptTokens + completionTokens, tokens);
  assert.partialDeepStrictEqual(await explain(BEFORE), { findings, timeline, tokens, state });
  const { commit, peer, ready, log, concerns } = await readStatus();
  assert.deepEqual(
    { commit, peer, ready, unreadable: log.unreadable, concerns },
    { commit: COMMIT, peer: old.status.peer, ready: true, unreadable: 0, concerns: [] },
  );
});
