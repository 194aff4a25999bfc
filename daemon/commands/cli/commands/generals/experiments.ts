import { parseSinceDay } from '../requests.ts';
import { createViewHandler } from '../view-handler.ts';
import { experimentsRendering } from './experiments-view.ts';

export const run = createViewHandler(
  async (client, args) => client.experiments({ since: await parseSinceDay(args) }),
  experimentsRendering,
);
