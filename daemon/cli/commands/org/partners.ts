import { getString } from '../../args.ts';
import { parseDay } from '../generals/usage.ts';
import { createViewHandler } from '../view-handler.ts';
import { partnersRendering } from './partners-view.ts';

export const run = createViewHandler(async (client, args) => {
  const since = getString(args, 'since');
  return client.partners(since === undefined ? {} : { since: await parseDay(since) });
}, partnersRendering);
