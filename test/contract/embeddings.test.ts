import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { CodeRetrieval } from '../../daemon/adapters/git/retrieval/code-retrieval.ts';
import { OpenAiEmbedder } from '../../daemon/adapters/git/retrieval/embeddings.ts';
import { Grammars } from '../../daemon/adapters/git/retrieval/grammars.ts';
import { composeEmbedder } from '../../daemon/node/forges/repository-access.ts';
import { collectSecrets } from '../../daemon/node/secrets.ts';
import type { IndexedFile } from '../../roles/ports/code/retrieval.ts';
import { createRedactor, maskSecrets } from '../../roles/text/secrets/redact.ts';
import { configOf } from '../unit/daemon/node/config/loading.ts';

const file = (path: string, text: string): IndexedFile => ({ path, hash: path, read: async () => text });
const QUEUE = file('queue.ts', 'export const queue = 1;');
const WORKER = file('worker.ts', 'export const worker = 2;');

test('embeddings / configuration / switched on, code is found by its meaning, at the server and with the key that it names', async () => {
  const server = new LLMock({ port: 0 });
  await server.start();
  try {
    server.onEmbedding(/queue/, { embedding: [0, 1] });
    server.onEmbedding(/worker|toiling/, { embedding: [1, 0] });
    const url = `${server.url}/v1`;
    const own = `embeddings: { enabled: on, baseUrl: "${url}", apiKey: { env: KEY }, name: tiny }`;
    const ofModel = `embeddings: { enabled: on }\nmodel: { baseUrl: "${url}", apiKey: { env: KEY } }`;
    for (const yaml of [own, ofModel]) {
      const { config } = await configOf({ yaml: `${yaml}\n`, env: { KEY: 'secret-key' } });
      const embedder = await composeEmbedder(config);
      assert.ok(embedder);
      const retrieval = new CodeRetrieval(
        {},
        { grammars: new Grammars(), embeddings: { embedder, redact: maskSecrets } },
      );
      // One request each: this server gives all texts of a request one vector.
      await retrieval.update('acme/app', [QUEUE]);
      await retrieval.update('acme/app', [QUEUE, WORKER]);
      assert.equal((await retrieval.search('acme/app', 'toiling', 1))[0]?.path, 'worker.ts');
    }
    const asked = server.getRequests();
    assert.deepEqual([...new Set(asked.map(({ path }) => path))], ['/v1/embeddings']);
    assert.deepEqual([...new Set(asked.map(({ body }) => Object(body).model))], ['tiny', 'text-embedding-3-small']);
    assert.ok(asked.every(({ headers }) => headers.authorization !== undefined));
  } finally {
    await server.stop();
  }
});

test('embeddings / secrets / neither files nor questions bring one to the server, nor the half that fits', async () => {
  const server = new LLMock({ port: 0 });
  await server.start();
  try {
    server.onEmbedding(/./, { embedding: [0, 1] });
    const yaml = `embeddings: { enabled: on, baseUrl: "${server.url}/v1", apiKey: { env: KEY } }\n`;
    const { config } = await configOf({ yaml, env: { KEY: 'correct-horse-battery' } });
    const embedder = await composeEmbedder(config);
    assert.ok(embedder);
    const parts = {
      grammars: new Grammars(),
      embeddings: { embedder, redact: createRedactor(collectSecrets(config)) },
    };
    const retrieval = new CodeRetrieval({}, parts);
    const foreign = `ghp_${'a'.repeat(36)}`;
    await retrieval.update('acme/app', [
      file('own.ts', 'const key = "correct-horse-battery";'),
      file('foreign.ts', `const key = "${foreign}";`),
      file('cut.ts', `${'x\n'.repeat(990)}${foreign}`),
    ]);
    await retrieval.search('acme/app', `why is correct-horse-battery or ${foreign} refused?`, 1);
    const sent = server.getRequests().map(({ body }) => JSON.stringify(body));
    assert.equal(sent.length, 2);
    assert.match(sent.join('\n'), /own\.ts.*foreign\.ts.*cut\.ts.*\n.*refused/);
    assert.doesNotMatch(sent.join('\n'), /correct-horse|ghp_/);
  } finally {
    await server.stop();
  }
});

