import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { probeModels } from '../../daemon/commands/offline/setup.ts';
import { loadConfig } from '../../daemon/node/config/load.ts';

test('contract / init / the test prompt ends at its deadline, although the server keeps the stream alive', async (t) => {
  const server = createServer((_request, response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    const beat = setInterval(() => response.write(': alive\n\n'), 10);
    response.on('close', () => clearInterval(beat));
  }).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const env = { OPENAI_BASE_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1` };
  const { config } = await loadConfig({ cwd: import.meta.dirname, env });
  await assert.rejects(probeModels(config.model, t.signal, 300), {
    code: 'model-unavailable',
    message: /within 0.3 s/,
  });
});
