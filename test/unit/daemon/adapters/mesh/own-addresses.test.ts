import assert from 'node:assert/strict';
import type { NetworkInterfaceInfo } from 'node:os';
import { test } from 'node:test';
import {
  type AddressSources,
  computeOwnAddresses,
  MAX_ADDRESSES,
} from '../../../../../daemon/adapters/mesh/own-addresses.ts';

const v4 = (address: string, internal = false): NetworkInterfaceInfo =>
  ({ address, internal, family: 'IPv4', netmask: '', mac: '', cidr: null }) as const;
const v6 = (address: string): NetworkInterfaceInfo =>
  ({ address, internal: false, family: 'IPv6', netmask: '', mac: '', cidr: null, scopeid: 0 }) as const;

const SERVER: AddressSources = {
  listen: { host: '0.0.0.0', port: 7946 },
  announce: [],
  interfaces: {
    lo: [v4('127.0.0.1', true)],
    docker0: [v4('172.17.0.1')],
    eth0: [v4('10.0.0.5'), v6('fe80::1'), v6('fd00::5')],
    wlan0: [v4('192.168.1.7'), v4('169.254.3.4')],
  },
  observed: [],
};

interface Case {
  readonly id: string;
  readonly sources: Partial<AddressSources>;
  readonly announced: readonly string[];
}

const cases: readonly Case[] = [
  {
    id: 'on a server: the interfaces, container bridges last',
    sources: {},
    announced: ['/ip4/10.0.0.5/tcp/7946', '/ip4/192.168.1.7/tcp/7946', '/ip4/172.17.0.1/tcp/7946'],
  },
  {
    id: 'listening on both families: addresses of both',
    sources: { listen: { host: '::', port: 1 }, interfaces: { eth0: SERVER.interfaces.eth0 } },
    announced: ['/ip4/10.0.0.5/tcp/1', '/ip6/fd00::5/tcp/1'],
  },
  {
    id: 'in a container: also the addresses that peers observed',
    sources: { interfaces: { eth0: [v4('172.17.0.2')] }, observed: [{ host: '192.168.1.9', port: 17946 }] },
    announced: ['/ip4/172.17.0.2/tcp/7946', '/ip4/192.168.1.9/tcp/17946'],
  },
  {
    id: 'listening on one interface: only that one',
    sources: { listen: { host: '10.0.0.5', port: 7946 }, observed: [{ host: '192.168.1.9', port: 7946 }] },
    announced: ['/ip4/10.0.0.5/tcp/7946'],
  },
  {
    id: 'listening on loopback: only loopback',
    sources: { listen: { host: '127.0.0.1', port: 7946 } },
    announced: ['/ip4/127.0.0.1/tcp/7946'],
  },
  {
    id: 'listening at a name: that name',
    sources: { listen: { host: 'node-1.example', port: 7946 } },
    announced: ['/dns4/node-1.example/tcp/7946'],
  },
  {
    id: 'configured addresses: nothing else',
    sources: { announce: ['/dns4/mesh.example/tcp/443', '/ip4/10.9.9.9/tcp/7946/p2p/12D3KooW'] },
    announced: ['/dns4/mesh.example/tcp/443', '/ip4/10.9.9.9/tcp/7946'],
  },
  {
    id: 'without a network: loopback, for the nodes on this machine',
    sources: { interfaces: { lo: [v4('127.0.0.1', true)], eth0: [v6('fe80::1')] } },
    announced: ['/ip4/127.0.0.1/tcp/7946'],
  },
];

for (const { id, sources, announced } of cases) {
  test(`mesh / own addresses / ${id}`, () =>
    assert.deepEqual(computeOwnAddresses({ ...SERVER, ...sources }), announced));
}

test('mesh / own addresses / are limited to what a peer tries', () => {
  const eth0 = Array.from({ length: 30 }, (_, i) => v4(`10.0.0.${i + 1}`));
  assert.equal(computeOwnAddresses({ ...SERVER, interfaces: { eth0 } }).length, MAX_ADDRESSES);
});
