import assert from 'node:assert/strict';
import { test } from 'node:test';
import { digestRoutes } from '../../../../../daemon/node/health/settings.ts';
import { findNextTime } from '../../../../../protocols/settings/cron.ts';
import { markdown, parse } from '../../../protocols/definitions/parsing.ts';
import { configOf, settingsOf } from './loading.ts';

/** Berlin skips 02:00–03:00 on 28 March 2027, and has that hour twice on 31 October. */
const TIMES: readonly (readonly [cron: string, after: string, times: string])[] = [
  ['0 8 * * *', '03-27T00:00', '03-27T07:00 03-28T06:00'],
  ['30 2 * * *', '03-27T12:00', '03-28T01:00 03-29T00:30'],
  ['30 2 * * *', '10-30T12:00', '10-31T00:30 11-01T01:30'],
  ['30 2 * * *', '10-31T01:10', '11-01T01:30'],
  ['30 2,14 * * *', '10-30T20:00', '10-31T00:30 10-31T13:30'],
  ['30 * * * *', '10-31T00:00', '10-31T00:30 10-31T01:30 10-31T02:30'],
  ['30 * * * *', '03-28T00:00', '03-28T00:30 03-28T01:30'],
  ['@daily', '01-01T12:00', '01-01T23:00'],
];
for (const [cron, after, times] of TIMES) {
  test(`config / cron / ${cron} in Berlin fires after ${after} UTC at ${times}`, () => {
    let at = Date.parse(`2027-${after}Z`);
    const found = times.split(' ').map(() => {
      at = findNextTime({ cron, timeZone: 'Europe/Berlin' }, at) ?? 0;
      return new Date(at).toISOString().slice(5, 16);
    });
    assert.equal(found.join(' '), times);
  });
}

const route = (schedule: string, more = 'name: check, generals: triage') => `{ ${more}, schedule: { ${schedule} } }`;
const DAILY = 'cron: "0 8 * * *", ask: Well?';

test('config / cron / a schedule is in UTC and is caught up for an hour, unless it says otherwise', async () => {
  const { settings } = await settingsOf({ yaml: `routes: [${route(DAILY)}]` });
  assert.deepEqual(settings.routes[0]?.schedule, {
    cron: '0 8 * * *',
    timeZone: 'UTC',
    ask: 'Well?',
    catchUp: 3_600_000,
  });
});

test('config / schedule / a Markdown general has the digest of 0.3.0, which gave it a catchUp of an hour', async () => {
  const { config } = await configOf({ yaml: 'routes: []' });
  const { generals } = parse({ 'a.md': markdown('when: { schedule: "0 8 * * MON" }') }).definitions;
  const withCatchUp = (catchUp: number) =>
    generals.map((general) => ({
      ...general,
      routes: general.routes.map((each) => ({ ...each, schedule: each.schedule && { ...each.schedule, catchUp } })),
    }));
  assert.equal(digestRoutes(config, generals), digestRoutes(config, withCatchUp(3_600_000)));
  assert.notEqual(digestRoutes(config, generals), digestRoutes(config, withCatchUp(7_200_000)));
});

const REFUSED: readonly (readonly [routes: string, problem: RegExp])[] = [
  [route('cron: "* * * * * *", ask: a'), /schedule\.cron: .*minute.*weekday/],
  [route('cron: "61 * * * *", ask: a'), /schedule\.cron: .*cron expression.*\b61\b/],
  [route('cron: "2027-01-01T08:00:00", ask: a'), /schedule\.cron: .*cron expression/],
  [route('cron: "@reboot", ask: a'), /schedule\.cron: .*cron expression/],
  [route('cron: "0 0 31 2 *", ask: a'), /never fires/],
  [route('cron: "0 8 * * *"'), /schedule\.ask/],
  [route(`cron: "0 8 * * *", ask: ${'a'.repeat(4_001)}`), /schedule\.ask/],
  [route(`${DAILY}, timeZone: Berlin`), /Europe\/Berlin/],
  [route(`${DAILY}, catchUp: 5s`), /at least 1m/],
  [route(`${DAILY}, catchUp: 8d`), /longer than node.retention/],
  [route(DAILY, 'generals: triage'), /name: .*needs a name/],
  [route(DAILY, 'name: check'), /generals: .*needs at least one/],
  [route(DAILY, 'name: check, generals: triage, match: { kind: pr_created }'), /match: .*has no effect/],
  [route(DAILY, 'name: check, generals: triage, orgs: [globex]'), /orgs: .*has no effect/],
  [route(DAILY, 'name: check, generals: [triage, metrics], strategy: learned'), /strategy: cannot be used/],
  [`${route(DAILY)}, ${route(DAILY)}`, /two schedules/],
];
for (const [routes, problem] of REFUSED) {
  test(`config / cron / ${routes.slice(0, 130)} is refused`, async () => {
    await assert.rejects(settingsOf({ yaml: `routes: [${routes}]` }), problem);
  });
}
