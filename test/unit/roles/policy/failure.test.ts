import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../../../protocols/errors.ts';
import { encodeRecord } from '../../../../protocols/records/encode-record.ts';
import { decodeRecord, type Failure } from '../../../../protocols/records/record.ts';
import { detectOutage, isUnavailable, toFailure } from '../../../../roles/policy/failure.ts';
import { failedRecord } from '../../../fakes/records.ts';

const NOW = Date.UTC(2026, 10, 21, 17, 30);
const MIDNIGHT = Date.UTC(2026, 10, 22);
const MONEY = { whose: 'the organisation', key: 'model.budgets.day', period: 'day', limit: '$5', wanted: '$1' };

const CASES: readonly { readonly id: string; readonly error: MeshError; readonly next: Partial<Failure> }[] = [
  {
    id: 'a budget that is spent is free again at midnight UTC',
    error: new MeshError('budget-exceeded', { ...MONEY, left: '$0' }),
    next: { notBefore: MIDNIGHT },
  },
  {
    id: 'that of a month on the first of the next',
    error: new MeshError('budget-exceeded', { ...MONEY, period: 'month', left: '$0' }),
    next: { notBefore: Date.UTC(2026, 11, 1) },
  },
  {
    id: 'one that is too small for the call is so tomorrow',
    error: new MeshError('budget-too-small', MONEY),
    next: { final: true },
  },
  {
    id: 'what a session has spent stays spent',
    error: new MeshError('session-over-budget', { general: 'x-general', limit: 9, used: 8, wanted: 2 }),
    next: { final: true },
  },
  {
    id: 'a limit lasts until the time that the service named',
    error: new MeshError('github-rate-limited', { seconds: 90, request: 'GET /' }, { retryAt: NOW + 90_000 }),
    next: { away: 'github', notBefore: NOW + 90_000 },
  },
  {
    id: 'an outage ends nobody knows when',
    error: new MeshError('model-unavailable', { model: 'm', problem: '529' }),
    next: { away: 'model' },
  },
  ...['Resolving timed out after 300000 milliseconds', 'SSL connection timeout', 'returned error: 408'].map(
    (problem) => ({
      id: `git's "${problem}" is an outage`,
      error: new MeshError('git-failed', { what: 'fetch', problem }),
      next: { away: 'git' },
    }),
  ),
  {
    id: 'a repository that is too large is so on every node',
    error: new MeshError('workspace-full', { repository: 'acme/app', problem: 'too much' }),
    next: { final: true },
  },
  {
    id: 'a run that failed costs no second agent until a person wants one',
    error: new MeshError('run-failed', { run: 'mm-1', problem: 'its deadline' }),
    next: { final: true },
  },
  {
    id: 'what another node may have is tried again',
    error: new MeshError('sandbox-missing', { problem: 'no bubblewrap' }),
    next: {},
  },
];
for (const { id, error, next } of CASES) {
  test(`policy / failure / ${id}`, () => {
    const failure = toFailure(error, NOW);
    const { code, message, fix } = error;
    assert.deepEqual(failure, { code, message, fix, ...next });
    const record = failedRecord(1, failure);
    assert.deepEqual(decodeRecord(encodeRecord(record)), { ok: true, record });
  });
}

test('policy / failure / the way to mend a budget names its key', () => {
  assert.match(toFailure(new MeshError('budget-too-small', MONEY), NOW).fix ?? '', /Raise model\.budgets\.day,/);
});

const GIT = (problem: string) => new MeshError('git-failed', { what: 'fetch', problem });
const REQUEST = 'GET /rate_limit';

const AWAY: readonly { readonly error: unknown; readonly away: ReturnType<typeof detectOutage> }[] = [
  {
    error: new MeshError('github-rate-limited', { seconds: 90, request: REQUEST }, { retryAt: NOW + 90_000 }),
    away: { service: 'github', until: NOW + 90_000 },
  },
  { error: new MeshError('github-unavailable', { request: REQUEST, problem: '503' }), away: { service: 'github' } },
  { error: new MeshError('model-unavailable', { model: 'm', problem: '529' }), away: { service: 'model' } },
  { error: new MeshError('cluster-unavailable', { request: REQUEST, problem: '' }), away: { service: 'cluster' } },
  { error: new MeshError('discord-unavailable', { request: REQUEST, problem: '' }), away: { service: 'discord' } },
  {
    error: GIT("fatal: unable to access 'https://github.com/acme/app/': Could not resolve host: github.com"),
    away: { service: 'git' },
  },
  {
    error: GIT("fatal: unable to access 'https://github.com/acme/app/': The requested URL returned error: 503"),
    away: { service: 'git' },
  },
  { error: GIT('ssh: connect to host github.com port 22: Connection refused'), away: { service: 'git' } },
  { error: GIT("fatal: couldn't find remote ref refs/heads/gone"), away: undefined },
  { error: GIT("fatal: Authentication failed for 'https://github.com/acme/app/'"), away: undefined },
  { error: new MeshError('sandbox-missing', { problem: '' }), away: undefined },
  { error: new Error('fetch failed'), away: undefined },
];
for (const { error, away } of AWAY) {
  test(`policy / failure / ${String(error)} is ${away === undefined ? 'a failure' : `${away.service} being away`}`, () => {
    assert.deepEqual(detectOutage(error), away && { until: undefined, ...away });
    assert.equal(isUnavailable(error), away !== undefined);
  });
}