test('embeddings / configuration / nothing is sent unless it is switched on, whatever key the model has', async () => {
  const { config } = await configOf({ yaml: 'model: { apiKey: { env: KEY } }\n', env: { KEY: 'secret-key' } });
  assert.equal(await composeEmbedder(config), undefined);
});

type Refusal = readonly [status: number, message: string];

/** The habits of llama.cpp with all-MiniLM-L6-v2, which reads 512 tokens, of about three characters in code. */
function refuseLikeLlama(input: readonly string[]): Refusal | undefined {
  if (input.some((text) => !text.isWellFormed()))
    return [400, '[json.exception.parse_error.101] parse error at line 1'];
  const tokens = Math.ceil(Math.max(...input.map((text) => text.length)) / 3);
  const message = `input (${tokens} tokens) is too large to process. increase the physical batch size (current batch size: 512)`;
  return tokens > 512 ? [500, message] : undefined;
}

async function startLimitedServer(t: TestContext, refuse: (input: readonly string[]) => Refusal | undefined) {
  const requests: (readonly string[])[] = [];
  const embedded: string[] = [];
  const server = createServer(async (request, response) => {
    const { input } = (await json(request)) as { readonly input: readonly string[] };
    requests.push(input);
    const [status, message] = refuse(input) ?? [200];
    if (status === 200) embedded.push(...input);
    const data = input.map((text, index) => ({ index, embedding: /worker|toiling/.test(text) ? [1, 0] : [0, 1] }));
    response.writeHead(status).end(JSON.stringify(status === 200 ? { data } : { error: { code: status, message } }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const baseUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
  return { embedder: new OpenAiEmbedder({ baseUrl, model: 'small', timeoutMs: 60_000 }), requests, embedded };
}

test('embeddings / limits / a file longer than the context of the model is found by its beginning, and only it is cut', async (t) => {
  const { embedder, embedded } = await startLimitedServer(t, refuseLikeLlama);
  const embeddings = { embedder, redact: maskSecrets };
  const retrieval = new CodeRetrieval({}, { grammars: new Grammars(), embeddings, onDegraded: assert.fail });
  const fitting = 'export const queue = 1;\n'.repeat(62);
  await retrieval.update('acme/app', [
    file('queue.ts', fitting),
    file('long.ts', 'export const worker = 2;\n'.repeat(200)),
  ]);
  assert.equal((await retrieval.search('acme/app', 'toiling', 1))[0]?.path, 'long.ts');
  assert.ok(embedded.includes(`queue.ts\n${fitting}`));
});

test('embeddings / limits / a text that was cut within a character is embedded', async (t) => {
  const { embedder } = await startLimitedServer(t, refuseLikeLlama);
  assert.deepEqual(await embedder.embed(['worker 🎉'.slice(0, -1)]), [Float32Array.of(1, 0)]);
});

test('embeddings / limits / a server that takes smaller batches gets every text whole', async (t) => {
  const { embedder, embedded } = await startLimitedServer(t, (input) => (input.length > 2 ? [413, ''] : undefined));
  const texts = ['queue', 'worker', 'log'];
  assert.deepEqual(await embedder.embed(texts), [Float32Array.of(0, 1), Float32Array.of(1, 0), Float32Array.of(0, 1)]);
  assert.deepEqual(embedded, texts);
});

test('embeddings / limits / other errors are not tried again, and cutting has an end', async (t) => {
  const texts = ['x'.repeat(2_000), 'y'];
  for (const [refusal, count, message] of [
    [[500, 'out of memory'], 1, /status 500/],
    [[429, 'Too many requests'], 1, /status 429/],
    [[413, ''], 14, /rejects even 26 characters as too large/],
  ] as const) {
    const { embedder, requests } = await startLimitedServer(t, () => refusal);
    await assert.rejects(embedder.embed(texts), { code: 'embeddings-unavailable', message });
    assert.equal(requests.length, count);
  }
});
