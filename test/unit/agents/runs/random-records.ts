import type { ListMakers } from '../../../fakes/record-makers.ts';
import { runAdmittedRecord, runBegunRecord, runEndedRecord, runRequestedRecord } from '../../../fakes/records.ts';

export const listMakers: ListMakers = ({ random, below, number, fields }) => [
  () => runRequestedRecord(number, { ...fields, attempt: 1 + below(3), branches: [`b${below(3)}`] }),
  () => runAdmittedRecord(number, { ...fields, attempt: 1 + below(3) }),
  () => runBegunRecord(number, { ...fields, attempt: 1 + below(3), job: `j${below(2)}` }),
  () => runEndedRecord(number, { ...fields, attempt: 1 + below(3), outcome: random() < 0.5 ? 'done' : 'failed' }),
];
