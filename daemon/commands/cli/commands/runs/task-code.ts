import type { CommandHandler } from '../../command.ts';
import { inspectCheckout } from './git-checkout.ts';
import { buildCodeTask } from './request.ts';
import { createRunHandler } from './request-run.ts';

export const run: CommandHandler = async (args, terminal) =>
  createRunHandler(buildCodeTask(args, await inspectCheckout(terminal.cwd)))(args, terminal);
