import { effectKey } from '../../../../protocols/effects/effects.ts';
import type { ListMakers } from '../../../fakes/record-makers.ts';
import { distributionRecord, effectRecord, eventId, SLOT } from '../../../fakes/records.ts';

export const listMakers: ListMakers = ({ below, number, fields }) => [
  () => {
    const counted = { generals: ['explain'], share: 'acme/app trusted', cause: String(below(2)) };
    return distributionRecord(number, [], { ...fields, counted });
  },
  () => effectRecord(number, { ...fields, key: effectKey(eventId(number), SLOT, 'branch'), kind: 'branch' }),
];
