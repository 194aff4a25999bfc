import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { createSenderResolver } from '../../../../../../daemon/web/http/webhooks/senders.ts';

const PROXIES = ['10.244.0.0/16', 'fd00::/8'];

interface Case {
  readonly id: string;
  readonly proxies?: readonly string[];
  readonly from: string | undefined;
  readonly forwarded?: string;
  readonly sender: string | undefined;
}

const CASES: readonly Case[] = [
  {
    id: 'without proxies nobody is believed',
    proxies: [],
    from: '10.244.0.1',
    forwarded: '1.1.1.1',
    sender: '10.244.0.1',
  },
  { id: 'nor is who is none of them', from: '203.0.113.7', forwarded: '1.1.1.1', sender: '203.0.113.7' },
  { id: 'a proxy says whom it serves', from: '10.244.0.1', forwarded: '203.0.113.7', sender: '203.0.113.7' },
  { id: 'also as IPv4 inside IPv6', from: '::ffff:10.244.0.1', forwarded: '203.0.113.7', sender: '203.0.113.7' },
  { id: 'and over IPv6', from: 'fd00::1', forwarded: '2001:db8::7', sender: '2001:db8::7' },
  {
    id: 'what the sender wrote itself does not count',
    from: '10.244.0.1',
    forwarded: '1.1.1.1, 203.0.113.7',
    sender: '203.0.113.7',
  },
  {
    id: 'several proxies in a row',
    from: '10.244.0.1',
    forwarded: '1.1.1.1,203.0.113.7 , 10.244.3.4',
    sender: '203.0.113.7',
  },
  {
    id: 'who calls from within is the first of them',
    from: '10.244.0.1',
    forwarded: '10.244.9.9',
    sender: '10.244.9.9',
  },
  { id: 'a proxy that says nothing', from: '10.244.0.1', sender: '10.244.0.1' },
  {
    id: 'a proxy that says what is no address',
    from: '10.244.0.1',
    forwarded: '1.1.1.1, unknown',
    sender: '10.244.0.1',
  },
  { id: 'a socket that is closed', from: undefined, forwarded: '1.1.1.1', sender: undefined },
];

for (const { id, proxies = PROXIES, from, forwarded, sender } of CASES) {
  test(`http / senders / ${id}`, () => {
    const socket = Object.defineProperty(new Socket(), 'remoteAddress', { value: from });
    const headers = forwarded === undefined ? {} : { 'x-forwarded-for': forwarded };
    assert.equal(createSenderResolver(proxies)({ socket, headers }), sender);
  });
}
