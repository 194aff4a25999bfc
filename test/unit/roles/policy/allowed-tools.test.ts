import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Trust } from '../../../../protocols/events/event.ts';
import { TRUST_LEVELS } from '../../../../protocols/events/event-constants.ts';
import { OUTPUT_KINDS, type OutputKind, TOOL_NAMES } from '../../../../protocols/manifest.ts';
import { OPERATOR_QUESTION_TYPE, SCHEDULE_TYPE } from '../../../../protocols/node-tools.ts';
import {
  allowedOutput,
  allowedTools,
  getChildType,
  isPrivateRepository,
  mayUseNodeTools,
  TOOL_ACCESS,
} from '../../../../roles/policy/allowed-tools.ts';
import { issueEvent, pullRequestEvent, pushEvent } from '../../../fakes/events.ts';

const WRITES: Readonly<Record<Trust, boolean>> = {
  owner: true,
  member: true,
  collaborator: true,
  stranger: false,
  bot: false,
};

for (const trust of TRUST_LEVELS) {
  test(`policy / allowed tools / of ${trust}: ${WRITES[trust] ? 'all that the general has' : 'nothing that writes'}`, () => {
    const tools = allowedTools(trust, TOOL_NAMES);
    assert.deepEqual(
      tools,
      TOOL_NAMES.filter((tool) => WRITES[trust] || TOOL_ACCESS[tool] === 'read'),
    );
    assert.deepEqual(allowedTools(trust, ['read_file']), ['read_file'], 'and never one that it has not');
  });

  const seen = Object.fromEntries(OUTPUT_KINDS.map((kind) => [kind, allowedOutput(trust, kind)]));
  test(`policy / allowed tools / the daemon shows for ${trust}: ${[...new Set(Object.values(seen))].join(', ')}`, () => {
    const untrusted: Record<OutputKind, OutputKind> = {
      review: 'comment',
      'check-run': 'comment',
      label: 'label',
      comment: 'comment',
      report: 'comment',
      'release-note': 'release-note',
      chat: 'chat',
      issue: 'issue',
      'pull-request': 'pull-request',
    };
    assert.deepEqual(seen, WRITES[trust] ? Object.fromEntries(OUTPUT_KINDS.map((kind) => [kind, kind])) : untrusted);
  });
}

const ALERT = 'io.prometheus.alertmanager.firing';
const LENT = { org: 'globex', task: 't', general: 'triage-general', rule: 'r', event: 'e' };

test('policy / node tools / are for alerts, schedules and operators, and for what those ask', () => {
  for (const type of [ALERT, 'com.grafana.alerting.resolved', SCHEDULE_TYPE, OPERATOR_QUESTION_TYPE]) {
    assert.ok(mayUseNodeTools({ type, data: {} }), type);
    assert.ok(mayUseNodeTools({ type: getChildType({ type, data: {} }), data: {} }), type);
  }
});

test('policy / node tools / are not for scripts, forges and partners, nor for what those ask', () => {
  const types = ['com.gitlens.needs_attention', 'com.github.dependabot_alert.created', 'dev.mindmesh.schedule'];
  const others = [
    ...types.map((type) => ({ type, data: {} })),
    ...[issueEvent(), pullRequestEvent(), pushEvent()].map(({ data }) => ({ type: ALERT, data })),
    // A partner chooses the type of what it sends.
    ...[ALERT, OPERATOR_QUESTION_TYPE].map((type) => ({ type, data: { lentTo: LENT } })),
  ];
  for (const event of others) {
    assert.ok(!mayUseNodeTools(event), JSON.stringify(event));
    assert.ok(!mayUseNodeTools({ type: getChildType(event), data: {} }), JSON.stringify(event));
  }
});

test('policy / node tools / a repository is private only if its forge says so', async () => {
  const forges = [undefined, {}, { isPrivate: async () => false }, { isPrivate: async () => true }];
  const answers = forges.map((forge) => isPrivateRepository(forge, 'acme/app', new AbortController().signal));
  assert.deepEqual(await Promise.all(answers), [false, false, false, true]);
});
