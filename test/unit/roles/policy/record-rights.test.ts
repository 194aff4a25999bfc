import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { buildSlotId } from '../../../../protocols/ids.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { findCopyProblem, findCredentialGap, findRecordProblem } from '../../../../roles/policy/record-rights.ts';
import {
  actionRecord,
  approvalRecord,
  overrideRecord,
  sessionOrderRecord,
  usageRecord,
} from '../../../fakes/agent-records.ts';
import { cardOf, peerNamed } from '../../../fakes/cards.ts';
import {
  acceptedRecord,
  cardRecord,
  deadRecord,
  distributionRecord,
  doneRecord,
  effectRecord,
  eventRecord,
  keptRecord,
  retriedRecord,
  runAdmittedRecord,
  runBegunRecord,
  runRequestedRecord,
  settledRecord,
  startedRecord,
  statusRecord,
} from '../../../fakes/records.ts';

const slot = buildSlotId('security-general');
const WRITERS = {
  aggregator: { roles: ['aggregator'], generals: ['*'] },
  orchestrator: { roles: ['orchestrator'], generals: ['*'] },
  general: { roles: ['general'], generals: ['security-general'] },
  other: { roles: ['general'], generals: ['other-general'] },
  issuer: { roles: ['issuer'], generals: ['*'] },
  nobody: undefined,
};
type Writer = keyof typeof WRITERS;

function answerOf(org: string, general: string): MeshRecord {
  const done = doneRecord(1, { slot: buildSlotId(general) });
  const usage = { promptTokens: 0, completionTokens: 0, costUsd: 0 };
  const lentBy = { org, cluster: 'eu', peer: peerNamed('partner'), task: 'task', rule: 'rule', usage };
  return { ...done, result: { ...done.result, lentBy } };
}

const CASES: readonly (readonly [string, MeshRecord, readonly Writer[]])[] = [
  ['a card', cardRecord('a'), ['aggregator', 'orchestrator', 'general', 'other', 'issuer', 'nobody']],
  ['an event', eventRecord(1), ['aggregator', 'orchestrator']],
  ['a decision', distributionRecord(1, []), ['orchestrator']],
  ['an override', overrideRecord(), ['orchestrator']],
  ['an end', settledRecord(1), ['orchestrator']],
  ['a dead letter', deadRecord(1, { slot }), ['orchestrator']],
  ['a retry', retriedRecord(1, { slot }), ['orchestrator']],
  ['an approval', approvalRecord(1), ['orchestrator']],
  ['an order', sessionOrderRecord(1, { slot }), ['orchestrator']],
  ['a status', statusRecord('security-general'), ['orchestrator']],
  ['an admission', runAdmittedRecord(1, { slot }), ['orchestrator']],
  ['a job', runBegunRecord(1, { slot }), ['orchestrator']],
  ['a run', runRequestedRecord(1, { slot }), ['general']],
  ['an acceptance', acceptedRecord(1, { slot }), ['general']],
  ['a start', startedRecord(1, { slot }), ['general']],
  ['a result', doneRecord(1, { slot }), ['general']],
  ['a result of one cluster', doneRecord(1, { slot: buildSlotId('security-general', 'eu') }), ['general']],
  ['a result of another org', answerOf('globex', 'sdk-general-at-globex'), ['orchestrator']],
  ['a start for another org', startedRecord(1, { slot: buildSlotId('sdk-general-at-globex') }), ['orchestrator']],
  ['a result of a general named like a partner’s', doneRecord(1, { slot: buildSlotId('look-at-logs') }), []],
  ['a partner’s result for it', answerOf('globex', 'look-at-logs'), []],
  ['a result of a general named like a shared slot', doneRecord(1, { slot: buildSlotId('settings') }), []],
  ['usage', usageRecord(1, { slot }), ['orchestrator', 'general']],
  ['an effect', effectRecord(1, { slot }), ['aggregator', 'orchestrator', 'general']],
  ['a notice', effectRecord(1, { slot: buildSlotId('notice') }), ['aggregator', 'orchestrator', 'general', 'other']],
  ['an answer of GitHub', actionRecord(1, { actionType: 'permission-asked' }), ['aggregator', 'orchestrator']],
];

describe('policy / record rights', () => {
  for (const [what, record, allowed] of CASES) {
    test(`${what} counts only from ${allowed.join(', ')}`, () => {
      const writers = Object.keys(WRITERS) as Writer[];
      assert.deepEqual(
        writers.filter((writer) => findRecordProblem(record, WRITERS[writer]) === undefined),
        allowed,
      );
    });
  }

  test('a copy needs the rights for its original, and that of another node also the role orchestrator', () => {
    const copy = keptRecord(doneRecord(1, { slot }));
    assert.equal(findRecordProblem(copy, WRITERS.general), undefined);
    assert.match(findRecordProblem(copy, WRITERS.other) ?? '', /not name.*general/);
    assert.equal(findCopyProblem(copy, copy.of.origin, WRITERS.general), undefined);
    assert.match(findCopyProblem(copy, peerNamed('b'), WRITERS.general) ?? '', /does not have the role orchestrator/);
    assert.equal(findCopyProblem(copy, peerNamed('b'), WRITERS.orchestrator), undefined);
  });

  test('an orchestrator may copy the result of a general only for an open pull request or alert', () => {
    const copy = keptRecord(doneRecord(1, { slot }));
    assert.match(findRecordProblem(copy, WRITERS.orchestrator) ?? '', /does not have the role general/);
    assert.equal(findRecordProblem({ ...copy, isCurrent: true }, WRITERS.orchestrator), undefined);
    assert.match(findRecordProblem({ ...copy, isCurrent: true }, WRITERS.aggregator) ?? '', /the role general/);
  });

  test('a credential is said to fit exactly if the results of the general count', () => {
    for (const name of ['plain', 'look-at-logs', 'approval-general', 'settings']) {
      for (const roles of [['general'], ['general', 'orchestrator']] as const) {
        for (const generals of [['other'], [name], ['*']]) {
          const gap = findCredentialGap(cardOf('node', { roles: [...roles], offers: [name] }), { roles, generals });
          const problem = findRecordProblem(doneRecord(1, { slot: buildSlotId(name) }), { roles, generals });
          assert.equal(gap === undefined, problem === undefined, `${name} of ${roles} with ${generals}`);
        }
      }
    }
  });

  test('the problem names what is missing', () => {
    assert.match(findRecordProblem(approvalRecord(1), WRITERS.general) ?? '', /does not have the role orchestrator/);
    assert.match(findRecordProblem(doneRecord(1, { slot }), WRITERS.other) ?? '', /general security-g/);
    assert.match(findRecordProblem(eventRecord(1), undefined) ?? '', /no valid credential/);
  });
});
