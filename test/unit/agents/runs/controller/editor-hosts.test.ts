import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findEditorHosts } from '../../../../../agents/runs/controller/editor-hosts.ts';
import type { RunLine } from '../../../../../protocols/api/run.ts';
import { buildEventId, buildSlotId } from '../../../../../protocols/ids.ts';
import { RUN_PHASES } from '../../../../../protocols/work/run.ts';
import { cardOf, peerNamed } from '../../../../fakes/cards.ts';
import { memberOf } from '../../../../fakes/members.ts';
import { runNamed } from '../../../../fakes/runs.ts';

const line: RunLine = {
  run: runNamed('edited'),
  eventId: buildEventId('test', 'edited'),
  slot: buildSlotId('developer-general'),
  kind: 'code',
  phase: 'Running',
  since: 1,
  repository: 'acme/app',
  branches: ['b'],
  attempt: 2,
  cluster: 'prod-us',
};
const self = cardOf('ada', { roles: ['aggregator'] });
const boss = memberOf('boss');

test('runs / editor hosts / are the connected orchestrators of the run’s cluster, this node first', () => {
  const members = [
    memberOf('ada', { roles: ['aggregator'] }),
    boss,
    memberOf('away', {}, { connected: false }),
    memberOf('europe', { cluster: 'prod-eu' }),
    memberOf('foreign', { org: 'evil' }),
    memberOf('reviewer', { offers: ['code-review-general'] }),
    memberOf('vice'),
  ];
  assert.deepEqual(findEditorHosts(line, { self, members }), [peerNamed('boss'), peerNamed('vice')]);
  const fromVice = findEditorHosts(line, { self: cardOf('vice'), members });
  assert.deepEqual(fromVice, [peerNamed('vice'), peerNamed('boss')]);
});

test('runs / editor hosts / without a connected orchestrator there the error is transient and says so', () => {
  const members = [memberOf('europe', { cluster: 'prod-eu' })];
  assert.throws(() => findEditorHosts(line, { self, members }), {
    code: 'editor-unreachable',
    message: /of the cluster prod-us/,
  });
});

test('runs / editor hosts / only a running run has an editor', () => {
  const members = [boss];
  for (const phase of RUN_PHASES.filter((each) => each !== 'Running')) {
    assert.throws(() => findEditorHosts({ ...line, phase }, { self, members }), { code: 'editor-missing' }, phase);
  }
});

test('runs / editor hosts / the editor of a lost attempt is not that of the next one', () => {
  assert.throws(() => findEditorHosts(line, { self, members: [boss], attempt: 1 }), {
    code: 'editor-missing',
    message: /a new attempt/,
  });
});
