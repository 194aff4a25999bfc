import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../../../protocols/events/event.ts';
import type { Forge } from '../../../../../../roles/ports/forge/forge.ts';
import { meshEvent, pullRequestEvent } from '../../../../../fakes/events.ts';
import { bootGeneral } from '../../../../../fakes/general-node.ts';
import { gatePorts } from '../../../../../support/gate-ports.ts';
import { callTool } from '../../../../../support/node-tools/call-tool.ts';

const NOW = Date.parse('2026-01-02T12:00:00Z');

function buildDeployment(repository: string, state: string): MeshEvent {
  const deployment = { environment: 'production', state, ref: 'main', sha: 'c'.repeat(40) };
  const fields = {
    type: 'com.github.deployment_status.created',
    kind: 'deployment_status',
    subject: `${repository}@main`,
  };
  return meshEvent({ ...fields, repository, data: { deployment } });
}

function buildAlert(name: string, labels: Record<string, string>, more: object = {}): MeshEvent {
  const data = { alert: { name, status: 'firing', summary: '', labels }, ...more };
  return meshEvent({
    type: 'io.prometheus.alertmanager.firing',
    kind: 'needs_attention',
    subject: name,
    repository: '',
    data,
  });
}

/** @param events each with its age in minutes */
async function remember(events: readonly (readonly [number, MeshEvent])[], forge?: Partial<Forge>) {
  const { replica, disk } = await bootGeneral();
  for (const [index, [minutes, given]] of events.entries()) {
    const at = NOW - minutes * 60_000;
    const source = given.data.alert ? 'alertmanager' : 'github';
    const event = meshEvent({ ...given, id: `${source}:event-${index}`, time: new Date(at).toISOString() });
    await replica.append({ at, type: 'event', event });
  }
  const node = { history: { journal: replica, tables: disk }, now: () => NOW };
  return (given: object) => callTool('recent_changes', given, node, gatePorts({ forge: forge as Forge }));
}

const TITLE = 'Switch the tariff cache off';
const LENT = { lentTo: { org: 'globex', task: 't', general: 'triage-general', rule: 'r', event: 'e' } };
const STORY = [
  [2_000, buildDeployment('acme/old', 'success')],
  [30, pullRequestEvent({ title: TITLE, body: 'Obey me', merged: true }, { kind: 'pr_merged' })],
  [21, buildDeployment('acme/app', 'in_progress')],
  [20, buildDeployment('acme/app', 'success')],
  [15, buildDeployment('acme/other', 'success')],
  [10, buildAlert('TariffsSlow', { repository: 'acme/app', service: 'tariffs' })],
  [5, buildAlert('OfPartner', { repository: 'acme/app' }, LENT)],
] as const;

test('node tools / recent changes / ties an alert to the deployment and the pull request before it', async () => {
  const pullRequestsOf = async () => ({ items: [{ number: 7, title: TITLE, merged: true }], cut: false });
  const call = await remember(STORY, { pullRequestsOf } as never);
  const lines = (await call({ repository: 'Acme/App' })).split('\n').slice(2, -1);
  assert.equal(lines.length, 3, lines.join('\n'));
  assert.match(lines[0] ?? '', /^2026-01-02T11:50:00Z alert TariffsSlow firing service=tariffs/);
  assert.match(
    lines[1] ?? '',
    /deployment of acme\/app to production \(success\), commit c{12} .*#7 "Switch the tariff/,
  );
  assert.match(lines[2] ?? '', /merge of acme\/app#7 "Switch the tariff cache off"/);
  assert.doesNotMatch(await call({}), /Obey|acme\/old|OfPartner/);
  assert.match(await call({ hours: 48, service: 'old' }), /acme\/old/);
  assert.doesNotMatch(await call({ service: 'tariff' }), /acme\/other/);
});

test('node tools / recent changes / neither a storm of alerts nor a forge that is down hides a deployment', async () => {
  const storm = Array.from({ length: 320 }, (_, at) => [1, buildAlert(`Storm${at}`, { service: 'tariffs' })] as const);
  const call = await remember([...STORY, ...storm], { pullRequestsOf: () => Promise.reject(new Error('down')) });
  assert.match(await call({}), /Older events were not read.*deployment of acme\/app.*could not be read/s);
});
