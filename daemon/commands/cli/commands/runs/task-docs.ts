import { access } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { getString, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { inspectCheckout } from './git-checkout.ts';
import { buildDocsTask } from './request.ts';
import { createRunHandler } from './request-run.ts';

const TASKS_FILE = '.taskmaster/tasks/tasks.json';

export const run: CommandHandler = async (args, terminal) => {
  const checkout = await inspectCheckout(terminal.cwd);
  // In a checkout, fail early, before an agent has cost money.
  if (checkout !== undefined && getString(args, 'repository-url') === undefined) {
    const folder = resolve(terminal.cwd, getString(args, 'working-directory') ?? '.');
    await access(join(folder, TASKS_FILE)).catch((error: unknown) => {
      const problem = `${TASKS_FILE} was not found in ${folder}: set --working-directory to the directory that contains it`;
      throw usageError(problem, { cause: error });
    });
  }
  return createRunHandler(buildDocsTask(args, checkout))(args, terminal);
};
