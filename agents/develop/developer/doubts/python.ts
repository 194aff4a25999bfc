import { computeDigest } from '#protocols/ids.ts';
import type { SealedWorkspace } from '../../../context/gate/gate-workspace.ts';
import type { Doubt } from '../../../repository/code/syntax-errors.ts';
import { writeFiles } from '../workbench.ts';
import type { ChangedFile } from './doubted-files.ts';

type Source = Pick<ChangedFile, 'path' | 'text'>;

/** Prints the first error of each file after its position among the arguments. It runs none of their code. */
const COMPILE = `import sys
for index, path in enumerate(sys.argv[1:]):
    try:
        compile(open(path, 'rb').read(), path, 'exec')
    except SyntaxError as error:
        print('rejected', index, error.lineno or 1, error.offset or 1, error.msg)`;
const REJECTION = /^rejected (\d+) (\d+) (-?\d+) (.*)/gm;

/**
 * Returns the errors that the Python of the tests finds in changed files, except for those that a file had before. Its
 * grammar accepts mistakes such as a wrong indentation, and no build step reads a module that the tests do not import.
 * @param changes all files of the change
 */
export async function findPythonErrors(
  files: readonly ChangedFile[],
  changes: ReadonlyMap<string, string | null>,
  workspace: SealedWorkspace,
  signal: AbortSignal,
): Promise<Doubt[]> {
  const compile = async (sources: readonly Source[]): Promise<Doubt[]> => {
    if (sources.length === 0) return [];
    await writeFiles(new Map([...changes, ...sources.map(({ path, text }) => [path, text] as const)]), workspace);
    const argv = ['python3', '-I', '-W', 'ignore', '-c', COMPILE, ...sources.map(({ path }) => path)];
    const { output } = await workspace.run({ argv }, signal);
    return [...output.matchAll(REJECTION)].flatMap(([, index, row, column, message = '']) => {
      const [source, line] = [sources[Number(index)], Number(row)];
      if (source === undefined) return [];
      const { path, text } = source;
      const id = computeDigest([path, 'python3', text.split('\n')[line - 1] ?? ''], 16);
      return { path, id, line, endLine: line, column: Number(column), what: `python3 reports: ${message}` };
    });
  };
  const errors = await compile(files.filter(({ path }) => path.endsWith('.py')));
  const earlier: Source[] = [];
  for (const { path, readBefore } of files.filter(({ path }) => errors.some((error) => error.path === path))) {
    const text = await readBefore();
    if (text !== undefined) earlier.push({ path, text });
  }
  const known = new Set((await compile(earlier)).map(({ id }) => id));
  return errors.filter(({ id }) => !known.has(id));
}
