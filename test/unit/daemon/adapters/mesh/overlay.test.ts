import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { Headscale } from '../../../../../daemon/adapters/mesh/overlay/headscale.ts';
import { type ControlServer, MachineList } from '../../../../../daemon/adapters/mesh/overlay/machine-list.ts';
import { selectNodeAddresses } from '../../../../../daemon/adapters/mesh/overlay/machines.ts';
import { Overlay } from '../../../../../daemon/adapters/mesh/overlay/overlay.ts';
import { Tailscaled } from '../../../../../daemon/adapters/mesh/overlay/tailscaled.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

const GENERAL = 'tag:mindmesh-general';
const ORCHESTRATOR = 'tag:mindmesh-orchestrator';
const wanted = { tags: [GENERAL, ORCHESTRATOR], org: 'acme', isOwn: true, port: 7946 };
const machine = (addresses: readonly string[], ...tags: readonly string[]) => ({ addresses, tags });

const MACHINES = {
  'a tagged machine is called': [machine(['100.64.0.2', 'fd7a:115c:a1e0::2'], GENERAL), ['100.64.0.2']],
  'one with only IPv6 too': [machine(['fd7a:115c:a1e0::2'], GENERAL), ['fd7a:115c:a1e0::2']],
  'a machine without a tag is never called': [machine(['100.64.0.2']), []],
  'nor one with other tags': [machine(['100.64.0.2'], 'tag:printer'), []],
  'nor one of another org': [machine(['100.64.0.2'], GENERAL, 'tag:org-globex'), []],
  'one of the own org is': [machine(['100.64.0.2'], GENERAL, 'tag:org-acme'), ['100.64.0.2']],
  'addresses outside the overlay are ignored': [
    machine(['10.0.0.1', '192.0.2.1', '100.64.0.9'], GENERAL),
    ['100.64.0.9'],
  ],
  'a machine with none inside it is left out': [machine(['192.168.1.1', 'fd00::1'], GENERAL), []],
} as const;

describe('mesh / overlay / machines', () => {
  for (const [name, [given, addresses]] of Object.entries(MACHINES)) {
    test(name, () => {
      assert.deepEqual(
        selectNodeAddresses([given], wanted),
        addresses.map((host) => ({ host, port: 7946 })),
      );
    });
  }
});

describe('mesh / overlay / list', () => {
  function changing() {
    const runtime = manualRuntime();
    let answer: readonly string[] | Error = ['100.64.0.2'];
    let changed = () => {};
    let asked = 0;
    const server: ControlServer = {
      name: 'server',
      machines: async () => {
        asked++;
        if (answer instanceof Error) throw answer;
        return answer.map((address) => machine([address], GENERAL));
      },
      watch: (listener) => {
        changed = listener;
        return new Promise(() => {});
      },
    };
    const list = new MachineList(server, { runtime });
    const addresses = async () => (await list.getFresh()).flatMap((each) => each.addresses);
    return {
      list,
      runtime,
      addresses,
      changed: () => changed(),
      asked: () => asked,
      set: (next: readonly string[] | Error) => {
        answer = next;
      },
    };
  }

  test('is fetched again after a hint, and every 30 s without one', async () => {
    const { runtime, addresses, changed, asked, set } = changing();
    assert.deepEqual(await addresses(), ['100.64.0.2']);
    set(['100.64.0.3']);
    assert.deepEqual([await addresses(), asked()], [['100.64.0.2'], 1]);
    changed();
    assert.deepEqual([await addresses(), asked()], [['100.64.0.3'], 2]);
    set(['100.64.0.4']);
    await runtime.advance(30_000);
    assert.deepEqual(await addresses(), ['100.64.0.4']);
  });

  test('counts while the server cannot be asked, and before the first answer its problem is told', async () => {
    const { list, addresses, changed, set } = changing();
    set(new Error('it is away'));
    await assert.rejects(addresses(), /it is away/);
    set(['100.64.0.2']);
    await addresses();
    set(new Error('it is away'));
    changed();
    assert.deepEqual(await addresses(), ['100.64.0.2']);
    assert.equal(list.problem, 'it is away');
    set(['100.64.0.2']);
    await addresses();
    assert.equal(list.problem, undefined);
  });

  test('a partner without an address is looked for on machines with its tag', async () => {
    const machines = [
      machine(['100.64.0.2'], ORCHESTRATOR, 'tag:org-globex'),
      machine(['100.64.0.3'], GENERAL, 'tag:org-globex'),
      machine(['100.64.0.4'], ORCHESTRATOR),
    ];
    const servers = [{ name: 'server', machines: async () => machines }];
    const options = { org: 'acme', tags: wanted.tags, port: 7946, borderPort: 7947 };
    const overlay = new Overlay(options, { servers, runtime: manualRuntime() });
    assert.deepEqual(overlay.findBorders('globex'), []);
    assert.deepEqual(await overlay.sources()[0]?.addresses(), [{ host: '100.64.0.4', port: 7946 }]);
    assert.deepEqual(overlay.findBorders('globex'), [{ host: '100.64.0.2', port: 7947 }]);
  });
});

