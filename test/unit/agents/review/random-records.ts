import { lessonRecord, outcomesRecord, overrideRecord } from '../../../fakes/agent-records.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import type { ListMakers } from '../../../fakes/record-makers.ts';
import { AT, distributionRecord, doneRecord } from '../../../fakes/records.ts';

export const listMakers: ListMakers = ({ random, below, number, fields }) => [
  () => overrideRecord({ ...fields, decidedAt: AT, ...(random() < 0.5 && { target: { remark: `${below(3)}` } }) }),
  () => lessonRecord({ ...fields, id: `${below(3)}`, ...(random() < 0.3 && { forgotten: { by: 'ada', at: AT } }) }),
  () => {
    const outcomes = [['posted', 'fixed', 'reproduced'][below(3)] ?? ''];
    const whose = { since: AT + below(2), model: `m${below(2)}` };
    return outcomesRecord({ id: `${below(2)}`, ...whose, outcomes, closedAt: below(3) }, fields);
  },
  () => {
    const review = { base: 'main', head: `h${below(2)}`, generals: [`g${below(2)}-general`] };
    return distributionRecord(number, [peerNamed('a')], {
      ...fields,
      number: below(9),
      subject: `s${below(2)}`,
      review,
    });
  },
  () => owedRecord(doneRecord(number, fields)),
];

function owedRecord(done: ReturnType<typeof doneRecord>): typeof done {
  const review = { title: 'Security', head: 'a', least: 'low', onLines: true } as const;
  return { ...done, result: { ...done.result, review, incomplete: { state: 'not-done', cause: 'model', retryAt: 9 } } };
}
