import type { PingView } from '../../../../protocols/api/operator.ts';
import { textOf, usageError } from '../../args.ts';
import { pingRendering } from '../../views/ping.ts';
import { viewVerb } from '../view-verb.ts';

const MOST = 1_000;

/** Measures the round trip to one node over the mesh, `--count` times. */
export const run = viewVerb(async (client, args) => {
  const count = Number(textOf(args, 'count') ?? 1);
  if (!Number.isInteger(count) || count < 1 || count > MOST) {
    throw usageError(`--count takes 1 to ${MOST}`);
  }
  const pings: PingView[] = [];
  while (pings.length < count) pings.push(await client.ping(textOf(args, 'peer') ?? ''));
  return pings;
}, pingRendering);
