import { parseSinceDay } from '../requests.ts';
import { createViewHandler } from '../view-handler.ts';
import { partnersRendering } from './partners-view.ts';

export const run = createViewHandler(
  async (client, args) => client.partners({ since: await parseSinceDay(args) }),
  partnersRendering,
);
