import assert from 'node:assert/strict';
import { createPublicKey, verify } from 'node:crypto';
import { type TestContext, test } from 'node:test';
import { type GitHub, GitHubClient } from '../../../../../../daemon/adapters/forges/github/client.ts';
import type { GitHubOptions } from '../../../../../../daemon/adapters/forges/github/github-options.ts';
import { Secret } from '../../../../../../daemon/node/config/secret.ts';
import { type ErrorCode, MeshError } from '../../../../../../protocols/errors.ts';
import { manualRuntime } from '../../../../../fakes/manual-runtime.ts';
import { type Asked, type ScriptedAnswer, scriptedHttp } from '../../../../../support/scripted-http.ts';
import { drawPrivateKey } from '../../../../../support/seeded-data.ts';

const TOKEN = 'ghp_0123456789abcdef';
const { log } = manualRuntime();

async function clientTo(t: TestContext, answer: (asked: Asked) => ScriptedAnswer, options: GitHubOptions = {}) {
  const server = await scriptedHttp(t, answer);
  const credential = options.app ? {} : { token: new Secret(TOKEN, 'test') };
  const github = new GitHubClient(
    { baseUrl: server.url, throttle: false, retryBaseMs: 1, ...credential, ...options },
    { log, version: '1.2.3' },
  );
  return { ...server, github };
}

async function failureOf(
  github: GitHub,
  route = 'GET /repos/{owner}/{repo}',
  signal?: AbortSignal,
): Promise<MeshError> {
  const error = await github.request(route, { owner: 'o', repo: 'r' }, signal).then(
    () => assert.fail('it answered'),
    (caught: unknown) => caught,
  );
  assert.ok(error instanceof MeshError, String(error));
  assert.ok(!error.message.includes(TOKEN), 'the token stays secret');
  return error;
}

test('github / client / fills in the route and sends the token and the user agent', async (t) => {
  const { github, asked } = await clientTo(t, () => ({ status: 201, json: '{"id": 7}' }));
  const reply = await github.request('POST /repos/{owner}/{repo}/issues/{issue_number}/comments', {
    owner: 'o',
    repo: 'r',
    issue_number: 3,
    body: 'well done',
  });
  assert.deepEqual([reply.status, reply.data], [201, { id: 7 }]);
  assert.deepEqual([asked[0]?.method, asked[0]?.path], ['POST', '/repos/o/r/issues/3/comments']);
  assert.deepEqual(asked[0]?.body, { body: 'well done' });
  assert.equal(asked[0]?.headers.authorization, `token ${TOKEN}`);
  assert.match(asked[0]?.headers['user-agent'] ?? '', /^mindmesh\/1\.2\.3 /);
});

test('github / client / a changed token or key is used for the next request', async (t) => {
  const token = new Secret(TOKEN, 'test', async () => 'ghp_new');
  const { github, asked } = await clientTo(t, () => ({}), { token });
  await github.request('GET /user');
  await token.renew(() => {});
  await github.request('GET /user');
  assert.deepEqual(
    asked.map(({ headers }) => headers.authorization),
    [`token ${TOKEN}`, 'token ghp_new'],
  );
  assert.equal(await github.gitToken('one/a'), 'ghp_new');
  const key = new Secret('none', 'test', async () => privateKey);
  const { github: app } = await clientTo(t, appServer, { app: { id: 1, privateKey: key } });
  assert.equal((await failureOf(app)).code, 'github-unauthorized');
  await key.renew(() => {});
  assert.equal(await app.gitToken('one/a'), 'ghs_11');
});

test('github / client / accepts a base address with a path, as of an Enterprise Server', async (t) => {
  const server = await scriptedHttp(t, () => ({}));
  const options = { baseUrl: `${server.url}/api/v3/`, token: new Secret(TOKEN, 'test'), throttle: false };
  await new GitHubClient(options, { log, version: '1' }).request('GET /user');
  assert.equal(server.asked[0]?.path, '/api/v3/user');
});

test('github / client / keeps integers beyond 2⁵³ exact', async (t) => {
  const { github } = await clientTo(t, () => ({ json: '{"id": 210811060417789953}' }));
  assert.deepEqual((await github.request('GET /user')).data, { id: 210_811_060_417_789_953n });
});

