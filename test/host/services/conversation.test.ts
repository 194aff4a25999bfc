// An agent of Google ADK, connected as the guide says, and a plain service follow one issue on a real Gitea.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { dirname } from 'node:path';
import { json } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import { blocksOf, fillIn, readPage, readSection } from '../../journeys/manual.ts';
import { API, Shop } from '../journeys/shop.ts';
import { NO_TELEMETRY, pythonWithAgents } from './python.ts';

const GUIDE = readSection('docs/services.md', '## Connect an agent');
const [SERVER = ''] = blocksOf(GUIDE, 'python');
const [START, APPLY = ''] = blocksOf(GUIDE, 'sh');
const [ENDPOINTS] = blocksOf(GUIDE, 'yaml');
const [GENERAL = ''] = blocksOf(GUIDE, 'md');

interface Content {
  readonly parts: readonly { readonly text?: string; readonly functionResponse?: unknown }[];
}

const python = await pythonWithAgents();
const shop = await Shop.open('admin');
const { terminal, alice } = shop;

/** Serves JSON, and returns the URL. */
async function serve(t: TestContext, respond: (body: unknown) => unknown): Promise<string> {
  const server = createServer(async (request, response) => {
    const body = JSON.stringify(respond(await json(request)));
    response.writeHead(200, { 'content-type': 'application/json' }).end(body);
  });
  const port = await pickPort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${port}`;
}

/**
 * Answers like Gemini, after a thought and a tool call. The number of the turn comes from the agent's session, and the
 * version from the newest request alone.
 */
function generateContent(body: unknown): unknown {
  const { contents } = body as { contents: readonly Content[] };
  const requests = contents.map((each) => JSON.stringify(each)).filter((each) => each.includes('event_type'));
  const version = /release (\d\.\d)/.exec(requests.at(-1) ?? '')?.[1] ?? 'unknown';
  const said = contents.at(-1)?.parts.some(({ functionResponse }) => functionResponse)
    ? { text: `Agent, turn ${requests.length}: version ${version}.` }
    : { functionCall: { name: 'find_owner', args: {} } };
  const parts = [{ text: 'My private opinion is low.', thought: true }, said];
  return { candidates: [{ content: { role: 'model', parts }, finishReason: 'STOP' }] };
}

test('services / an agent of Google ADK and a plain service use the first comment in their third answer', async (t) => {
  const port = String(await pickPort());
  const model = { GOOGLE_GEMINI_BASE_URL: await serve(t, generateContent), GOOGLE_API_KEY: 'key' };
  Object.assign(terminal.env, NO_TELEMETRY, model, { PATH: `${dirname(python)}:${terminal.env.PATH}` });
  terminal.write('support/agent.py', readPage('test/host/services/adk_agent.py'));
  terminal.write('serve.py', fillIn(SERVER, { 8002: port }));
  terminal.start(fillIn(START, { 8002: port }));
  let calls = 0;
  const plain = await serve(t, (request) => ({
    analysis: `Service, turn ${++calls}: system ${/Debian/.exec(JSON.stringify(request)) ?? 'unknown'}.`,
  }));

  await shop.initWithoutModel();
  shop.configure(`${fillIn(ENDPOINTS, { 8002: port })}  - { name: plain, url: "${plain}" }`);
  const card = `http://127.0.0.1:${port}/.well-known/agent-card.json`;
  await terminal.until('the card of the agent', async () => (await fetch(card)).ok);
  await terminal.run();
  terminal.write('generals/support.md', GENERAL);
  terminal.write('generals/plain.md', fillIn(GENERAL, { 'endpoint: support': 'endpoint: plain' }));
  await terminal.type(APPLY);

  await alice.request(`POST ${API}/issues`, { title: 'The cart is empty' });
  const awaitTurn = (turn: number) =>
    Promise.all(['Agent', 'Service'].map((who) => shop.awaitComment(1, `${who}, turn ${turn}:`)));
  await awaitTurn(1);
  for (const [index, body] of ['I run release 2.4 on Debian.', 'Is that one affected?'].entries()) {
    await alice.request(`POST ${API}/issues/1/comments`, { body });
    await awaitTurn(index + 2);
  }
  await shop.awaitEvents();
  const posted = (await shop.listOwn('issues/1/comments')).map(({ body }) => body).join('\n');
  assert.deepEqual(posted.match(/(Agent|Service), turn .*/g)?.sort(), [
    'Agent, turn 1: version unknown.',
    'Agent, turn 2: version 2.4.',
    'Agent, turn 3: version 2.4.',
    'Service, turn 1: system unknown.',
    'Service, turn 2: system Debian.',
    'Service, turn 3: system Debian.',
  ]);
  assert.doesNotMatch(posted, /private/);
});
