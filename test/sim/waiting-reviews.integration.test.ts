import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadRemarkStates } from '../../agents/review/outcomes/remark-states.ts';
import { repositoriesRendering } from '../../daemon/commands/cli/commands/node/repositories-view.ts';
import { eventOrSubjectRendering } from '../../daemon/commands/cli/commands/work/explain/subject-view.ts';
import { PLAIN } from '../../daemon/commands/cli/output/paint.ts';
import { Queries } from '../../operator/queries.ts';
import { createResultsApi } from '../../operator/results/results.ts';
import { Summaries } from '../../operator/results/summaries.ts';
import { listReviewLines } from '../../operator/reviews/review-lines.ts';
import { listStalledReviews } from '../../operator/reviews/review-view.ts';
import { loadRepositoriesView } from '../../operator/views/repositories-view.ts';
import { HOUR_MS, MINUTE_MS } from '../../protocols/time.ts';
import { MAX_REVIEW_RETRIES } from '../../protocols/work/incomplete.ts';
import { REVIEW_CHECK } from '../../protocols/work/review-state.ts';
import { withOfflineNodes } from '../../roles/replica/queries/nodes/offline-nodes.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { filler } from '../fakes/flaw-finder.ts';
import { NODES, WITHOUT_FORGE, WITHOUT_MODEL } from './month/office.ts';
import { openReviewDesk, REVIEWERS } from './reconciliation/desk.ts';

const CLEAN = { 'src/cart.ts': filler('cart', 2) };

/** `staff` has the credential, and `thinker` the only model. */
async function openSplitDesk(card = {}) {
  const nodes = NODES.map((each) => (each.name === 'staff' ? { ...each, card: WITHOUT_MODEL } : each));
  const thinker = { name: 'thinker', cluster: 'eu', role: 'general', offers: REVIEWERS, card } as const;
  const desk = await openReviewDesk({ nodes: [...nodes, thinker] });
  const { mesh, github } = desk;
  const listChecks = () => github.checks.filter(({ name }) => name === REVIEW_CHECK);
  const askWhy = async (number: number) => {
    github.comment(number, 'ada', '/mindmesh why');
    await mesh.pass(10_000);
    return github.comments.at(-1)?.body ?? '';
  };
  const explain = async (number: number) => {
    const { card, replica, roster, runtime } = mesh.nodeOf('desk');
    const parts = withOfflineNodes({ journal: replica, tables: replica.tables, roster, runtime });
    const queries = new Queries({ self: card.peer }, { ...parts, openEvents: () => 0 });
    const loadRemarks = (subject: string) => loadRemarkStates(subject, parts);
    const summaries = new Summaries({ ...parts, redact: maskSecrets, loadRemarks });
    const sources = { ...parts, queries, redact: maskSecrets, forge: undefined, summaries };
    const loading = createResultsApi({ keepMs: HOUR_MS }, sources).subject({ subject: desk.subjectOf(number) });
    const display = { paint: PLAIN, width: 120, wide: false, now: runtime.wall() };
    return { card, parts, display, explained: eventOrSubjectRendering.table(await mesh.during(loading), display) };
  };
  return { ...desk, listChecks, askWhy, explain };
}

test('waiting reviews / a model without a credential: every advice names that, and no retry is used', async () => {
  const { mesh, github, check, listChecks, askWhy, explain } = await openSplitDesk(WITHOUT_FORGE);
  const numbers = ['cart', 'shop'].map((branch) => github.openPull('ada', { branch, files: CLEAN }));
  const [requested = 0] = numbers;
  await mesh.pass(MINUTE_MS);
  for (let count = 0; count <= MAX_REVIEW_RETRIES; count += 1) {
    github.comment(requested, 'ada', '/mindmesh review');
    await mesh.pass(20_000);
  }
  await mesh.pass(20 * MINUTE_MS);
  assert.deepEqual(numbers.map(check), ['pending', 'pending']);
  assert.ok(!mesh.records.some((each) => each.type === 'event' && each.event.id.startsWith('replay:')));

  const published = [JSON.stringify(listChecks().at(-1)), await askWhy(requested)];
  for (const text of published) assert.doesNotMatch(text, /thinker|staff/);
  const lines = await mesh.during(listReviewLines(mesh.partsOf('desk')));
  const { items } = await mesh.during(listStalledReviews(mesh.partsOf('desk')));
  assert.deepEqual([lines.length, items.length], [2 * REVIEWERS.length, 2]);
  for (const text of [...published, ...lines.map(([, { fix }]) => fix), ...items.map(({ fix }) => fix)]) {
    assert.match(text ?? '', /one node that runs the reviewers both a model and a credential/);
    assert.doesNotMatch(text ?? '', /mindmesh review/);
  }
  assert.match((await explain(requested)).explained, /review of +\w{7}: only fixed rules checked it/);

  const { asksGitHub, writes } = mesh.nodeOf('staff').card;
  mesh.reconfigure('thinker', { asksGitHub, writes });
  await mesh.pass(30_000);
  assert.deepEqual(numbers.map(check), ['success', 'success']);
  assert.match(JSON.stringify(listChecks().at(-1)), /A model read every line/);
  assert.match((await explain(requested)).explained, /review of +\w{7}: complete/);
});

test('waiting reviews / the only node with a model is killed: all views say so after the lease', async () => {
  const { mesh, github, habit, check, listChecks, askWhy, explain } = await openSplitDesk();
  habit.delayMs = 20_000;
  const number = github.openPull('ada', { branch: 'cart', files: CLEAN });
  await mesh.pass(5_000);
  mesh.killIn(0, 'thinker', HOUR_MS / 4);
  await mesh.pass(MINUTE_MS);
  assert.equal(listChecks().length, 1);
  await mesh.pass(50_000);

  for (const text of [JSON.stringify(listChecks().at(-1)), await askWhy(number)]) {
    assert.match(text, /Review pending: waiting for a reviewer that is offline/);
    assert.doesNotMatch(text, /thinker/);
  }
  const { card, parts, display, explained } = await explain(number);
  assert.match(explained, /security-general pending: waiting for a reviewer that is offline/);
  assert.match(explained, /thinker is offline: the task moves to another node as soon as one can take it/);
  const view = await mesh.during(loadRepositoriesView({ self: card, polls: [], members: [] }, parts));
  assert.match(repositoriesRendering.table(view, display), /: 1 review waits for an offline node/);

  const writes = listChecks().length;
  mesh.killIn(0, 'gate', 3 * MINUTE_MS);
  await mesh.pass(6 * MINUTE_MS);
  assert.equal(listChecks().length, writes, 'another node’s absence writes no check');
  await mesh.pass(10 * MINUTE_MS);
  assert.equal(check(number), 'success');
});
