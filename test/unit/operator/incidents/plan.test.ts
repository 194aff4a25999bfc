import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Diagnosis, planForgeCommand } from '../../../../operator/incidents/plan.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import { buildSlotId } from '../../../../protocols/ids.ts';
import { NODE_LEVEL, type NodeCard } from '../../../../protocols/presence.ts';
import type { ChangeVerdict } from '../../../../protocols/work/change-verdict.ts';
import { createNoteAnalysis } from '../../../../roles/general/workflow/analysis.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { alertEvent } from '../../../support/alerting/alert-event.ts';

const suspect = { repository: 'acme/api', number: 1, sha: 'a'.repeat(40), title: 'Cache', author: 'al', path: 'a.ts' };
const ABLE = { asksGitHub: true as const, effects: ['pullRequests'], servesCode: ['acme/*'] };

function diagnose(change: ChangeVerdict, cluster = 'eu'): Diagnosis {
  const by = { general: 'triage-general', cluster, specialisations: [], durationMs: 1 };
  const result = { ...createNoteAnalysis('It throws.'), ...by, change };
  return { event: alertEvent([{ repository: 'acme/api' }]), slot: buildSlotId(by.general, cluster), result };
}

/** Returns where the command would write and for which task, or why it is refused. */
function plan(
  name: 'revert' | 'issue',
  fields: Partial<NodeCard>,
  diagnoses = [diagnose({ verdict: 'suspect', suspect })],
) {
  const self = cardOf('home', { offers: ['security-general'], ...ABLE, ...fields });
  const outcome = planForgeCommand(name, diagnoses, { self, roster: { members: () => [] }, cards: [self] });
  return outcome instanceof MeshError ? outcome.message : `${outcome.command.repository} ${outcome.command.slot}`;
}

test('commands / revert / needs one node with the credential, the effect and the repository (T15)', () => {
  for (const level of [NODE_LEVEL, NODE_LEVEL - 1])
    assert.equal(plan('revert', { level }), 'acme/api triage-general@eu');
  for (const lack of [{ asksGitHub: undefined }, { effects: [] }, { servesCode: ['acme/web'] }])
    assert.match(plan('revert', lack), /no node may open a pull request in acme\/api/);
});

test('commands / revert / takes the latest diagnosis that has a confirmed suspect', () => {
  const later = diagnose({ verdict: 'none' }, 'us');
  assert.match(plan('revert', {}, [later]), /no diagnosis names a suspect/);
  assert.equal(plan('revert', {}, [later, diagnose({ verdict: 'suspect', suspect })]), 'acme/api triage-general@eu');
});

test('commands / issue / goes to the alert’s repository if alerts.issues lists it, and else to the fallback', () => {
  const open = (repositories: string[], fallback?: string) =>
    plan('issue', { alertIssues: { repositories, fallback } });
  assert.match(open(['acme/*'], 'acme/ops'), /^acme\/api /);
  assert.match(open(['acme/web'], 'acme/ops'), /^acme\/ops /);
  assert.match(open(['acme/web']), /no node may open an issue/);
});
