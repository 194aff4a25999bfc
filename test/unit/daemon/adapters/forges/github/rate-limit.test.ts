import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RateLimit } from '../../../../../../daemon/adapters/forges/github/rate-limit.ts';
import { MeshError } from '../../../../../../protocols/errors.ts';
import { manualRuntime } from '../../../../../fakes/manual-runtime.ts';

const WALL = 1_700_000_000_000;
const inSeconds = (seconds: number) => String(WALL / 1_000 + seconds);
const errorWith = (status: number, headers: object, message = '') =>
  Object.assign(new Error(message), { status, response: { headers } });

/** Returns how long nothing is sent after an answer, in milliseconds; 0 if requests continue. */
function closedFor(limit: RateLimit, answer: unknown): number {
  try {
    limit.update(answer, 'GET /x');
    limit.check('GET /x');
    return 0;
  } catch (error) {
    assert.ok(error instanceof MeshError && error.code === 'github-rate-limited' && error.retryable, String(error));
    return (error.retryAt ?? 0) - WALL;
  }
}

/** https://docs.github.com/rest/using-the-rest-api/rate-limits-for-the-rest-api#exceeding-the-rate-limit */
const SPENT = { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': inSeconds(3_000) };
/** https://docs.github.com/graphql/overview/rate-limits-and-query-limits-for-the-graphql-api#exceeding-the-rate-limit */
const graphql = (error: object, headers: object = {}) => ({ status: 200, headers, data: { errors: [error] } });
const CASES: readonly { readonly id: string; readonly answer: unknown; readonly seconds: number }[] = [
  {
    id: 'a normal response',
    answer: { status: 200, headers: { 'x-ratelimit-remaining': '59' }, data: [] },
    seconds: 0,
  },
  { id: 'the last request of this hour', answer: { status: 200, headers: SPENT, data: [] }, seconds: 3_000 },
  { id: '403 with nothing remaining', answer: errorWith(403, SPENT), seconds: 3_000 },
  { id: '429 with nothing remaining', answer: errorWith(429, SPENT), seconds: 3_000 },
  { id: '403 with retry-after', answer: errorWith(403, { 'retry-after': '77' }), seconds: 77 },
  { id: 'both: retry-after comes first', answer: errorWith(429, { ...SPENT, 'retry-after': '77' }), seconds: 77 },
  {
    id: '403 with only a message',
    answer: errorWith(403, {}, 'You have exceeded a secondary rate limit.'),
    seconds: 60,
  },
  { id: '403 for another reason', answer: errorWith(403, {}, 'Resource not accessible by integration'), seconds: 0 },
  { id: '404', answer: errorWith(404, {}), seconds: 0 },
  {
    id: 'GraphQL',
    answer: graphql({ type: 'RATE_LIMITED', message: 'API rate limit exceeded' }, SPENT),
    seconds: 3_000,
  },
  { id: 'the secondary limit of GraphQL', answer: graphql({ message: 'a secondary rate limit' }), seconds: 60 },
  { id: 'another error of GraphQL', answer: graphql({ type: 'NOT_FOUND', message: 'no' }), seconds: 0 },
  {
    id: 'our clock being five minutes slow',
    answer: errorWith(403, { ...SPENT, date: new Date(WALL + 300_000).toUTCString() }),
    seconds: 2_700,
  },
  {
    id: 'a reset time in the past',
    answer: errorWith(403, { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': inSeconds(-5) }),
    seconds: 60,
  },
  { id: 'an error without a response', answer: new Error('connection refused'), seconds: 0 },
];
for (const { id, answer, seconds } of CASES) {
  test(`github / rate limit / ${id}: ${seconds === 0 ? 'requests continue' : `nothing is sent for ${seconds} s`}`, () => {
    assert.equal(closedFor(new RateLimit(manualRuntime({ wall: WALL })), answer), seconds * 1_000);
  });
}

test('github / rate limit / waits longer each time for a limit without a duration, until a request succeeds', async () => {
  const runtime = manualRuntime({ wall: WALL });
  const limit = new RateLimit(runtime);
  const again = async () => {
    const ms = closedFor(limit, errorWith(429, {})) - runtime.monotonic();
    await runtime.advance(ms);
    limit.check('GET /x');
    return ms / 1_000;
  };
  assert.deepEqual([await again(), await again(), await again()], [60, 120, 240]);
  limit.update({ status: 200, headers: {} }, 'GET /x');
  assert.equal(await again(), 60);
});

const REQUESTS = [
  'GET /user',
  'POST /graphql',
  'POST /repos/{owner}/{repo}/issues',
  'POST /repos/{owner}/{repo}/check-runs',
] as const;
const [READ, GRAPHQL, CREATION, CHECK] = REQUESTS;
for (const { id, request, answer, closed } of [
  { id: 'the hourly limit of REST', request: READ, answer: errorWith(403, SPENT), closed: [READ, CREATION, CHECK] },
  {
    id: 'the hourly limit of GraphQL',
    request: GRAPHQL,
    answer: graphql({ message: 'rate limit' }, SPENT),
    closed: [GRAPHQL],
  },
  { id: 'a secondary limit', request: GRAPHQL, answer: errorWith(403, { 'retry-after': '9' }), closed: REQUESTS },
  { id: 'too quickly', request: CREATION, answer: errorWith(422, {}, 'was submitted too quickly'), closed: [CREATION] },
]) {
  test(`github / rate limit / ${id} stops only the requests that it is for`, () => {
    const limit = new RateLimit(manualRuntime({ wall: WALL }));
    const waiting = new Map(REQUESTS.map((each) => [each, limit.limitSignal(each)]));
    assert.throws(() => limit.update(answer, request), { code: 'github-rate-limited' });
    for (const [each, reached] of waiting) {
      const isClosed = closed.some((other) => other === each);
      assert.equal(reached.aborted, isClosed, each);
      if (isClosed) assert.throws(() => limit.check(each), { code: 'github-rate-limited' });
      else assert.doesNotThrow(() => limit.check(each));
    }
  });
}

for (const [request, remaining, count, waitS] of [
  ['GET /x', 2_501, 300, 0],
  ['GET /x', undefined, 1, 0],
  ['GET /x', 2_500, 1, 600],
  ['POST /graphql', 2_500, 1, 600],
  ['GET /search/issues', 0, 1, 0],
  ['POST /repos/o/r/issues', 4_000, 249, 0],
  ['POST /repos/o/r/issues', 4_000, 250, 3_600],
] as const) {
  test(`github / rate limit / background work waits ${waitS} s after ${count} ${request}, ${remaining} left`, () => {
    let now = 0;
    const limit = new RateLimit({ monotonic: () => now, wall: () => WALL + now });
    const headers = {
      'x-ratelimit-limit': 5_000,
      'x-ratelimit-remaining': remaining,
      'x-ratelimit-reset': inSeconds(600),
    };
    for (let i = 0; i < count; i++) limit.recordRequest(request);
    limit.update({ status: 200, headers }, request);
    limit.check('POST /repos/o/r/pulls/1/reviews');
    now = Math.max(0, waitS * 1_000 - 1);
    assert.equal(limit.hasSpareQuota(), waitS === 0);
    now += 1;
    assert.ok(limit.hasSpareQuota());
  });
}
