import assert from 'node:assert/strict';
import test from 'node:test';
import { operatorRoutes } from '../../daemon/web/http/routes/operator.ts';
import { STREAM_PATHS } from '../../protocols/api/operator-api.ts';
import { MeshError } from '../../protocols/errors.ts';
import { maskSecrets, type Redact } from '../../roles/text/secrets/redact.ts';
import { operatorApi } from '../fakes/http-apis.ts';
import { call } from '../support/http.ts';
import { BEARER, serveRoutes } from '../support/http-servers.ts';
import { drawn } from '../support/made-up-secrets.ts';

const TOKEN = `ghp_${drawn('http', 36)}`;

test('http / secrets / an answer and an error hold none, unless the route is there to hand one out', async (t) => {
  const { url } = await serveRoutes(t, {
    routes: [
      (app) => {
        const access = 'viewer';
        app.get('/view', { config: { access } }, async () => ({ deep: [{ note: `it is ${TOKEN}` }], count: 7 }));
        app.get('/key', { config: { access, reveals: true } }, async () => ({ key: TOKEN }));
        app.get('/error', { config: { access } }, async () => {
          throw new MeshError('not-found', { what: 'event', id: TOKEN });
        });
      },
    ],
  });
  const ask = async (path: string) => (await call(`${url}${path}`, { headers: BEARER })).json();
  assert.deepEqual(await ask('/view'), { deep: [{ note: 'it is [a GitHub token]' }], count: 7 });
  assert.deepEqual(await ask('/key'), { key: TOKEN });
  const problem = JSON.stringify(await ask('/error'));
  assert.match(problem, /\[a GitHub token\]/);
  assert.doesNotMatch(problem, new RegExp(TOKEN));
});

test('http / secrets / the body of an event is masked on a port, which says so, and as it was sent for the socket', async (t) => {
  const body = `{"id":12345678901234567890, "text":"it is ${TOKEN}"}`;
  const api = { ...operatorApi(), eventBody: async () => Buffer.from(body) };
  const ask = async (redact?: Redact) => {
    const { url } = await serveRoutes(t, { routes: [operatorRoutes(api, redact ?? 'unmasked')] });
    return call(`${url}${STREAM_PATHS.eventBody}?id=github:1`, { headers: BEARER });
  };
  const masked = await ask(maskSecrets);
  assert.equal(masked.text, '{"id":12345678901234567890, "text":"it is [a GitHub token]"}');
  assert.equal(masked.headers['x-mindmesh-masked'], '[a GitHub token]');
  const sent = await ask();
  assert.equal(sent.text, body);
  assert.equal(sent.headers['x-mindmesh-masked'], undefined);
});
