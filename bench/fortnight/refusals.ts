import type { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { sumBy } from '../../lib/sum.ts';

const METRIC = 'mindmesh_model_refused';
const TIMEOUT_MS = 10_000;

/** Returns how many model calls a budget has refused on a node. */
export async function countRefusedCalls(client: OperatorClient): Promise<number> {
  const { token } = await client.createToken({ name: 'bench', role: 'viewer' });
  const { http } = await client.status();
  const request = { headers: { authorization: `Bearer ${token}` }, signal: AbortSignal.timeout(TIMEOUT_MS) };
  const metrics = await (await fetch(`${http.general}/metrics`, request)).text();
  if (!metrics.includes(METRIC)) throw new Error(`The node has no metric ${METRIC}_total:\n${metrics}`);
  const samples = metrics.split('\n').filter((line) => line.startsWith(`${METRIC}_total`));
  return sumBy(samples, (line) => Number(line.split(' ').at(-1)));
}
