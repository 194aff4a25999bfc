import assert from 'node:assert/strict';
import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { createTailnetAuth } from '../../../../../../daemon/web/http/auth/tailnet-auth.ts';

const ADA = '100.64.0.9';
const EVE = '100.64.0.10';
const PRINTER = '100.64.0.11';
const CALLS = 'node-1.tail.example.org';
const LOGINS: Readonly<Record<string, string>> = { [ADA]: 'ada@example.org', [EVE]: 'constructor' };
const authenticate = createTailnetAuth(
  { 'ada@example.org': 'operator' },
  {
    byToken: ({ headers }) =>
      headers.authorization === undefined ? undefined : { role: 'viewer', name: 'ci', proof: 'token ci' },
    isOnTailnet: (address) => address.startsWith('100.64.'),
    whoIs: async (address) => {
      const login = LOGINS[address];
      return login === undefined ? undefined : { login, calls: CALLS };
    },
  },
);

function requestFrom(remoteAddress: string, headers: Readonly<Record<string, string>>): IncomingMessage {
  const request = new IncomingMessage(Object.defineProperty(new Socket(), 'remoteAddress', { value: remoteAddress }));
  Object.assign(request.headers, headers);
  return request;
}

const host = '100.64.0.1:8090';
const CASES = {
  'somebody in the table': [ADA, { host }, 'ada@example.org'],
  'the same over IPv6 sockets': [`::ffff:${ADA}`, { host }, 'ada@example.org'],
  'by the full name of this machine': [ADA, { host: `${CALLS}:8090` }, 'ada@example.org'],
  'by its short name': [ADA, { host: 'Node-1:8090' }, 'ada@example.org'],
  'a page of this node': [ADA, { host, origin: `http://${host}` }, 'ada@example.org'],
  'a token, which counts first': [ADA, { host, authorization: 'Bearer x' }, 'ci'],
  'somebody else': [EVE, { host }, undefined],
  'a machine that belongs to nobody': [PRINTER, { host }, undefined],
  'an address outside the tailnet': ['10.0.0.9', { host }, undefined],
  'a page of another site': [ADA, { host, origin: 'http://evil.example' }, undefined],
  'a site that took the address for its own name': [ADA, { host: 'evil.example:8090' }, undefined],
  'a proxy on the machine of somebody': [ADA, { host, 'x-forwarded-for': '203.0.113.7' }, undefined],
} as const;

for (const [id, [address, headers, name]] of Object.entries(CASES)) {
  test(`http / tailnet auth / ${id}: ${name ?? 'refused'}`, async () => {
    assert.equal((await authenticate(requestFrom(address, headers)))?.name, name);
  });
}
