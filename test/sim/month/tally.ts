import { parseHops } from '../../../protocols/effects/marker.ts';
import type { OfficeMesh } from './office.ts';
import { BOT } from './payloads.ts';

/** What a month costs, and how much of it people see. */
export interface Tally {
  readonly events: number;
  readonly tasks: number;
  readonly modelCalls: number;
  /** Thousands of tokens sent to the model. */
  readonly thousandTokens: number;
  /** Comments on issues and pull requests. */
  readonly comments: number;
  readonly edits: number;
  readonly reviews: number;
  /** Remarks on lines of pull requests. */
  readonly remarks: number;
}

export function tallyOf({ github, model, records }: OfficeMesh): Tally {
  const countOf = (type: string) => records.filter((record) => record.type === type).length;
  return {
    events: countOf('event'),
    tasks: countOf('done'),
    modelCalls: model.calls,
    thousandTokens: Math.round(model.tokens / 1_000),
    comments: github.comments.filter(({ by, body }) => by === BOT && parseHops(body) > 0).length,
    edits: github.edits,
    reviews: github.reviews.length,
    remarks: github.reviews.flatMap(({ said }) => said.comments ?? []).length,
  };
}
