import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage, MeshError } from '../../../../protocols/errors.ts';
import { findGeneralKind } from '../../../../protocols/generals.ts';
import { GENERAL_NAME } from '../../../../protocols/manifest.ts';
import { resolveArgPath } from '../../../config/paths.ts';
import { type Args, getString, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliSettings } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import type { Terminal } from '../../terminal.ts';
import { newGeneralRendering } from './new-view.ts';
import { deriveSpecialisation, scaffoldGeneral } from './scaffold.ts';

/** Creates the directory of a new general, which works without changes. Existing files are never replaced. */
export const run: CommandHandler = async (args, terminal) => {
  const name = getString(args, 'called') ?? '';
  if (!GENERAL_NAME.test(name)) {
    throw usageError(`${name} is not a valid name for a general: use lowercase letters, digits and -`);
  }
  const dir = await resolveGeneralsDir(getString(args, 'dir'), args, terminal);
  const folder = join(dir, name);
  const files = scaffoldGeneral(name);
  await writeFolder(folder, files);
  const { loadGenerals } = await import('../../../templates/generals.ts');
  await loadGenerals({ own: dir });
  const written = Object.keys(files).map((file) => join(folder, file));
  const specialisation = findGeneralKind(name) === undefined ? deriveSpecialisation(name) : undefined;
  await print({ name, dir, files: written, specialisation }, newGeneralRendering, args, terminal);
  return EXIT.ok;
};

async function resolveGeneralsDir(explicit: string | undefined, args: Args, terminal: Terminal): Promise<string> {
  if (explicit !== undefined) return resolveArgPath(explicit, terminal);
  const { settings } = await loadCliSettings(args, terminal);
  const dir = settings.node.generalsDir;
  if (dir !== undefined) return dir;
  throw usageError('no directory for custom generals is set: use --dir, or set node.generalsDir');
}

async function writeFolder(folder: string, files: Readonly<Record<string, string>>): Promise<void> {
  try {
    await mkdir(join(folder, '..'), { recursive: true });
    await mkdir(folder);
    for (const [file, text] of Object.entries(files)) await writeFile(join(folder, file), text, { flag: 'wx' });
  } catch (error) {
    const alreadyExists = (error as NodeJS.ErrnoException).code === 'EEXIST';
    const fix = 'Choose another name for the general, or remove that directory.';
    if (alreadyExists) throw new MeshError('file-exists', { file: folder }, { cause: error, fix });
    throw new MeshError('file-unusable', { file: folder, problem: errorMessage(error) }, { cause: error });
  }
}
