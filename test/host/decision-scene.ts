import assert from 'node:assert/strict';
import { StoryMesh } from '../e2e/story-mesh.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';

const WAIT_MS = 60_000;

/** Starts a mesh in which a test can create approval requests and dead letters. */
export async function startDecisionScene(agents: string, { openLoopbackReads = false } = {}) {
  const story = await StoryMesh.start({
    as: 'app',
    names: ['rebate'],
    agents,
    // No node offers this general, so its tasks become dead letters.
    routes: [{ name: 'audit', match: { kind: 'release_published' }, generals: ['auditor'] }],
    overrides: { routing: { waitingDeadline: '1s' }, http: { auth: { openLoopbackReads } } },
  });
  story.model.prependFixture({
    match: { systemMessage: 'You are a product owner analysing an issue' },
    response: { content: JSON.stringify({ needs_clarification: false, questions: [], refined_description: 'Clear.' }) },
  });
  const client = () => story.mesh.client('orchestrator');
  const { payload } =
    exampleWebhooks().find((each) => each.event === 'release' && Object(each.payload).action === 'published') ??
    assert.fail();
  let serial = 0;

  /** Returns the pending approval of a new issue. */
  async function requestApproval(body = 'There should be one.') {
    const subject = `acme/shop#${await story.lab.as('alice').openIssue({ title: `Rebate ${++serial}`, body })}`;
    const find = async () => (await client().approvals({})).find((line) => line.subject === subject);
    return waitFor('the approval', find, WAIT_MS);
  }

  async function addDeadLetters(count: number) {
    const wanted = (await client().deadLetters({})).length + count;
    for (let i = 0; i < count; i++) {
      const release = { ...Object(payload).release, id: ++serial };
      await postWebhook(story.mesh.url('aggregator'), story.mesh.secret, {
        event: 'release',
        payload: { ...Object(payload), release },
      });
    }
    await waitFor('the dead letters', async () => (await client().deadLetters({})).length === wanted);
  }

  async function awaitFailedRetries(): Promise<void> {
    const isIdle = async () =>
      (await client().events({ kind: 'release_published' })).every(({ state }) => state === 'dead' || state === 'done');
    await waitFor('retried tasks to fail again', isIdle);
  }

  /** Leaves exactly so many in the queue. */
  async function replaceDeadLetters(count: number): Promise<void> {
    await awaitFailedRetries();
    await client().dropAll({});
    await addDeadLetters(count);
  }

  const url = `http://127.0.0.1:${story.mesh.node('orchestrator').dashboardPort}`;
  return { story, client, url, requestApproval, addDeadLetters, awaitFailedRetries, replaceDeadLetters };
}
