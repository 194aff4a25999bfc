import { access } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { textOf, usageError } from '../../args.ts';
import type { Verb } from '../../command.ts';
import { gitPlace } from './git-checkout.ts';
import { docsTask } from './request.ts';
import { wantRun } from './request-run.ts';

const TASKS = '.taskmaster/tasks/tasks.json';

export const run: Verb = async (args, terminal) => {
  const place = await gitPlace(terminal.cwd);
  // In a checkout, the mistake shows before an agent has cost money.
  if (place !== undefined && textOf(args, 'repository-url') === undefined) {
    const folder = resolve(terminal.cwd, textOf(args, 'working-directory') ?? '.');
    await access(join(folder, TASKS)).catch((error: unknown) => {
      const problem = `there is no ${TASKS} in ${folder}: --working-directory names the folder that has it`;
      throw usageError(problem, { cause: error });
    });
  }
  return wantRun(docsTask(args, place))(args, terminal);
};
