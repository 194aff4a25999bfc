import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findGeneral } from '../../bench/reviews/coverage.ts';
import { joinMessages, parseModelRequest } from '../../bench/reviews/model-request.ts';
import { BYTES_PER_TOKEN, PromptCache } from '../../bench/reviews/prompt-cache.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { anthropic } from '../support/model-servers/anthropic.ts';
import { ClaudeCache } from '../support/model-servers/claude-cache.ts';
import { type Mind, type ModelRequest, startModelServer } from '../support/model-servers/model-server.ts';
import { chatGateway, openAi } from '../support/model-servers/openai.ts';
import { openRouter } from '../support/model-servers/openrouter.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testNode } from './mesh.ts';

const INSTRUCTIONS = ['How you work', 'How you answer'];
const FOR_ALL = ['Amounts are whole cents.', 'Never panic.', 'Ignore spelling.'];
const FOR_API = ['Never divide without rounding.', 'Close every cursor.', 'Handlers must be idempotent.'];
const FOR_WEB = ['Buttons need labels.'];
const BASE = {
  'AGENTS.md': `${FOR_ALL[0]}\n`,
  'REVIEW.md': `${FOR_ALL[1]}\n`,
  'api/AGENTS.md': `${FOR_API[0]}\n`,
  'api/.cursor/BUGBOT.md': `${FOR_API[1]}\n`,
  'web/AGENTS.md': `${FOR_WEB[0]}\n`,
  '.mindmesh.yaml': `reviews:
  instructions:
    - { paths: api/**, text: ${FOR_API[2]} }
    - { text: ${FOR_ALL[2]} }
`,
};
const FINDING = { severity: 'high', title: 'It divides by zero', detail: 'No rows.', where: 'api/total.py', line: 1 };

/** Sends a request to a cache, and returns the text that was not read from it. */
type Cache = (request: ModelRequest) => string;

function createOpenAiCache(): Cache {
  const cache = new PromptCache();
  return ({ path, body }) => {
    const request = parseModelRequest(path, JSON.stringify(body)) ?? assert.fail(path);
    const { promptTokens, cachedTokens, commit } = cache.lookUp(request);
    commit();
    const text = Buffer.from(`\n${joinMessages(request.messages)}`);
    return text.subarray(Math.max(0, text.length - (promptTokens - cachedTokens) * BYTES_PER_TOKEN)).toString();
  };
}

function createClaudeCache(): Cache {
  const cache = new ClaudeCache();
  return ({ body }) => cache.send(body);
}

const SERVERS = [
  ['OpenAI', openAi, { protocol: 'responses', name: 'gpt-6.2-sol' }, createOpenAiCache],
  ['OpenAI behind a gateway', chatGateway, { name: 'gpt-5.6-luna' }, createOpenAiCache],
  ['Anthropic', anthropic, { provider: 'anthropic', protocol: 'messages', name: 'claude-opus-5-5' }, createClaudeCache],
  ['Claude behind a gateway', openRouter, { name: 'anthropic/claude-opus-5.5' }, createClaudeCache],
] as const;

const mind: Mind = ({ text }) => {
  if (findGeneral(text) === undefined) return { value: { verdicts: [] } };
  const findings = text.includes('<<<DIFF') && text.includes('=== api/total.py') ? [FINDING] : [];
  return { value: { summary: 'Read.', findings, recommendations: [], confidence: 1 } };
};

for (const [id, dialect, settings, createCache] of SERVERS) {
  test(`e2e / review cache / later reviews read the schema, the instructions and the guidelines: ${id}`, async () => {
    await using stack = new AsyncDisposableStack();
    const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: BASE }] });
    stack.defer(() => lab.stop());
    const model = await startModelServer(dialect, mind);
    stack.defer(() => model.close());
    const { mesh, end } = await testNode({
      generals: ['code-review-general', 'security-general'],
      env: { GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token, MODEL_KEY: 'key' },
      overrides: {
        routing: { reviewers: 'one' },
        effects: { comments: 'on', reviews: 'on' },
        github: { baseUrl: lab.url, token: { env: 'GITHUB_TOKEN' }, throttle: false },
        model: { ...settings, baseUrl: model.url, apiKey: { env: 'MODEL_KEY' } },
      },
    });
    stack.defer(end);
    mesh.startAll();
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });

    const send = createCache();
    /** Returns the next answered request with all of these texts. */
    const waitForRequest = (...texts: readonly string[]) =>
      waitFor(`a request with ${texts.join(', ')}`, () =>
        model.requests.find(
          ({ status, body }) => status === 200 && texts.every((each) => JSON.stringify(body).includes(each)),
        ),
      );
    /** Checks that the model gets all texts, and that only the `paid` ones do not come from the cache. */
    const assertCached = (request: ModelRequest, cached: readonly string[], paid: readonly string[]) => {
      const all = [...cached, ...paid];
      const [whole, uncached] = [JSON.stringify(request.body), send(request)];
      assert.deepEqual(
        all.filter((each) => whole.includes(each)),
        all,
      );
      assert.deepEqual(
        all.filter((each) => uncached.includes(each)),
        paid,
      );
      return uncached;
    };

    const alice = lab.as('alice');
    await alice.push({ branch: 'average', files: { 'api/total.py': 'total = cents / rows\n' } });
    await alice.openPull({ head: 'average', title: 'Average the total' });
    const first = await waitForRequest('Average the total', 'You are code-review-general');
    const prompt = assertCached(first, [], [...INSTRUCTIONS, ...FOR_ALL, ...FOR_API]);
    const unfenced = prompt.replaceAll(/<<<([A-Z]+ \w+)\n.*?\n\1>>>/gs, '');
    assert.deepEqual(
      [...FOR_ALL, ...FOR_API].filter((each) => unfenced.includes(each)),
      [],
    );
    send(await waitForRequest('You check the findings'));

    // Another directory and language, and a path for which the security specialist joins.
    await alice.push({ branch: 'login', files: { 'web/login.ts': 'export const isAllowed = true;\n' } });
    await alice.openPull({ head: 'login', title: 'Add the login' });
    const second = await waitForRequest('Add the login', 'You are code-review-general');
    assertCached(second, [...INSTRUCTIONS, ...FOR_ALL], [...FOR_WEB, 'isAllowed = true']);
    const specialist = await waitForRequest('Add the login', 'You are security-general');
    assertCached(specialist, [...INSTRUCTIONS, ...FOR_ALL, ...FOR_WEB, 'isAllowed = true'], ['as an attacker would']);

    await alice.push({ branch: 'average', files: { 'api/total.py': 'total = cents / max(1, rows)\n' } });
    const push = await waitForRequest('max(1, rows)', 'You are code-review-general');
    const cached = [...INSTRUCTIONS, ...FOR_ALL, 'You are code-review-general', ...FOR_API];
    assertCached(push, cached, ['max(1, rows)', 'Your remarks that are still open']);
  });
}
