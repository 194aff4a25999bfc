import { OUTCOME_GROUPS } from '#protocols/api/outcomes.ts';
import { type Args, getString } from '../../args.ts';
import { parseSinceDay } from '../requests.ts';
import { createViewHandler } from '../view-handler.ts';
import { outcomesRendering } from './outcomes-view.ts';

export const run = createViewHandler(
  async (client, args) => client.outcomes(await buildQuery(args)),
  outcomesRendering,
);

async function buildQuery(args: Args) {
  const by = OUTCOME_GROUPS.find((group) => group === getString(args, 'by'));
  return { by, since: await parseSinceDay(args) };
}
