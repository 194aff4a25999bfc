import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { createApp, type Routes } from '../../daemon/web/http/app.ts';
import { createSocketAuth } from '../../daemon/web/http/auth/auth.ts';
import { type Caller, formatActorName } from '../../daemon/web/http/auth/caller.ts';
import { createNodeServer, HTTP_LIMITS } from '../../daemon/web/http/node-server.ts';
import { aggregatorRoutes } from '../../daemon/web/http/routes/aggregator.ts';
import { generalRoutes } from '../../daemon/web/http/routes/general.ts';
import { operatorRoutes } from '../../daemon/web/http/routes/operator.ts';
import { orchestratorRoutes } from '../../daemon/web/http/routes/orchestrator.ts';
import { includesRole, TOKEN_ROLES, type TokenRole } from '../../protocols/api/access.ts';
import { OPERATOR_API } from '../../protocols/api/operator-api.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { EVENT_ID, eventFact } from '../fakes/facts.ts';
import { generalApi, operatorApi, orchestratorApi } from '../fakes/http-apis.ts';
import { silentLogger, silentMeter } from '../fakes/runtime-lite.ts';
import { call, loggedRuntime } from '../support/http.ts';
import { BEARER, serveRoutes } from '../support/http-servers.ts';

const STATS = {
  total_events: 0,
  event_types: {},
  recent_events: [],
  deliveries: { accepted: 0, duplicate: 0, ping: 0, 'not-ours': 0, refused: 0 },
};
const ALL: readonly Routes[] = [
  aggregatorRoutes({ stats: async () => STATS, take: async () => ({ eventId: EVENT_ID, isNew: false }) }),
  orchestratorRoutes(orchestratorApi()),
  generalRoutes(generalApi()),
  operatorRoutes(operatorApi(), 'unmasked'),
];

/** Tokens that are called like their roles. */
const tokens = {
  find: (token: string) => {
    const role = TOKEN_ROLES.find((each) => each === token);
    return role && { name: `${role}s-token`, role };
  },
};
const as = (role: TokenRole) => ({ authorization: `Bearer ${role}` });

interface Operation {
  readonly security: readonly { readonly token: readonly TokenRole[] }[];
}

test('http / access / every route that is not open names a role, and refuses the ones below (T8)', async (t) => {
  const { url } = await serveRoutes(t, { routes: ALL, tokens });
  const { paths } = (await call(`${url}/docs/openapi.json`, { headers: as('viewer') })).json();
  const needed = Object.entries(Object(paths)).flatMap(([path, item]) =>
    Object.entries(Object(item) as Record<string, Operation>).flatMap(([method, { security }]) =>
      security.slice(0, 1).map(({ token: [role = assert.fail(path)] }) => {
        const admitted = security.flatMap(({ token }) => token);
        return { path, method: method.toUpperCase(), role, admitted };
      }),
    ),
  );
  assert.ok(needed.length > 40);
  for (const { path, method, role, admitted } of needed) {
    for (const lower of TOKEN_ROLES.filter((each) => !admitted.some((one) => includesRole(each, one)))) {
      const answer = await call(url + path.replace(/[{}]/g, ''), { method, headers: as(lower) });
      assert.equal(answer.status, 403, `${method} ${path} as ${lower}`);
      const { code, detail, fix } = answer.json();
      const says = `token ${lower}s-token has the role ${lower}, but this requires the role ${role}`;
      assert.deepEqual([code, detail], ['role-missing', says]);
      assert.match(String(fix), new RegExp(`Ask an admin .*--role ${role}`));
    }
  }
});

/** What must not slip to a lower role. */
const LEAST: Readonly<Record<TokenRole, readonly string[]>> = {
  viewer: ['GET /v1/status', 'GET /v1/config', 'GET /metrics', 'GET /v1/events/tail', 'POST /v1/routes/test'],
  operator: [
    ...[
      'POST /v1/dlq/retry',
      'POST /v1/dlq/drop',
      'POST /v1/dlq/retry-all',
      'POST /v1/dlq/drop-all',
      'POST /v1/replay',
      'POST /v1/sessions/order',
      'POST /distribute',
    ],
    ...['POST /v1/approvals/say', 'POST /v1/runs/want', 'POST /v1/runs/render', 'POST /events', 'POST /process'],
    'PUT /generals/{cluster}/{name}/status',
  ],
  admin: ['GET /v1/tokens', 'POST /v1/tokens', 'POST /v1/tokens/revoke'],
  applier: ['POST /v1/definitions', 'POST /v1/generals/run'],
};

