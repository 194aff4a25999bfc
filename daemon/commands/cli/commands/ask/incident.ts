import type { ThreadCommand } from '#protocols/work/thread-command.ts';
import { getString } from '../../args.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { parseWait, resolveActor } from '../requests.ts';
import { printAnswers } from './ask.ts';

export function createIncidentHandler(name: ThreadCommand): CommandHandler {
  return async (args, terminal) => {
    const waitMs = await parseWait(args, '10m');
    const client = await createClient(args, terminal);
    const asked = await client[name]({ id: getString(args, 'event') ?? '', ...resolveActor(args, terminal) });
    return printAnswers(asked, { client, waitMs }, args, terminal);
  };
}
