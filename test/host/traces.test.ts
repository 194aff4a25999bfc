import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { matchReview } from '../e2e/scripted-generals.ts';
import { StoryMesh } from '../e2e/story-mesh.ts';
import { type CollectedSpan, startCollector } from '../support/collector.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { waitFor } from '../support/wait-for.ts';

const WAIT_MS = 90_000;
const CODE = 'unannouncedFeature';
const ERROR = 2;

describe('host / traces', { timeout: 900_000 }, () => {
  let collector: Awaited<ReturnType<typeof startCollector>>;
  let story: StoryMesh;

  const client = () => story.mesh.client('orchestrator');

  /** Makes a general call tools before it answers. */
  function scriptTools(general: string, calls: Record<string, object>) {
    const toolCalls = Object.entries(calls).map(([name, args]) => ({ name, arguments: JSON.stringify(args) }));
    story.model.prependFixture({
      match: {
        hasToolResult: false,
        predicate: ({ messages }) => JSON.stringify(messages).includes(`You are ${general}`),
      },
      response: { toolCalls },
    });
  }

  /** Returns the id of the event once it has settled. */
  async function openPull(title: string) {
    const alice = story.lab.as('alice');
    await alice.push({ branch: title, files: { [`src/${title}.js`]: `export const ${CODE} = 1;\n` } });
    await alice.openPull({ head: title, title });
    const find = async () =>
      (await client().events({ kind: 'pr_created', state: 'done' })).find((line) => line.title === title);
    return (await waitFor(`the review of ${title}`, find, WAIT_MS)).eventId;
  }

  /** Waits until the trace of an event has one root, no orphan, and these paths. */
  function awaitTrace(eventId: string, ...expected: RegExp[]) {
    const id = createHash('sha256').update(`${eventId}\n`).digest('hex').slice(0, 32);
    const check = () => {
      const spans = collector.spans.filter(({ traceId }) => traceId === id);
      const toPath = ({ name, parentSpanId, attributes }: CollectedSpan): string => {
        const own = `${name} @${attributes['service.instance.id']}`;
        if (!parentSpanId) return own;
        return `${toPath(spans.find(({ spanId }) => spanId === parentSpanId) ?? assert.fail(`${own} is an orphan`))} > ${own}`;
      };
      assert.equal(spans.filter(({ parentSpanId }) => !parentSpanId).length, 1);
      assert.equal(new Set(spans.map(({ spanId }) => spanId)).size, spans.length);
      for (const path of expected) assert.match(spans.map(toPath).join('\n'), path);
      return spans;
    };
    return waitFor(`the trace of ${eventId}`, check, WAIT_MS);
  }

  async function restartGeneral(signal: 'SIGTERM' | 'SIGKILL', env = {}) {
    const child = story.mesh.child('general');
    child?.signal(signal);
    await child?.exited;
    story.mesh.start('general', env);
    await story.mesh.waitUntilReady();
  }

  before(
    async () => {
      collector = await startCollector();
      const env = {
        OTEL_EXPORTER_OTLP_ENDPOINT: collector.url,
        OTEL_BSP_SCHEDULE_DELAY: '200',
        OTEL_RESOURCE_ATTRIBUTES: 'team=platform',
      };
      story = await StoryMesh.start({ as: 'token', env });
      scriptTools('code-review-general', { read_diff: {}, [CODE]: { token: ACCOUNTS['mesh-bot'].token } });
      scriptTools('triage-general', { ask_general: { general: 'security', question: 'Is it safe?' } });
    },
    { timeout: 400_000 },
  );
  after(async () => {
    await story?.stop();
    await collector?.stop();
  });

  it('an event that crosses three nodes is one connected trace, without prompts', async () => {
    const spans = await awaitTrace(
      await openPull('first'),
      /^event pr_created @aggregator > decision @orchestrator$/m,
      /@aggregator > invoke_agent code-review-general @general > chat \S+ @general/,
      /invoke_agent code-review-general @general > execute_tool read_diff/,
      /> effect \S+ @general/,
    );
    const { attributes } = spans.find(({ name }) => name.startsWith('chat')) ?? assert.fail();
    assert.deepEqual(
      [attributes['gen_ai.operation.name'], attributes['service.name'], attributes.team],
      ['chat', 'mindmesh-general', 'platform'],
    );
    assert.ok(Number(attributes['gen_ai.usage.input_tokens']) > 0);
    assert.equal(spans.find(({ name }) => name === 'execute_tool unknown')?.status.code, ERROR);
    assert.doesNotMatch(JSON.stringify(collector.spans), new RegExp(`${CODE}|You are`));
  });

  it('a general that is asked appears below the task that asked', async () => {
    const { eventId } = await client().ask({ general: 'triage', question: 'What is up?' });
    await awaitTrace(
      eventId,
      /invoke_agent triage-general @general > event question @orchestrator > invoke_agent security-general @general > chat/,
    );
  });

  it('a task outlasts a kill in its trace, and is an error if it was not done', async () => {
    let restarted: Promise<void> | undefined;
    story.model.prependFixture({
      match: { userMessage: matchReview('pr_', 'code-review-general', 'src/doomed.js') },
      response: () => {
        restarted ??= restartGeneral('SIGKILL');
        return { content: 'Looks good to me!' };
      },
    });
    const spans = await awaitTrace(await openPull('doomed'), /invoke_agent code-review-general @general > chat/);
    await restarted;
    const task = spans.find(({ name }) => name === 'invoke_agent code-review-general');
    assert.deepEqual([task?.status.code, task?.attributes['mindmesh.task.state']], [ERROR, 'not done']);
  });

  it('prompts are sent on request, with secrets masked', async () => {
    await restartGeneral('SIGTERM', { OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT: 'true' });
    const spans = await awaitTrace(await openPull('captured'), /code-review-general @general > execute_tool unknown/);
    assert.ok(spans.some(({ attributes }) => attributes['gen_ai.input.messages']?.includes(CODE)));
    assert.ok(!JSON.stringify(spans).includes(ACCOUNTS['mesh-bot'].token));
  });

  it('a collector that hangs or is gone holds up neither work nor a shutdown', async () => {
    const readLog = () => readFile(nodeFilePaths(story.mesh.node('general').dir).log, 'utf8');
    collector.child.kill('SIGSTOP');
    await openPull('frozen');
    await restartGeneral('SIGTERM');
    await collector.stop();
    await openPull('gone');
    await waitFor('a warning', async () => (await readLog()).includes('traces may be incomplete'), WAIT_MS);
    assert.doesNotMatch(await readLog(), /stop failed|uncaught/);
  });
});
