import type { SessionOrdered, SessionOrderRequest } from '../../../../protocols/api/people.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import { isShortFor } from '../../../../protocols/ids.ts';
import { type Args, textOf } from '../../args.ts';
import type { OperatorClient } from '../../client/client.ts';
import type { Terminal } from '../../terminal.ts';
import { speakerOf } from '../requests.ts';

/** Gives an order to the session of a run, which passes it on to the agent. @throws MeshError `not-found` */
export async function orderRun(
  client: OperatorClient,
  order: SessionOrderRequest['order'],
  args: Args,
  terminal: Terminal,
): Promise<SessionOrdered> {
  const name = textOf(args, 'run') ?? '';
  const [run, ...others] = (await client.runs({ limit: 1_000, run: name })).filter((each) =>
    isShortFor(each.run, name),
  );
  if (run === undefined || others.length > 0) throw new MeshError('not-found', { what: 'active run', id: name });
  return client.orderSession({ id: run.eventId, slot: run.slot, order, ...speakerOf(args, terminal) });
}
