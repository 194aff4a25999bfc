import { getString } from '../../args.ts';
import { experimentsRendering } from '../../views/experiments.ts';
import { createViewHandler } from '../view-handler.ts';
import { parseDay } from './usage.ts';

export const run = createViewHandler(async (client, args) => {
  const since = getString(args, 'since');
  return client.experiments(since === undefined ? {} : { since: await parseDay(since) });
}, experimentsRendering);
