import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Diagnosis, findCurrent } from '../../../../agents/investigate/incidents/diagnoses.ts';
import { planForgeCommand } from '../../../../operator/incidents/plan.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import { buildSlotId } from '../../../../protocols/ids.ts';
import { NODE_LEVEL, type NodeCard } from '../../../../protocols/presence.ts';
import type { ChangeVerdict } from '../../../../protocols/work/change-verdict.ts';
import { createNoteAnalysis } from '../../../../roles/general/workflow/analysis.ts';
import { memberOf } from '../../../fakes/members.ts';
import { alertEvent } from '../../../support/alerting/alert-event.ts';

const suspect = { repository: 'acme/api', number: 1, sha: 'a'.repeat(40), title: 'Cache', author: 'al', path: 'a.ts' };
const ABLE = { asksGitHub: true as const, effects: ['pullRequests'], servesCode: ['acme/*'] };

function diagnose(change: ChangeVerdict, cluster = 'eu'): Diagnosis {
  const by = { general: 'triage-general', cluster, specialisations: [], durationMs: 1 };
  const result = { ...createNoteAnalysis('It throws.'), ...by, change };
  const event = alertEvent([{ repository: 'acme/api' }]);
  const investigation = { event, eventId: event.id, notificationId: event.id, tasks: [], retries: 0 };
  const slot = buildSlotId(by.general, cluster);
  return { investigation, slot, result, at: 0, startedAt: 0, isAnswered: true, isInterim: false, examined: [] };
}

/** Returns where the command would write and for which task, or why it is refused. */
async function plan(
  name: 'revert' | 'issue',
  fields: Partial<NodeCard>,
  diagnoses = [diagnose({ verdict: 'suspect', suspect })],
) {
  const member = memberOf('home', { offers: ['security-general'], ...ABLE, ...fields });
  const self = member.presence.card;
  const parts = {
    roster: { members: () => [member] },
    tables: { get: () => undefined, range: async () => [] },
    runtime: { wall: () => 0 },
  };
  const outcome = await planForgeCommand(name, findCurrent(diagnoses.map((diagnosis) => ({ diagnosis }))), self, parts);
  return outcome instanceof MeshError ? outcome.message : `${outcome.command.repository} ${outcome.command.slot}`;
}

test('commands / revert / needs one node with the credential, the effect and the repository (T15)', async () => {
  for (const level of [NODE_LEVEL, NODE_LEVEL - 1])
    assert.equal(await plan('revert', { level }), 'acme/api triage-general@eu');
  for (const lack of [{ asksGitHub: undefined }, { effects: [] }, { servesCode: ['acme/web'] }])
    assert.match(await plan('revert', lack), /no node may open a pull request in acme\/api/);
});

test('commands / revert / takes the latest diagnosis that has a confirmed suspect', async () => {
  const later = diagnose({ verdict: 'none' }, 'us');
  assert.match(await plan('revert', {}, [later]), /no diagnosis names a suspect/);
  assert.equal(
    await plan('revert', {}, [later, diagnose({ verdict: 'suspect', suspect })]),
    'acme/api triage-general@eu',
  );
});

test('commands / issue / goes to the alert’s repository if alerts.issues lists it, and else to the fallback', async () => {
  const open = (repositories: string[], fallback?: string) =>
    plan('issue', { alertIssues: { repositories, fallback } });
  assert.match(await open(['acme/*'], 'acme/ops'), /^acme\/api /);
  assert.match(await open(['acme/web'], 'acme/ops'), /^acme\/ops /);
  assert.match(await open(['acme/web']), /no node may open an issue/);
});
