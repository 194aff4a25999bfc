import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { composeEmbedder } from '../../daemon/node/repository-access.ts';
import { collectSecrets } from '../../daemon/node/secrets.ts';
import { CodeRetrieval } from '../../daemon/retrieval/code-retrieval.ts';
import { Grammars } from '../../daemon/retrieval/grammars.ts';
import type { IndexedFile } from '../../roles/ports/retrieval.ts';
import { createRedactor, maskSecrets } from '../../roles/text/secrets/redact.ts';
import { configOf } from '../unit/daemon/config/loading.ts';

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
