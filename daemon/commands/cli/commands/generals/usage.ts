import { USAGE_GROUPS } from '#protocols/api/usage.ts';
import { type Args, getString } from '../../args.ts';
import { usageRendering } from '../../views/usage.ts';
import { parseSinceDay, pickArgs } from '../requests.ts';
import { createViewHandler } from '../view-handler.ts';

export const run = createViewHandler(async (client, args) => client.usage(await buildQuery(args)), usageRendering);

async function buildQuery(args: Args) {
  const by = USAGE_GROUPS.find((group) => group === getString(args, 'by'));
  return { by, since: await parseSinceDay(args), ...pickArgs(args, 'repository') };
}
