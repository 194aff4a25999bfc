import type { Verb } from '../../command.ts';
import { gitPlace } from './git-checkout.ts';
import { codeTask } from './request.ts';
import { wantRun } from './request-run.ts';

export const run: Verb = async (args, terminal) =>
  wantRun(codeTask(args, await gitPlace(terminal.cwd)))(args, terminal);
