import type { SessionOrderRequest, SessionOrderResult } from '#protocols/api/people.ts';
import { MeshError } from '#protocols/errors.ts';
import { abbreviatesId } from '#protocols/ids.ts';
import { type Args, getString } from '../../args.ts';
import type { OperatorClient } from '../../client/client.ts';
import type { Terminal } from '../../terminal.ts';
import { resolveActor } from '../requests.ts';

/** Sends an order to the session of a run, which forwards it to the agent. @throws MeshError `not-found` */
export async function orderRun(
  client: OperatorClient,
  order: SessionOrderRequest['order'],
  args: Args,
  terminal: Terminal,
): Promise<SessionOrderResult> {
  const name = getString(args, 'run') ?? '';
  const [run, ...others] = (await client.runs({ limit: 1_000, run: name })).filter((each) =>
    abbreviatesId(each.run, name),
  );
  const fix = others.length > 0 ? 'Several runs match. Pass the full name from `mindmesh runs`.' : undefined;
  if (run === undefined || others.length > 0)
    throw new MeshError('not-found', { what: 'active run', id: name }, { fix });
  return client.orderSession({ id: run.eventId, slot: run.slot, order, ...resolveActor(args, terminal) });
}
