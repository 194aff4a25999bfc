import { OUTCOME_GROUPS } from '../../../../protocols/api/outcomes.ts';
import { type Args, getString } from '../../args.ts';
import { createViewHandler } from '../view-handler.ts';
import { outcomesRendering } from './outcomes-view.ts';
import { parseDay } from './usage.ts';

export const run = createViewHandler(
  async (client, args) => client.outcomes(await buildQuery(args)),
  outcomesRendering,
);

async function buildQuery(args: Args) {
  const by = OUTCOME_GROUPS.find((group) => group === getString(args, 'by'));
  const since = getString(args, 'since');
  return { ...(by && { by }), ...(since !== undefined && { since: await parseDay(since) }) };
}
