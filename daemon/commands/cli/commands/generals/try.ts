import { resolve } from 'node:path';
import { ignoreError } from '#lib/ignore-error.ts';
import { GENERAL_NAME } from '#protocols/manifest.ts';
import { readGeneralFile } from '../../../../node/config/definition-files.ts';
import { getString, usageError } from '../../args.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT, REVIEW_EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { createStepProgress } from '../../progress.ts';
import { pickArgs, resolveActor } from '../requests.ts';
import { trialRendering } from './try-view.ts';

export const run: CommandHandler = async (args, terminal) => {
  const path = getString(args, 'file') ?? '';
  if (GENERAL_NAME.test(path))
    throw usageError(
      `pass the file of the general, not its name, such as generals/${path}.md; \`mindmesh generals export DIR\` writes the applied files`,
    );
  const [file] = readGeneralFile(resolve(terminal.cwd, path)).files;
  if (file === undefined) throw usageError('pass the Markdown file of a general');
  const request = { file, ...pickArgs(args, 'event', 'cluster'), ...resolveActor(args, terminal) };
  const client = await createClient(args, terminal);
  const signal = terminal.interrupted();
  const progress = createStepProgress(terminal);
  const running = client.tryGeneral(request, { signal, onProgress: progress.step });
  const view = await ignoreError(running, () => signal.aborted).finally(progress.end);
  if (view === undefined) return REVIEW_EXIT.interrupted;
  await print(view, trialRendering, args, terminal);
  return view.isComplete ? EXIT.ok : REVIEW_EXIT.incomplete;
};
