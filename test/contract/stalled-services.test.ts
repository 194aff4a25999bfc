import assert from 'node:assert/strict';
import type { Socket } from 'node:net';
import { test } from 'node:test';
import { GiteaClient } from '../../daemon/adapters/forges/gitea/client.ts';
import { GitHubClient } from '../../daemon/adapters/forges/github/client.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import { detectOutage } from '../../roles/policy/failure.ts';
import { silentLogger } from '../fakes/runtime-lite.ts';
import { brokenServer, HEAD } from '../support/broken-server.ts';

const HALF = `${HEAD}Content-Length: 100\r\n\r\n{"id":`;
const FAULTS = {
  'never responds': () => {},
  'stalls in the body': (socket: Socket) => socket.write(HALF),
  'closes in the body': (socket: Socket) => socket.end(HALF),
};
const LIMITS = { timeoutMs: 50, retryBaseMs: 1 };
const token = new Secret('t', 'test');
const CLIENTS = {
  github: (baseUrl: string) =>
    new GitHubClient({ baseUrl, token, throttle: false, ...LIMITS }, { log: silentLogger, version: '1' }),
  gitea: (url: string) => new GiteaClient({ url, ...LIMITS }, { version: '1' }),
};

for (const [service, connect] of Object.entries(CLIENTS)) {
  for (const [fault, misbehave] of Object.entries(FAULTS)) {
    test(`stalled services / ${service} ${fault}: reads and writes report an outage`, async (t) => {
      const server = await brokenServer(misbehave);
      t.after(() => server.close());
      for (const route of ['GET /user', 'POST /markdown']) {
        await assert.rejects(connect(server.url).request(route), (error) => detectOutage(error)?.service === service);
      }
    });
  }
}
