import type { PingView } from '#protocols/api/operator.ts';
import { getString, usageError } from '../../args.ts';
import { createViewHandler } from '../view-handler.ts';
import { pingRendering } from './ping-view.ts';

const MAX_COUNT = 1_000;

/** Measures the round trip to one node over the mesh, `--count` times. */
export const run = createViewHandler(async (client, args) => {
  const count = Number(getString(args, 'count') ?? 1);
  if (!Number.isInteger(count) || count < 1 || count > MAX_COUNT) {
    throw usageError(`--count takes a number from 1 to ${MAX_COUNT}`);
  }
  const pings: PingView[] = [];
  while (pings.length < count) pings.push(await client.ping(getString(args, 'peer') ?? ''));
  return pings;
}, pingRendering);
