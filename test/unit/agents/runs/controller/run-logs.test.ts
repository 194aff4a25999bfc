import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { formatAgentOutput } from '../../../../../agents/runs/controller/readable-output.ts';
import { RunLogs } from '../../../../../agents/runs/controller/run-logs.ts';
import { deriveRunId, RunTaskSchema } from '../../../../../protocols/work/run.ts';
import type { JobName } from '../../../../../roles/ports/runs/jobs.ts';
import type { Redact } from '../../../../../roles/text/secrets/redact.ts';
import { sessionOrderRecord } from '../../../../fakes/agent-records.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { eventId, runRequestedRecord, SLOT } from '../../../../fakes/records.ts';
import { runNode } from '../../../../fakes/run-node.ts';

const run = { eventId: eventId(1), slot: SLOT };
const jobOf = (attempt: number): JobName => `${deriveRunId(run.eventId, run.slot)}-${attempt}`;
const task = RunTaskSchema.parse({
  kind: 'docs',
  spec: { repositoryUrl: 'https://github.com/acme/app', sourceBranch: 'main', githubUser: 'octocat' },
});
const signal = new AbortController().signal;

async function setting(script: string, { self, redact }: { readonly self?: string; readonly redact?: Redact } = {}) {
  const node = await runNode({ script });
  const logs = new RunLogs(
    { self: { ...node.card, ...(self !== undefined && { peer: peerNamed(self) }) }, isShared: false },
    {
      journal: node.replica,
      tables: node.disk,
      jobs: node.jobs,
      blobs: { get: async (name) => (await node.blobs.get(name)) ?? Buffer.alloc(0) },
      redact: redact ?? ((text) => text.replaceAll('hunter2', '[hidden]')),
    },
  );
  await node.replica.append(runRequestedRecord(1, { task }));
  await node.runtime.advance(10);
  const stop = async () => {
    await node.driver.stop();
    await node.controller.stop();
  };
  return { ...node, logs, stop };
}

async function all(lines: AsyncIterable<string>): Promise<string[]> {
  const kept: string[] = [];
  for await (const line of lines) kept.push(line);
  return kept;
}

suite('runs / logs', () => {
  test('with follow, logs continue through all attempts until the run ends, without secrets', async () => {
    const { logs, jobs, runtime, stop } = await setting(
      'echo hunter2 opens it\necho run: patch aHVudGVyMg==\nsleep 600',
    );
    jobs.work(jobOf(1));
    const said = all(logs.read(run, { follow: true, signal }));
    await runtime.advance(10);
    await jobs.remove(jobOf(1));
    await runtime.advance(10);
    jobs.work(jobOf(2));
    await runtime.advance(10);
    jobs.become(jobOf(2), { state: 'succeeded' });
    await runtime.advance(10);
    assert.deepEqual(await said, ['[hidden] opens it', '[hidden] opens it']);
    assert.deepEqual(await all(logs.read(run, { follow: false, signal })), ['[hidden] opens it'], 'what was kept');
    await stop();
  });

  test('a reader that stops waits for nothing', async () => {
    const { logs, stop } = await setting('sleep 600');
    const reader = new AbortController();
    const said = all(logs.read(run, { follow: true, signal: reader.signal }));
    reader.abort();
    assert.deepEqual(await said, []);
    await stop();
  });

  test('the logs of another node’s process are on that node', async () => {
    const { logs, card, stop } = await setting('sleep 600', { self: 'other' });
    assert.deepEqual(logs.findRemoteLocation(run), { peer: card.peer });
    await stop();
  });

  test('the logs of another cluster’s run are there, even before it begins', async () => {
    const { logs, replica, stop } = await setting('sleep 600');
    await replica.append(runRequestedRecord(2, { task, cluster: 'far' }));
    assert.deepEqual(logs.findRemoteLocation({ eventId: eventId(2), slot: SLOT }), { cluster: 'far' });
    assert.equal(logs.findRemoteLocation(run), undefined);
    await stop();
  });

  test('a secret of several lines is masked although they arrive one by one', async () => {
    const { logs, jobs, runtime, stop } = await setting('sleep 600', {
      redact: (text) => text.replace('hun\nter2', '[hidden]'),
    });
    const lines = [
      'before',
      '-----BEGIN PRIVATE KEY-----',
      'hun',
      'ter2',
      '-----END PRIVATE KEY-----',
      'after',
      'the end',
    ];
    jobs.output = async function* () {
      for (const line of lines) yield `${line}\n`;
    };
    jobs.work(jobOf(1));
    await runtime.advance(10);
    const said = await all(logs.read(run, { follow: false, signal }));
    assert.deepEqual(said, [...lines.slice(0, 2), '[hidden]', ...lines.slice(4)]);
    await stop();
  });

  test('readable output has messages, tools and usage; other lines stay unchanged', async () => {
    const usage = { input_tokens: 10, output_tokens: 2 };
    const turn = (id: string, part: object) => ({ type: 'assistant', message: { id, content: [part], usage } });
    const lines = [
      'run: claude begins',
      { type: 'unknown' },
      { type: 'system', subtype: 'init', session_id: 's', model: 'opus' },
      turn('a', { type: 'text', text: 'I look.' }),
      turn('b', { type: 'tool_use', name: 'Read' }),
      { type: 'user', message: 'a long file' },
      { type: 'result', session_id: 's', usage, total_cost_usd: 0.25 },
      'run: done',
    ].map((line) => (typeof line === 'string' ? line : JSON.stringify(line)));
    const source = (async function* () {
      yield* lines;
    })();
    assert.deepEqual(await all(formatAgentOutput(source, (text) => text)), [
      ...['run: claude begins', '{"type":"unknown"}', 'I look.', '-> Read', 'run: done'],
      '1 tool call, 10 input tokens, 2 output tokens, $0.25',
    ]);
  });
});

test('runs / logs / a suspended run says why it has no output', async () => {
  const { logs, replica, runtime, stop } = await setting('sleep 600');
  await replica.append(sessionOrderRecord(1, { ...run, order: 'pause' }));
  await runtime.advance(10);
  const lines = await all(logs.read(run, { follow: false, signal }));
  assert.match(lines.join(), /^run: suspended.*runs resume/);
  await stop();
});
