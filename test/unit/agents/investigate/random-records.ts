import { outcomesRecord } from '../../../fakes/agent-records.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import type { ListMakers } from '../../../fakes/record-makers.ts';
import { AT, distributionRecord } from '../../../fakes/records.ts';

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
    return outcomesRecord({}, { ...fields, remarks: [], endings: [ending] });
  },
  () => outcomesRecord({}, { ...fields, remarks: [], reminded: `alertmanager/${below(2)}` }),
];
