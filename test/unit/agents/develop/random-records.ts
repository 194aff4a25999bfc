import { codeGenerationRecord, conversationRecord } from '../../../fakes/agent-records.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import type { ListMakers } from '../../../fakes/record-makers.ts';
import { AT, distributionRecord } from '../../../fakes/records.ts';

export const listMakers: ListMakers = ({ random, below, number, fields }) => [
  () => distributionRecord(number, [peerNamed('a')], { ...fields, development: { textHash: `text ${below(2)}` } }),
  () =>
    conversationRecord(number, {
      ...fields,
      conversationId: `acme/app#${below(2)}`,
      status: (['analyzing', 'ready_for_dev', 'completed'] as const)[below(3)] ?? 'analyzing',
      createdAt: AT + below(2),
    }),
  () =>
    codeGenerationRecord(number, {
      ...fields,
      generationId: `gen-${below(2)}`,
      status: random() < 0.5 ? 'generated' : 'merged',
    }),
];
