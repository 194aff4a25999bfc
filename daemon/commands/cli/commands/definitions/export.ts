import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { plural } from '#lib/plural.ts';
import type { DefinitionFile } from '#protocols/definitions/definitions.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import { formatSet } from '#protocols/display/set-text.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { getString } from '../../args.ts';
import { invalidResponseError } from '../../client/error-response.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { parseFormat, print } from '../../format.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { pickArgs } from '../requests.ts';

interface ExportReport {
  readonly set: SetStamp;
  readonly dir: string;
  readonly files: readonly string[];
}

const exportRendering: Rendering<ExportReport> = {
  names: ({ dir, files }) => files.map((name) => join(dir, name)),
  table: ({ set, dir, files }) =>
    `${sanitize(`Exported ${formatSet(set)} to ${dir}: ${plural(files.length, 'file')}.`)}\n`,
};

const SAFE_NAME = /^\w[\w.-]*\.(md|ya?ml)$/;

export const run: CommandHandler = async (args, terminal) => {
  parseFormat(args);
  const client = await createClient(args, terminal);
  const { set, files } = await client.exportDefinitions(pickArgs(args, 'set'));
  const unsafe = files.find(({ name }) => !SAFE_NAME.test(name));
  if (unsafe !== undefined) throw invalidResponseError(`the set has a file with the unsafe name ${unsafe.name}`);
  const dir = getString(args, 'dir') ?? '';
  await writeFiles(resolve(terminal.cwd, dir), files);
  await print({ set, dir, files: files.map(({ name }) => name) }, exportRendering, args, terminal);
  return EXIT.ok;
};

/** Other definitions in the directory would be applied with these, so they count even if no name collides. */
async function writeFiles(dir: string, files: readonly DefinitionFile[]): Promise<void> {
  const fail = (problem: string, cause?: unknown) =>
    new MeshError('file-unusable', { file: dir, problem }, { cause, fix: 'Export to a new or empty directory.' });
  const rethrow = (error: unknown) => Promise.reject(fail(errorMessage(error), error));
  await mkdir(dir, { recursive: true }).catch(rethrow);
  const existing = (await readdir(dir).catch(rethrow)).find(
    (name) => SAFE_NAME.test(name) && !/^readme\.md$/i.test(name),
  );
  if (existing !== undefined) throw fail(`it already has ${existing}`);
  for (const { name, text } of files) await writeFile(join(dir, name), text, { flag: 'wx' }).catch(rethrow);
}
