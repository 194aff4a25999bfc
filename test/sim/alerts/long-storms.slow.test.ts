import { test } from 'node:test';
import { assertStormIsBounded, SEVERITIES } from './storm.ts';

for (const [kind, severities] of Object.entries(SEVERITIES))
  test(`alerts / a storm of 200 groups in twenty minutes is bounded: ${kind}`, () =>
    assertStormIsBounded(severities, 6_000));