const SOON = String(Math.floor(Date.now() / 1_000) + 600);
const FAILURES: readonly {
  readonly id: string;
  readonly answer: ScriptedAnswer;
  readonly code: ErrorCode;
  readonly says?: RegExp;
}[] = [
  { id: '401', answer: { status: 401, json: '{"message":"Bad credentials"}' }, code: 'github-unauthorized' },
  { id: '403', answer: { status: 403, json: '{"message":"Resource not accessible"}' }, code: 'github-forbidden' },
  {
    id: '404',
    answer: { status: 404, json: '{"message":"Not Found"}' },
    code: 'github-not-found',
    says: /404 for GET \/repos\/o\/r:/,
  },
  {
    id: '422',
    answer: { status: 422, json: '{"message":"Reference already exists"}' },
    code: 'github-refused',
    says: /422: Reference already/,
  },
  { id: '500', answer: { status: 500, json: '{"message":"Oops"}' }, code: 'github-unavailable', says: /500 Oops/ },
  { id: '503', answer: { status: 503, json: '{}' }, code: 'github-unavailable' },
  {
    id: '429',
    answer: { status: 429, headers: { 'retry-after': '77' } },
    code: 'github-rate-limited',
    says: /for the next 77 s/,
  },
  {
    id: '403 with nothing remaining',
    answer: { status: 403, headers: { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': SOON } },
    code: 'github-rate-limited',
    says: /for the next (5\d\d|600) s/,
  },
  {
    id: '403 of the secondary limit',
    answer: { status: 403, json: '{"message":"You have exceeded a secondary rate limit."}' },
    code: 'github-rate-limited',
    says: /for the next 60 s/,
  },
];
for (const { id, answer, code, says = /./ } of FAILURES) {
  for (const throttle of [true, false]) {
    test(`github / client / ${id} is ${code}, ${throttle ? 'with' : 'without'} throttling`, async (t) => {
      const { github } = await clientTo(t, () => answer, { throttle });
      const error = await failureOf(github);
      assert.equal(error.code, code);
      assert.match(error.message, says);
      assert.match(error.message, /GET \/repos\/o\/r\b/);
    });
  }
}

test('github / client / a GraphQL query does not wait between writes, but a mutation does', async (t) => {
  const clock = manualRuntime();
  const server = await scriptedHttp(t, () => ({}));
  const options = { baseUrl: server.url, token: new Secret(TOKEN, 'test') };
  const github = new GitHubClient(options, { log, version: '1', clock });
  await github.request('POST /graphql', { query: 'mutation { a }' });
  const second = github.request('POST /graphql', { query: 'mutation { b }' });
  await github.request('POST /graphql', { query: 'query { c }' });
  assert.deepEqual(server.asked.at(-1)?.body, { query: 'query { c }' });
  assert.equal(server.asked.length, 2);
  await clock.advance(1_000);
  await second;
});

test('github / client / retries reads after 502, but never writes', async (t) => {
  let failures = 2;
  const { github, asked } = await clientTo(t, () => (failures-- > 0 ? { status: 502 } : { json: '[]' }));
  assert.deepEqual((await github.request('GET /user')).data, []);
  assert.equal(asked.length, 3);
  failures = 1;
  assert.equal((await failureOf(github, 'POST /repos/{owner}/{repo}/issues')).code, 'github-unavailable');
  assert.equal(asked.length, 4);
});

for (const throttle of [true, false]) {
  test(`github / client / sends nothing during a rate limit of 50 minutes, ${throttle ? 'with' : 'without'} throttling`, async (t) => {
    const clock = manualRuntime();
    const reset = clock.wall() + 3_000_000;
    const spent = { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': String(reset / 1_000) };
    const server = await scriptedHttp(t, () => (clock.wall() < reset ? { status: 403, headers: spent } : {}));
    const options = { baseUrl: server.url, token: new Secret(TOKEN, 'test'), retryBaseMs: 1, throttle };
    const github = new GitHubClient(options, { log, version: '1', clock });
    // Requests that are still waiting fail too.
    const writes = ['PATCH', 'POST', 'PUT'].map((method) => failureOf(github, `${method} /repos/{owner}/{repo}`));
    for (const { code, retryAt } of await Promise.all(writes)) {
      assert.deepEqual([code, retryAt], ['github-rate-limited', reset]);
    }
    const sent = server.asked.length;
    assert.equal(sent, throttle ? 1 : 3);
    await clock.advance(2_999_999);
    const { code, message } = await failureOf(github);
    assert.deepEqual([code, server.asked.length], ['github-rate-limited', sent]);
    assert.match(message, /for the next 1 s/);
    await clock.advance(1);
    await github.request('GET /user');
    assert.equal(server.asked.length, sent + 1);
  });
}

test('github / client / does not retry before the time that a 503 response names', async (t) => {
  const answer = { status: 503, headers: { 'retry-after': '120' } };
  const clock = manualRuntime();
  const server = await scriptedHttp(t, () => answer);
  const options = { baseUrl: server.url, token: new Secret(TOKEN, 'test'), retryBaseMs: 1 };
  const { code, retryAt } = await failureOf(new GitHubClient(options, { log, version: '1', clock }));
  assert.deepEqual([code, retryAt, server.asked.length], ['github-unavailable', clock.wall() + 120_000, 1]);
});

test('github / client / reports a refused connection, a timeout and an aborted request', async (t) => {
  const gone = new GitHubClient(
    { baseUrl: 'http://127.0.0.1:9', token: new Secret(TOKEN, 'test'), retryBaseMs: 1 },
    { log, version: '1' },
  );
  assert.equal((await failureOf(gone)).code, 'github-unavailable');
  const silent = await scriptedHttp(t, () => new Promise(() => undefined));
  const options = { baseUrl: silent.url, token: new Secret(TOKEN, 'test'), retryBaseMs: 1, throttle: false };
  const waiting = new GitHubClient({ ...options, timeoutMs: 20 }, { log, version: '1' });
  assert.match((await failureOf(waiting)).message, /timeout/);
  const patient = new GitHubClient(options, { log, version: '1' });
  assert.match((await failureOf(patient, undefined, AbortSignal.timeout(20))).message, /abort|timeout/);
});

const privateKey = drawPrivateKey('app', 'rsa');
const publicKey = createPublicKey(privateKey);
const APP = { id: 4_711, privateKey: new Secret(privateKey, 'test') };
const EXPIRES = new Date(Date.now() + 3_600_000).toISOString();

/** The routes of Apps, as in https://docs.github.com/rest/apps/apps. */
function appServer({ path }: Asked): ScriptedAnswer {
  const installation = /^\/(?:repos\/(\w+)\/\w+|orgs\/(\w+))\/installation$/.exec(path);
  if (installation) return { json: `{"id": ${(installation[1] ?? installation[2]) === 'one' ? 11 : 22}}` };
  const token = /^\/app\/installations\/(\d+)\/access_tokens$/.exec(path);
  if (token)
    return { status: 201, json: `{"token": "ghs_${token[1]}", "expires_at": "${EXPIRES}", "permissions": {}}` };
  return {};
}

test('github / client / an App signs its own requests and uses the installation of the owner for all others', async (t) => {
  const { github, asked } = await clientTo(t, appServer, { app: APP });
  await github.request('GET /app/hook/deliveries');
  const jwt = /^bearer (.+)$/.exec(asked[0]?.headers.authorization ?? '')?.[1] ?? assert.fail('no bearer token');
  const [head = '', claims = '', signature = ''] = jwt.split('.');
  assert.ok(verify('RSA-SHA256', Buffer.from(`${head}.${claims}`), publicKey, Buffer.from(signature, 'base64url')));
  assert.equal(JSON.parse(Buffer.from(claims, 'base64url').toString()).iss, 4_711);
  const as = async (parameters: Record<string, string>) => {
    const before = asked.length;
    await github.request('repo' in parameters ? 'GET /repos/{owner}/{repo}' : 'GET /orgs/{org}/hooks', parameters);
    return [asked.length - before, asked.at(-1)?.headers.authorization];
  };
  assert.deepEqual(await as({ owner: 'one', repo: 'a' }), [3, 'token ghs_11']);
  assert.deepEqual(await as({ owner: 'one', repo: 'b' }), [1, 'token ghs_11']);
  assert.deepEqual(await as({ org: 'two' }), [3, 'token ghs_22']);
});

test('github / client / uses a configured installation without a look-up, and reports an invalid key', async (t) => {
  const { github, asked } = await clientTo(t, appServer, { app: { ...APP, installation: 33 } });
  await github.request('GET /repos/{owner}/{repo}', { owner: 'one', repo: 'a' });
  assert.deepEqual([asked.length, asked.at(-1)?.headers.authorization], [2, 'token ghs_33']);
  const { github: keyless } = await clientTo(t, appServer, {
    app: { id: 'Iv1', privateKey: new Secret('none', 'test') },
  });
  assert.equal((await failureOf(keyless)).code, 'github-unauthorized');
});

test('github / client / a git token of an App opens only one repository', async (t) => {
  const { github, asked } = await clientTo(t, appServer, { app: APP });
  assert.equal(await github.gitToken('one/a'), 'ghs_11');
  assert.deepEqual(asked.at(-1)?.body, { repositories: ['a'], permissions: { contents: 'write' } });
  const before = asked.length;
  assert.deepEqual([await github.gitToken('one/a'), asked.length], ['ghs_11', before]);
  await github.gitToken('one/b', 'read');
  assert.deepEqual(asked.at(-1)?.body, { repositories: ['b'], permissions: { contents: 'read' } });
  const { github: byToken } = await clientTo(t, appServer);
  assert.equal(await byToken.gitToken('one/a'), TOKEN);
});

test('github / client / a git token is valid for at least half an hour, because runs push at their end', async (t) => {
  let made = 0;
  const { github } = await clientTo(
    t,
    (asked) => {
      if (!asked.path.endsWith('/access_tokens')) return appServer(asked);
      made += 1;
      const expires = new Date(Date.now() + (made === 1 ? 1_500_000 : 3_600_000)).toISOString();
      return { status: 201, json: `{"token": "ghs_${made}", "expires_at": "${expires}", "permissions": {}}` };
    },
    { app: { ...APP, installation: 33 } },
  );
  assert.deepEqual([await github.gitToken('one/a'), await github.gitToken('one/a')], ['ghs_2', 'ghs_2']);
});

test('github / client / reports why a git token was refused', async (t) => {
  const { github } = await clientTo(
    t,
    (asked) =>
      asked.path.endsWith('/access_tokens')
        ? { status: 422, json: '{"message": "no such permission"}' }
        : appServer(asked),
    { app: APP },
  );
  await assert.rejects(github.gitToken('one/a'), { code: 'github-refused' });
});

test('github / client / looks for a missing installation again later', async (t) => {
  let installed = false;
  const { github } = await clientTo(t, (asked) => (installed ? appServer(asked) : { status: 404 }), { app: APP });
  assert.equal((await failureOf(github)).code, 'github-not-found');
  installed = true;
  assert.equal((await github.request('GET /repos/{owner}/{repo}', { owner: 'one', repo: 'a' })).status, 200);
});

/** An App that was uninstalled and reinstalled, with a new installation id. https://docs.github.com/rest/apps/installations */
function reinstalledServer(now: { id: number }) {
  return ({ path, headers }: Asked): ScriptedAnswer => {
    if (path.endsWith('/installation')) return { json: `{"id": ${now.id}}` };
    const asked = /^\/app\/installations\/(\d+)\/access_tokens$/.exec(path)?.[1];
    if (asked === undefined) {
      const isKnown = headers.authorization === `token ghs_1_${now.id}.a.b`;
      return isKnown ? {} : { status: 401, json: '{"message":"Bad credentials"}' };
    }
    if (Number(asked) !== now.id) return { status: 404, json: '{"message":"Not Found"}' };
    const token = `ghs_1_${asked}.a.b`;
    return { status: 201, json: `{"token": "${token}", "expires_at": "${EXPIRES}", "permissions": {}}` };
  };
}

test('github / client / finds the new installation of a reinstalled App, once, when the old one is refused', async (t) => {
  const now = { id: 11 };
  const { github, asked } = await clientTo(t, reinstalledServer(now), { app: APP });
  const place = { owner: 'one', repo: 'a' };
  await github.request('GET /repos/{owner}/{repo}', place);
  now.id = 12;
  // The package retries with a fresh token until it is known everywhere, so this one must be old.
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 60_000 });
  const before = asked.length;
  assert.equal((await github.request('GET /repos/{owner}/{repo}', place)).status, 200);
  assert.equal(asked.length - before, 4, 'refused, looked for, a token, done');
  assert.equal(await github.gitToken('one/a'), 'ghs_1_12.a.b');
  now.id = 13;
  assert.equal(await github.gitToken('one/b'), 'ghs_1_13.a.b');
  const { github: configured } = await clientTo(t, reinstalledServer(now), { app: { ...APP, installation: 33 } });
  assert.equal((await configured.request('GET /repos/{owner}/{repo}', place)).status, 200);
});

test('github / client / does not look for another installation when a request is refused for other reasons', async (t) => {
  const refusing = (asked: Asked) => (/installation/.test(asked.path) ? appServer(asked) : { status: 404 });
  const { github, asked } = await clientTo(t, refusing, { app: APP });
  assert.equal((await failureOf(github)).code, 'github-not-found');
  assert.equal(asked.length, 3);
});

/** https://docs.github.com/rest/apps/apps#create-an-installation-access-token-for-an-app */
test('github / client / requests the permission for workflows when a push needs it, and names it when it is missing', async (t) => {
  let isGranted = true;
  const answer = (asked: Asked): ScriptedAnswer => {
    const isRefused = !isGranted && JSON.stringify(asked.body ?? '').includes('workflows');
    const message = 'The permissions requested are not granted to this installation.';
    return isRefused ? { status: 422, json: JSON.stringify({ message }) } : appServer(asked);
  };
  const { github, asked } = await clientTo(t, answer, { app: APP });
  assert.equal(await github.gitToken('one/a', 'workflows'), 'ghs_11');
  const permissions = { contents: 'write', workflows: 'write' };
  assert.deepEqual(asked.at(-1)?.body, { repositories: ['a'], permissions });
  isGranted = false;
  await assert.rejects(github.gitToken('one/b', 'workflows'), (error) => {
    assert.ok(error instanceof MeshError && error.code === 'github-permission-missing');
    assert.match(`${error.message} ${error.fix}`, /one\/b.*Workflows: read and write.*installation/);
    return true;
  });
  assert.equal(await github.gitToken('one/b'), 'ghs_11');
});

test('github / client / names the version of the API', async (t) => {
  const { github, asked } = await clientTo(t, () => ({}));
  await github.request('GET /user');
  assert.equal(asked[0]?.headers['x-github-api-version'], '2022-11-28');
});

test('github / client / repeats a read with its ETag, but not under another credential', async (t) => {
  let token = TOKEN;
  const secret = Object.assign(new Secret(TOKEN, 'test'), { reveal: () => token });
  const page = { json: '[1]', headers: { etag: '"one"', link: '<x>; rel="next"' } };
  const answer = ({ headers }: Asked) => (headers['if-none-match'] === '"one"' ? { status: 304 } : page);
  const { github, asked } = await clientTo(t, answer, { token: secret });
  await github.request('GET /user/repos');
  const { status, data, headers } = await github.request('GET /user/repos');
  assert.deepEqual([status, data, headers.link], [200, [1], page.headers.link]);
  token = 'another';
  await github.request('GET /user/repos');
  assert.deepEqual(
    asked.map((each) => each.headers['if-none-match']),
    [undefined, '"one"', undefined],
  );
});

test('github / client / creates at most 500 comments in any hour, and goes on with other requests', async (t) => {
  const clock = manualRuntime();
  const server = await scriptedHttp(t, () => ({}));
  const github = new GitHubClient(
    { baseUrl: server.url, token: new Secret(TOKEN, 'test') },
    { log, version: '1', clock },
  );
  const route = 'POST /repos/{owner}/{repo}/issues/1/comments';
  const comment = () => github.request(route, { owner: 'o', repo: 'r' });
  const began = clock.wall();
  for (let i = 0; i < 500; i++) {
    await comment();
    await clock.advance(2_000);
  }
  const { code, retryAt } = await failureOf(github, route);
  assert.deepEqual([code, retryAt, server.asked.length], ['github-rate-limited', began + 3_600_000, 500]);
  await github.request('PATCH /repos/o/r/issues/comments/1');
  await clock.advance(began + 3_600_000 - clock.wall());
  await comment();
  assert.equal((await failureOf(github, route)).retryAt, began + 3_602_000);
});

test('github / client / knows the spare quota of a token, and of each installation', async (t) => {
  const reset = String(Math.floor(Date.now() / 1_000) + 600);
  const headers = { 'x-ratelimit-limit': '5000', 'x-ratelimit-remaining': '9', 'x-ratelimit-reset': reset };
  const answer = (asked: Asked) => (asked.path === '/repos/one/a' ? { headers } : appServer(asked));
  for (const [app, isSeparate] of [
    [undefined, false],
    [APP, true],
    [{ ...APP, installation: 33 }, false],
  ] as const) {
    const { github } = await clientTo(t, answer, { app });
    assert.ok(github.hasSpareQuota('one/b'));
    for (const owner of ['one', 'two']) await github.request('GET /repos/{owner}/{repo}', { owner, repo: 'a' });
    assert.deepEqual([github.hasSpareQuota('One/b'), github.hasSpareQuota('two/b')], [false, isSeparate]);
  }
});