/** The answers that tailscaled and Headscale give in trouble. Their normal ones are tried with the real programs. */
describe('mesh / overlay / trouble', () => {
  const ends: (() => Promise<unknown>)[] = [];
  after(() => Promise.all(ends.map((end) => end())));

  async function listening(answer: RequestListener, at: string | number): Promise<{ port: number }> {
    const server = createServer(answer);
    await new Promise<void>((resolve) =>
      server.listen(typeof at === 'number' ? { port: at, host: '127.0.0.1' } : { path: at }, resolve),
    );
    ends.push(() => new Promise((resolve) => server.close(resolve)));
    const address = server.address();
    return { port: typeof address === 'object' && address !== null ? address.port : 0 };
  }

  test('a tailscaled that is missing or logged out says what to do', async () => {
    const socket = join(tmpdir(), `tailscaled-${process.pid}.sock`);
    ends.push(() => rm(socket, { force: true }));
    const tailscaled = new Tailscaled(socket);
    await assert.rejects(tailscaled.machines(), /start tailscaled.*overlay\.tailscaled/);
    await listening(
      (_request, response) => response.end(JSON.stringify({ BackendState: 'NeedsLogin', Peer: null })),
      socket,
    );
    await assert.rejects(tailscaled.machines(), /not connected \(NeedsLogin\): run `tailscale up`/);
  });

  test('a peer relay is named by its address, not by the preferred region', async () => {
    const socket = join(tmpdir(), `tailscaled-relay-${process.pid}.sock`);
    const status = { BackendState: 'Running', Peer: { key: { Relay: 'fra', PeerRelay: '192.0.2.1:7777:vni:1' } } };
    await listening((_request, response) => response.end(JSON.stringify(status)), socket);
    const [peer] = await new Tailscaled(socket).machines();
    assert.deepEqual(peer?.way, { way: 'relay', relay: '192.0.2.1:7777:vni:1' });
  });

  test('the tag of the org is suspected if tailscaled does not list it, or a tailnet address does not respond', async () => {
    const options = { org: 'acme', tags: wanted.tags, port: 7946, borderPort: 7947 };
    const socket = join(tmpdir(), `tailscaled-tags-${process.pid}.sock`);
    const status = { BackendState: 'Running', Self: {} };
    await listening((_request, response) => response.end(JSON.stringify(status)), socket);
    const tailscaled = new Tailscaled(socket);
    const overlay = new Overlay(options, { servers: [tailscaled], runtime: manualRuntime() });
    const unreached = ['/ip4/100.64.0.2/tcp/7946'];
    assert.equal(overlay.suspectTag(['tailscaled', '/ip4/10.0.0.2/tcp/7946', '/dns4/mesh/tcp/7946']), undefined);
    assert.deepEqual(overlay.suspectTag(unreached), { name: 'tag:org-acme', isMissing: false });
    await tailscaled.machines();
    assert.deepEqual(overlay.suspectTag([]), { name: 'tag:org-acme', isMissing: true });
    status.Self = { Tags: ['tag:org-acme'] };
    await tailscaled.machines();
    assert.equal(overlay.suspectTag(unreached), undefined);
  });

  test('a Headscale that refuses the key, or is something else, says so', async () => {
    let status = 401;
    const { port } = await listening((_request, response) => response.writeHead(status).end('{}'), 0);
    const headscale = new Headscale(`http://127.0.0.1:${port}`, () => 'key');
    await assert.rejects(headscale.machines(), /rejected the API key: .*headscale apikeys create/);
    status = 200;
    await assert.rejects(headscale.machines(), /not from Headscale/);
  });
});
