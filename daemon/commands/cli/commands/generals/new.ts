import { mkdir, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { isMarkdownName } from '#protocols/definitions/file-names.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import { GENERAL_NAME } from '#protocols/manifest.ts';
import { resolveArgPath } from '../../../../node/config/paths.ts';
import { getString, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliSettings } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { createGeneralFile } from './new-file.ts';
import { type NewGeneralView, newFileRendering, newGeneralRendering } from './new-view.ts';
import { deriveSpecialisation, scaffoldGeneral } from './scaffold.ts';

const DEFAULT_DIR = 'generals';

/** Creates a general that works without changes. Existing files are never replaced. */
export const run: CommandHandler = async (args, terminal) => {
  const called = getString(args, 'called') ?? '';
  const isFile = isMarkdownName(called);
  if (!isFile && !GENERAL_NAME.test(called)) {
    throw usageError(
      `${called} is not a valid name for a general: use lowercase letters, digits and -, as in billing.md`,
    );
  }
  const explicit = getString(args, 'dir');
  const isPath = basename(called) !== called;
  const generalsDir =
    explicit !== undefined || isPath ? undefined : (await loadCliSettings(args, terminal)).settings.node.generalsDir;
  const dir = explicit === undefined ? generalsDir : resolveArgPath(explicit, terminal);
  // A name without `.md` asks for a directory with a manifest, which only a directory of generals can hold.
  if (!isFile && dir !== undefined) {
    await print(await createDirectory(called, dir), newGeneralRendering, args, terminal);
    return EXIT.ok;
  }
  const { cwd, env } = terminal;
  const base = dir ?? (isPath || basename(cwd) === DEFAULT_DIR ? cwd : join(cwd, DEFAULT_DIR));
  const path = resolveArgPath(isFile ? called : `${called}.md`, { cwd: base, env });
  await print(await createGeneralFile(path, { cwd, generalsDir }), newFileRendering, args, terminal);
  return EXIT.ok;
};

async function createDirectory(name: string, dir: string): Promise<NewGeneralView> {
  const folder = join(dir, name);
  const files = scaffoldGeneral(name);
  await writeFolder(folder, files);
  const { loadGenerals } = await import('../../../../adapters/templates/generals.ts');
  await loadGenerals({ own: dir });
  const written = Object.keys(files).map((file) => join(folder, file));
  const specialisation = findGeneralKind(name) === undefined ? deriveSpecialisation(name) : undefined;
  return { name, dir, files: written, specialisation };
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