test('http / access / viewers read, operators act on work, admins manage tokens', async (t) => {
  const { url } = await serveRoutes(t, { routes: ALL, tokens });
  const { paths } = (await call(`${url}/docs/openapi.json`, { headers: BEARER })).json();
  for (const role of TOKEN_ROLES) {
    for (const route of LEAST[role]) {
      const [method = '', path = ''] = route.split(' ');
      const operation: Operation = Object(paths)[path]?.[method.toLowerCase()] ?? assert.fail(route);
      assert.deepEqual(operation.security, [{ token: [role] }], route);
    }
  }
  // All that only reads is open to viewers, except tokens, unmasked files, what other orgs sent, and what calls other services.
  const closed = Object.values(OPERATOR_API).filter(({ method, access }) => method === 'GET' && access !== 'viewer');
  assert.deepEqual(closed.map(({ path, access }) => `${access} ${path}`).sort(), [
    'admin /v1/tokens',
    'operator /v1/definitions/files',
    'operator /v1/doctor',
    'operator /v1/orgs/text',
    'operator /v1/schedule/check',
  ]);
});

test('http / access / operators send events in their own name, and only admins whole ones, with an actor', async (t) => {
  const { url } = await serveRoutes(t, { routes: ALL, tokens });
  const { record } = eventFact();
  const whole = record.type === 'event' ? record.event : assert.fail('no event');
  const said = { type: 'pr_created', repository: 'acme/app', user: 'octocat', metadata: {} };
  const statusOf = async (role: TokenRole, event: unknown) => {
    const headers = { ...as(role), 'content-type': 'application/json' };
    return (await call(`${url}/distribute`, { method: 'POST', headers, body: JSON.stringify({ event }) })).status;
  };
  assert.deepEqual([await statusOf('operator', said), await statusOf('operator', whole)], [200, 403]);
  assert.equal(await statusOf('admin', whole), 200);
});

test('http / access / a route without a role cannot be served', () => {
  const routes: Routes = (app) => {
    app.get('/forgotten', { schema: {} }, () => 'secrets');
  };
  const createServer = () =>
    createNodeServer({
      limits: HTTP_LIMITS,
      log: loggedRuntime().runtime.log,
      handle: () => {},
      isStopping: () => false,
    });
  const app = createApp(
    { surface: 'test', version: '0' },
    {
      routes: [routes],
      authenticate: createSocketAuth(),
      log: silentLogger,
      meter: silentMeter,
      createServer,
      redact: maskSecrets,
    },
  );
  return assert.rejects(async () => app.ready(), /GET \/forgotten has no access role/);
});

const CI: Caller = { role: 'operator', name: 'ci', proof: 'token ci' };
const names: readonly { id: string; claimed?: string; recorded: string }[] = [
  { id: 'nobody is named', recorded: 'ci' },
  { id: 'the caller names itself', claimed: 'ci', recorded: 'ci' },
  { id: 'the caller names somebody else', claimed: 'ada', recorded: 'ada, by token ci' },
  { id: 'the caller makes up a proof', claimed: 'ada, by token ada', recorded: 'ada, by token ada, by token ci' },
];
for (const { id, claimed, recorded } of names) {
  test(`http / access / record / ${id}: ${recorded}`, () => {
    assert.equal(formatActorName(CI, claimed), recorded);
  });
}

test('http / access / an approval names its token, or the user of the socket, and so does the audit', async (t) => {
  const acts: unknown[] = [];
  const api = {
    ...operatorApi(),
    onAction: async ({ name, by }: { readonly name: string; readonly by: string }) => {
      acts.push([name, by]);
    },
  };
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-access-'));
  t.after(() => rm(dir, { recursive: true, force: true }));
  const routes = [operatorRoutes(api, 'unmasked')];
  const port = await serveRoutes(t, { routes, tokens });
  const socket = await serveRoutes(t, { routes, address: { path: join(dir, 'mm.sock') } });
  const { path } = OPERATOR_API.approve;
  const approve = async (target: string, by?: string) => {
    const body = JSON.stringify({ subject: 'acme/app#7', verdict: 'approved', ...(by !== undefined && { by }) });
    const headers = { 'content-type': 'application/json', ...as('operator') };
    return (await call(target, { method: 'POST', headers, body })).json().by;
  };
  const { username } = userInfo();
  const recorded = [
    await approve(port.url + path),
    await approve(port.url + path, 'ada'),
    await approve(`${socket.url}:${path}`),
    await approve(`${socket.url}:${path}`, `${username}-2`),
  ];
  assert.deepEqual(recorded, [
    'operators-token',
    'ada, by token operators-token',
    username,
    `${username}-2, by the socket of ${username}`,
  ]);
  await call(port.url + OPERATOR_API.status.path, { headers: as('operator') });
  assert.deepEqual(
    acts,
    recorded.map((by) => ['approve', by]),
  );
});
