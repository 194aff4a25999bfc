import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GitHubClient } from '../../../../../../daemon/adapters/forges/github/client.ts';
import { mutate } from '../../../../../../daemon/adapters/forges/github/graphql.ts';
import { Secret } from '../../../../../../daemon/node/config/secret.ts';
import { MeshError } from '../../../../../../protocols/errors.ts';
import { silentLogger } from '../../../../../fakes/runtime-lite.ts';
import { scriptedHttp } from '../../../../../support/scripted-http.ts';

const SIGNAL = new AbortController().signal;
const PLACE = { owner: 'acme', repo: 'app' };

function clientAt(baseUrl: string) {
  const options = { baseUrl, throttle: false, retryBaseMs: 1, token: new Secret('t', 'test') };
  return new GitHubClient(options, { log: silentLogger, version: '0.0.0' });
}

for (const [rest, path] of [
  ['', '/graphql'],
  ['/api/v3', '/api/graphql'],
  ['/api/v3/', '/api/graphql'],
] as const) {
  test(`github / graphql / for a REST API at “${rest}” it is at ${path}, without the repository in the request`, async (t) => {
    const { url, asked } = await scriptedHttp(t, () => ({ json: '{"data": {}}' }));
    await mutate(clientAt(`${url}${rest}`), PLACE, 'minimizeComment', { subjectId: 'PRR_1' }, SIGNAL);
    const [only] = asked;
    assert.equal(only?.path, path);
    const { query, ...more } = Object(only?.body);
    assert.deepEqual(more, { variables: { input: { subjectId: 'PRR_1' } } });
    assert.match(query, /^mutation\(\$input: MinimizeCommentInput!\) \{ minimizeComment\(input: \$input\)/);
  });
}

test('github / graphql / errors with status 200 become the errors of the REST API', async (t) => {
  let type: string | undefined;
  const { url } = await scriptedHttp(t, () => ({
    json: JSON.stringify({ data: null, errors: [{ type, message: 'no' }] }),
  }));
  for (const [said, code] of [
    ['NOT_FOUND', 'github-not-found'],
    ['FORBIDDEN', 'github-forbidden'],
    ['UNPROCESSABLE', 'github-refused'],
    [undefined, 'github-refused'],
  ] as const) {
    type = said;
    const asking = mutate(clientAt(url), PLACE, 'minimizeComment', {}, SIGNAL);
    await assert.rejects(
      asking,
      (error) => error instanceof MeshError && error.code === code && !error.retryable,
      said,
    );
  }
});

for (const status of [200, 502]) {
  test(`github / graphql / a timeout with status ${status} is an outage`, async (t) => {
    const message = 'Something went wrong while executing your query. This may be the result of a timeout.';
    const { url } = await scriptedHttp(t, () => ({
      status,
      json: JSON.stringify({ data: null, errors: [{ message }] }),
    }));
    await assert.rejects(mutate(clientAt(url), PLACE, 'minimizeComment', {}, SIGNAL), { code: 'github-unavailable' });
  });
}
