import { getString } from '../../args.ts';
import { createViewHandler } from '../view-handler.ts';
import { experimentsRendering } from './experiments-view.ts';
import { parseDay } from './usage.ts';

export const run = createViewHandler(async (client, args) => {
  const since = getString(args, 'since');
  return client.experiments(since === undefined ? {} : { since: await parseDay(since) });
}, experimentsRendering);
