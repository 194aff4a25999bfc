import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TimeBudget } from '../../../../../../daemon/adapters/mesh/border/org-limiter.ts';

test('border / pace / an org that sends now and then never waits', () => {
  const pace = new TimeBudget();
  for (let now = 0; now < 60_000; now += 100) {
    assert.equal(pace.waitMs(now), 0);
    pace.spend(now, 5);
  }
});

test('border / pace / an org that never stops gets a tenth of the time', () => {
  const pace = new TimeBudget();
  let now = 0;
  let worked = 0;
  while (now < 600_000) {
    now += pace.waitMs(now) + 4;
    pace.spend(now, 4);
    worked += 4;
  }
  assert.ok(worked / now > 0.09 && worked / now < 0.11, `${worked / now}`);
});

test('border / pace / a pause of the process costs an org seconds, not minutes', () => {
  const pace = new TimeBudget();
  pace.spend(0, 60_000);
  assert.ok(pace.waitMs(0) <= 5_000);
});
