import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { GENERALS } from '../../protocols/generals.ts';
import { DEFAULT_ROUTES } from '../../roles/orchestrator/routing/default-routes.ts';
import { type Answer, exampleWebhooks, postWebhook, type Webhook } from '../support/github.ts';
import { ruledStatus } from './expectations.ts';
import { NODE, settledStory, testNode } from './mesh.ts';

/** For 329 events and about a thousand tasks on two cores. */
const SETTLE_MS = 120_000;

interface Sent extends Answer {
  readonly webhook: Webhook;
}

async function sendAll(mesh: DevMesh): Promise<Sent[]> {
  const sent: Sent[] = [];
  for (const webhook of exampleWebhooks()) {
    sent.push({ webhook, ...(await postWebhook(mesh.url(NODE), mesh.secret, webhook)) });
  }
  return sent;
}

async function settled(mesh: DevMesh, sent: readonly Sent[]): Promise<ExplainView[]> {
  const accepted = sent.filter(({ status }) => status === 202);
  const stories: ExplainView[] = [];
  for (const { delivery } of accepted) stories.push(await settledStory(mesh, delivery, SETTLE_MS));
  return stories;
}

/** Rules without generals. */
const NOBODYS = new Set(DEFAULT_ROUTES.filter(({ generals }) => generals.length === 0).map(({ name }) => name));

function assertStory(story: ExplainView, engine: 'model' | 'offline-rules'): void {
  assert.ok(story.rule, `${story.eventId} names its rule`);
  const isNobodys = story.rule?.split(', ').every((rule) => NOBODYS.has(rule)) === true;
  // Many examples concern the same commit of the same pull request.
  const isReviewed = (story.reviewedFor ?? []).length > 0;
  const went = `${story.eventId} ${story.kind} by ${story.rule} went to ${story.tasks.length}`;
  if (!isReviewed) assert.equal(story.tasks.length === 0, isNobodys, went);
  assert.deepEqual(story.waiting, [], `${story.eventId} waits for nobody`);
  assert.equal(story.settled?.outcome, 'done');
  for (const task of worked(story)) {
    assert.equal(task.state, 'done', `${story.eventId} ${task.slot}`);
    assert.ok(
      task.candidates.some(({ rank }) => rank === 0),
      `${task.slot} shows who was chosen`,
    );
    assert.equal(task.attempts.length, 1, `${task.slot} was done at the first attempt`);
    assert.equal(
      task.result?.engine,
      needsNoModel(story, task) ? 'offline-rules' : engine,
      `${task.slot} ${task.result?.degraded}`,
    );
    assert.equal(task.result?.general, task.general);
    assert.ok((task.result?.answer.summary.length ?? 0) > 0);
  }
}

type Task = ExplainView['tasks'][number];

/** Omits reviews that became unnecessary before they started, because of a newer commit. */
function worked({ tasks }: ExplainView): readonly Task[] {
  return tasks.filter(({ supersededBy }) => supersededBy === undefined);
}

/**
 * These tasks need no model: the product owner says why it has no question about an issue, rules report the results of
 * checks, and a commit is not reviewed again by the same general. Answers that replace one of a model are marked as
 * such.
 */
function needsNoModel({ kind }: ExplainView, { general, result }: Task): boolean {
  if (result?.degraded !== undefined) return false;
  if (result?.answer.summary === 'This commit is already reviewed.') return true;
  if (general === 'deployment-general') return kind === 'check_completed' || kind === 'pr_closed';
  const isOfIssue = general === 'product-owner-general' && kind.startsWith('issue_');
  return isOfIssue && NOTHING_TO_ASK.test(result?.answer.summary ?? '');
}

const NOTHING_TO_ASK =
  /^(?:Skipped|Analysis in progress|Waiting for answers|Ready for development|Completed): (?:the issue is closed|the issue has no new edits or comments|the ready label was added|the issue is not new, and nobody asked for it to be read)\.$/;

