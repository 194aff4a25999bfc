import { buildEventId } from '../../../../protocols/ids.ts';
import { outcomesRecord } from '../../../fakes/agent-records.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import type { ListMakers } from '../../../fakes/record-makers.ts';
import { AT, distributionRecord, eventRecord } from '../../../fakes/records.ts';

const buildAlertId = (number: number) => buildEventId('alertmanager', `${number}`);

export const listMakers: ListMakers = ({ below, number, fields }) => [
  () => {
    const { eventId: incident } = distributionRecord(below(2), []);
    const outcome = { incident, isInvestigated: true, reason: 'first' };
    const alert = { ...outcome, receivedAt: AT, severity: 'high' as const, keys: [], distance: 0 };
    return distributionRecord(number, [peerNamed('a')], { ...fields, alert });
  },
  () => {
    const times = { startedAt: AT + below(2), endedAt: AT + 2 + below(2) };
    const ending = { alert: `alert${below(2)}`, ...times, diagnosis: `Diagnosis: ${below(2)}.`, changes: [] };
    const newer = below(3) > 0 && { labelsDigest: `labels${below(2)}`, diagnosedAt: AT + below(2) };
    return outcomesRecord({}, { ...fields, remarks: [], endings: [{ ...ending, ...newer }] });
  },
  () => {
    const status = below(2) === 0 ? 'firing' : 'resolved';
    const data = { alert: { name: 'Down', status, fingerprint: 'f', labels: {}, summary: '' } } as const;
    const event = { subject: `alertmanager/${below(2)}`, type: `io.prometheus.alertmanager.${status}`, data };
    return eventRecord(number, fields, { ...event, id: buildAlertId(below(3)) });
  },
  () => eventRecord(number, fields, { kind: 'question', correlationid: buildAlertId(below(3)) }),
  () => {
    const { data } = pullRequestEvent({ head: { ref: below(2) === 0 ? 'topic' : 'revert/7', sha: 'h' } });
    return eventRecord(number, fields, { kind: 'pr_merged', data });
  },
  () => outcomesRecord({}, { ...fields, remarks: [], reminded: `alertmanager/${below(2)}` }),
];
