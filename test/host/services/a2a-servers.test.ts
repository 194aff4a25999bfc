// Agents that others wrote the A2A server for, behind a real node without a model.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import { NODE, settledStory, testNode } from '../../e2e/mesh.ts';
import { Terminal } from '../../journeys/terminal.ts';
import { exampleWebhooks, postWebhook } from '../../support/github.ts';
import { pythonWithAgents } from './python.ts';

const WAIT_MS = 60_000;
const ECHO = 'Repeat: It crashes';

const python = await pythonWithAgents();
const terminal = await Terminal.open({ after });

/** Starts an agent, whose general gets the issues that have its name as a label. */
async function startAgent(name: string, script: string, variant = '') {
  const port = await pickPort();
  const url = `http://127.0.0.1:${port}`;
  const running = terminal.start(`'${python}' '${join(import.meta.dirname, script)}' ${port} ${variant}`, 'pipe');
  await terminal.until(`the card of ${name}`, async () => (await fetch(`${url}/.well-known/agent-card.json`)).ok);
  terminal.write(
    `generals/${name}.md`,
    `---\nwhen: { events: [issue], labels: [${name}] }\nendpoint: ${name}\n---\nRepeat:\n`,
  );
  return { ...running, endpoint: { name, url, protocol: 'a2a' } };
}

const agents = await Promise.all([
  startAgent('sdk-rpc', 'sdk_agent.py', 'JSONRPC'),
  startAgent('sdk-rest', 'sdk_agent.py', 'HTTP+JSON'),
  startAgent('pydantic-typed', 'pydantic_agent.py'),
]);
const [rpc, rest] = agents;
const { mesh, end } = await testNode({
  generals: ['general-purpose-general'],
  overrides: {
    node: { generalsDir: join(terminal.dir, 'generals') },
    endpoints: agents.map(({ endpoint }) => endpoint),
    routing: { defaults: false },
  },
});
after(end);
mesh.startAll();
await mesh.waitUntilReady();

let number = 0;

async function labelIssue(label: string): Promise<string> {
  const { event, payload } =
    exampleWebhooks().find((each) => each.event === 'issues' && Object(each.payload).action === 'labeled') ??
    assert.fail();
  const issue = { ...Object(payload).issue, number: ++number, title: 'It crashes', labels: [{ name: label }] };
  return (
    await postWebhook(mesh.url(NODE), mesh.secret, {
      event,
      payload: { ...Object(payload), issue, label: { name: label } },
    })
  ).delivery;
}

async function awaitResult(delivery: string) {
  const { tasks } = await settledStory(mesh, delivery, WAIT_MS);
  return tasks.find(({ slot }) => slot !== 'general-purpose-general')?.result ?? assert.fail(JSON.stringify(tasks));
}

test('services / the Python SDK answers an event over HTTP+JSON', async () => {
  rest.write('\n');
  const { answer, endpoint } = await awaitResult(await labelIssue('sdk-rest'));
  assert.deepEqual([answer.summary, endpoint], [ECHO, 'sdk-rest']);
});

test('services / Pydantic AI answers an event with a typed output', async () => {
  const { answer } = await awaitResult(await labelIssue('pydantic-typed'));
  assert.deepEqual([answer.summary, answer.findings.map(({ title }) => title)], [ECHO, ['No version']]);
});

test('services / a long task of the Python SDK survives kill -9 of its node, without starting again', async () => {
  const countCalls = () => rpc.printed().split('"POST / ').length - 1;
  const delivery = await labelIssue('sdk-rpc');
  await terminal.until('the node to poll the task', () => countCalls() > 1);
  await mesh.kill(NODE);
  mesh.start(NODE);
  await mesh.waitUntilReady();
  const before = countCalls();
  await terminal.until('the restarted node to poll the task', () => countCalls() > before);
  rpc.write('\n');
  assert.equal((await awaitResult(delivery)).answer.summary, ECHO);
  assert.deepEqual(rpc.stdout().match(/^(started|cancelled)/gm), ['started']);
});
