import assert from 'node:assert/strict';
import test from 'node:test';
import { createRateLimit, toRateLimitKey } from '../../../../../../daemon/web/http/webhooks/rate-limit.ts';

const sources: readonly { address: string | undefined; source: string }[] = [
  { address: '203.0.113.7', source: '203.0.113.7' },
  { address: '::ffff:203.0.113.7', source: '203.0.113.7' },
  { address: '2001:db8:1:2:3:4:5:6', source: '2001:db8:1:2::/64' },
  { address: '2001:db8:1:2:ffff::1', source: '2001:db8:1:2::/64' },
  { address: '2001:db8::1', source: '2001:db8:0:0::/64' },
  { address: '::1', source: '0:0:0:0::/64' },
  { address: 'fe80::1:2:3:4', source: 'fe80:0:0:0::/64' },
  { address: undefined, source: 'unknown' },
];

for (const { address, source } of sources) {
  test(`http / rate limit / ${address} counts as ${source}`, () => {
    assert.equal(toRateLimitKey(address), source);
  });
}

function limit() {
  const clock = { at: 0 };
  return { clock, ...createRateLimit({ perSource: 1, burst: 3 }, () => clock.at) };
}

test('http / rate limit / a burst is let in, and another source is free', () => {
  const { limited } = limit();
  assert.deepEqual([...'aaaaabb'].map(limited), [0, 0, 0, 3, 3, 0, 0]);
});

test('http / rate limit / a new window begins when the last one is over', () => {
  const { clock, limited } = limit();
  for (let i = 0; i < 4; i++) limited('a');
  clock.at += 2_100;
  assert.equal(limited('a'), 1);
  clock.at += 900;
  assert.deepEqual([...'aaaa'].map(limited), [0, 0, 0, 3]);
});

test('http / rate limit / more sources than there is room for are let in, and the oldest is forgotten', () => {
  const { limited } = limit();
  assert.deepEqual([...'aaaa'].map(limited), [0, 0, 0, 3]);
  const refused = Array.from({ length: 60_000 }, (_, i) => limited(`source-${i}`)).filter((seconds) => seconds > 0);
  assert.deepEqual([refused, limited('a')], [[], 0]);
});
