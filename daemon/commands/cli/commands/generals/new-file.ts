import { existsSync, readdirSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { joinShellWords } from '#lib/shell-words.ts';
import { findFileNameProblem } from '#protocols/definitions/file-names.ts';
import { getGeneralName } from '#protocols/definitions/general-file.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import { usageError } from '../../args.ts';
import type { NewFileView } from './new-view.ts';
import { scaffoldGeneralFile } from './scaffold-file.ts';

interface Surroundings {
  readonly cwd: string;
  /** `node.generalsDir`, if the configuration was read and has one. */
  readonly generalsDir?: string;
}

/** Creates a `NAME.md` that works without changes. */
export async function createGeneralFile(path: string, { cwd, generalsDir }: Surroundings): Promise<NewFileView> {
  const dir = dirname(path);
  const file = basename(path);
  const problem = findFileNameProblem(file);
  if (problem !== undefined) throw usageError(`${file}: ${problem}`);
  const name = getGeneralName(file);
  try {
    await mkdir(dir, { recursive: true });
    refuseTwin(dir, name);
    await writeFile(path, scaffoldGeneralFile(name), { flag: 'wx' });
  } catch (error) {
    if (error instanceof MeshError) throw error;
    throw new MeshError('file-unusable', { file: path, problem: errorMessage(error) }, { cause: error });
  }
  const shorten = (absolute: string) => {
    const short = relative(cwd, absolute) || '.';
    return short.startsWith('..') ? absolute : short.replace(/^-/, './-');
  };
  const next = {
    try: joinShellWords(['mindmesh', 'review', '--general', shorten(path)]),
    // A node's own file wins over an applied one, so applying that directory would not change the node.
    apply: dir === generalsDir ? undefined : joinShellWords(['mindmesh', 'apply', shorten(dir)]),
  };
  return { name, dir, files: [path], next };
}

/** A directory and a file may both change a built-in general, but only one of them may define another. */
function refuseTwin(dir: string, name: string): void {
  const hasDirectory = findGeneralKind(name) === undefined && existsSync(join(dir, name));
  const twin = hasDirectory
    ? name
    : readdirSync(dir).find((each) => each.endsWith('.md') && getGeneralName(each) === name);
  if (twin === undefined) return;
  throw new MeshError('file-exists', { file: join(dir, twin) }, { fix: 'Edit that general, or choose another name.' });
}