describe('every example payload, no model', () => {
  let stop: (() => Promise<void>) | undefined;
  let mesh: DevMesh;
  let sent: Sent[];
  let stories: ExplainView[];

  before(async () => {
    ({ mesh, end: stop } = await testNode());
    mesh.startAll();
    await mesh.waitUntilReady();
    sent = await sendAll(mesh);
    stories = await settled(mesh, sent);
  });
  after(() => stop?.());

  it('e2e / ingest / every payload gets the answer in the event table', () => {
    assert.equal(sent.length, 329);
    const told = new Set<string>();
    for (const { webhook, status, body } of sent) {
      // Some examples are the same act, as reported by the webhook of an App.
      const { installation: _, ...act } = Object(webhook.payload);
      const isTold = told.size === told.add(webhook.event + JSON.stringify(act)).size;
      const ruled = ruledStatus(webhook);
      assert.equal(status, isTold && ruled === 202 ? 200 : ruled, `${webhook.event}: ${JSON.stringify(body)}`);
    }
    assert.ok(
      sent.some(({ status }) => status === 204),
      'some events are not handled',
    );
  });

  it('e2e / delivery / every event reaches its generals and has a result, which explain shows', () => {
    assert.equal(stories.length, sent.filter(({ status }) => status === 202).length);
    assert.ok(stories.length > 250);
    for (const story of stories) assertStory(story, 'offline-rules');
  });

  it('e2e / degrading / without a model, the answers and the status say so (W9)', async () => {
    const tasks = stories.flatMap((story) => worked(story).filter((task) => !needsNoModel(story, task)));
    assert.ok(tasks.some(({ result }) => result?.degraded === 'no model is configured'));
    const { concerns } = await mesh.status(NODE);
    assert.ok(concerns.some(({ about, problem }) => about === 'model' && problem.includes('fixed rules')));
  });
});

describe('every example payload, an OpenAI-compatible server', () => {
  const model = new LLMock({ port: 0 });
  let stop: (() => Promise<void>) | undefined;
  let stories: ExplainView[];

  before(async () => {
    const answer = { summary: 'Read and understood.', findings: [], recommendations: ['Go on.'], confidence: 0.9 };
    const analysis = { needs_clarification: false, questions: [], refined_description: 'Read and understood.' };
    const owner = { systemMessage: 'You are a product owner analysing an issue' };
    model.on(owner, { content: JSON.stringify(analysis) });
    // Generals that set labels are asked for labels.
    for (const systemMessage of ['You are triage-general', 'You are priority-general']) {
      model.on({ systemMessage }, { content: JSON.stringify({ ...answer, labels: [] }) });
    }
    model.on({ userMessage: /./ }, { content: JSON.stringify(answer) });
    await model.start();
    const { mesh, end } = await testNode({
      env: { OPENAI_BASE_URL: `${model.url}/v1`, OPENAI_API_KEY: 'test' },
      // Some payloads lead to the same request, which the cache would answer only if they do not arrive at once.
      overrides: { model: { cache: { enabled: false } } },
    });
    stop = end;
    mesh.startAll();
    await mesh.waitUntilReady();
    stories = await settled(mesh, await sendAll(mesh));
  });
  after(async () => {
    await stop?.();
    await model.stop();
  });

  it('e2e / model / every routed event has a result of the model', () => {
    assert.ok(stories.length > 250);
    for (const story of stories) assertStory(story, 'model');
    const ofOwner = stories.flatMap((story) =>
      story.tasks.filter(({ general }) => general === 'product-owner-general'),
    );
    assert.ok(
      ofOwner.some(({ result }) => result?.answer.summary.includes('Ready for development. Read and understood.')),
      'an issue was analysed',
    );
  });

  it("e2e / model / each general's specialisation, prompt and the payload's facts were sent", () => {
    const prompts = model.getRequests().map(({ body }) => JSON.stringify(body));
    const all = stories.flatMap((story) => worked(story).map((task) => ({ story, task })));
    const tasks = all.filter(({ story, task }) => !needsNoModel(story, task));
    assert.equal(prompts.length, tasks.length, 'one request for each task that needs one');
    for (const general of new Set(tasks.map(({ task }) => task.general))) {
      const kind = GENERALS.find(({ name }) => name === general);
      const own = prompts.filter((prompt) => prompt.includes(`You are ${general}`));
      assert.equal(
        own.length,
        tasks.filter(({ task }) => task.general === general).length,
        `${general} asked for itself`,
      );
      for (const specialisation of kind?.specialisations ?? []) {
        assert.ok(
          own.every((prompt) => prompt.includes(specialisation)),
          `${general} sends ${specialisation}`,
        );
      }
    }
    for (const { story, task } of tasks) {
      const told = prompts.some(
        (prompt) => prompt.includes(task.general) && prompt.includes(story.repository) && prompt.includes(story.kind),
      );
      assert.ok(told, `${task.slot} was told of ${story.kind} in ${story.repository}`);
    }
  });
});
