import { MeshError } from '../../protocols/errors.ts';
import { formatProblem, type Problem } from '../../protocols/settings/problem.ts';

/** Combines all problems into one error: a single problem stays on the line, several get a line each. */
export function invalidConfigError(problems: readonly Problem[]): MeshError<'config-invalid'> {
  const lines = problems.map(formatProblem);
  const problem = lines.length === 1 ? lines.join('') : lines.map((line) => `\n  ${line}`).join('');
  return new MeshError('config-invalid', { file: formatOrigin(problems), problem });
}

/** Names the files to fix if there are any, else the command. */
function formatOrigin(problems: readonly Problem[]): string {
  const files = problems.flatMap(({ source }) => (source.from === 'file' ? [source.file] : []));
  return [...new Set(files)].join(', ') || 'of this command';
}
