import { errorMessage, MeshError } from '#protocols/errors.ts';

/** Patterns for errors of LevelDB and the file system, which can only be recognised by their text. */
const NO_SPACE = /no space left|ENOSPC|disk quota/i;
const UNUSABLE =
  /permission denied|read-only file system|not a directory|is a directory|EACCES|EPERM|EROFS|ENOTDIR|EEXIST/i;

/** Codes of operations that started after the database began to close, or that its closing cut short. */
const CLOSED_CODES = [
  'LEVEL_DATABASE_NOT_OPEN',
  'LEVEL_ITERATOR_NOT_OPEN',
  'LEVEL_SNAPSHOT_NOT_OPEN',
  'LEVEL_BATCH_NOT_OPEN',
];

export function createClosedError(cause?: unknown): MeshError {
  const fix = 'The node is stopping, and no data is affected. Try again after it has started.';
  return new MeshError('interrupted', { what: 'access to the store' }, { cause, fix });
}

export function toOpenError(error: unknown, dir: string): MeshError {
  if (error instanceof MeshError) return error;
  const { codes, problem } = describeCauses(error);
  const cause = { cause: error };
  if (codes.includes('LEVEL_LOCKED')) return new MeshError('store-locked', { dir }, cause);
  if (NO_SPACE.test(problem)) return new MeshError('disk-full', { dir }, cause);
  if (UNUSABLE.test(problem)) return new MeshError('data-dir-unusable', { dir, problem }, cause);
  return new MeshError('store-damaged', { dir, problem }, cause);
}

export function toWriteError(error: unknown, dir: string): MeshError {
  if (error instanceof MeshError) return error;
  const { codes, problem } = describeCauses(error);
  if (codes.some((code) => CLOSED_CODES.includes(code))) return createClosedError(error);
  if (NO_SPACE.test(problem)) return new MeshError('disk-full', { dir }, { cause: error });
  return new MeshError('store-write-failed', { dir, problem }, { cause: error });
}

/** Errors that prove damage, unlike those of too many open files. */
const CORRUPTION_CODES = ['LEVEL_CORRUPTION', 'LEVEL_DECODE_ERROR'];

export function toReadError(error: unknown, dir: string, onDamage?: (problem: string) => void): MeshError {
  if (error instanceof MeshError) return error;
  const { codes, problem } = describeCauses(error);
  if (codes.some((code) => CLOSED_CODES.includes(code))) return createClosedError(error);
  // A parser's message would leak part of the row.
  if (codes.some((code) => CORRUPTION_CODES.includes(code))) onDamage?.('a row cannot be read');
  return new MeshError('store-damaged', { dir, problem }, { cause: error });
}

/** Follows the causes, because abstract-level wraps the error whose message names the reason. */
function describeCauses(error: unknown): { readonly codes: readonly string[]; readonly problem: string } {
  const codes: string[] = [];
  let problem = errorMessage(error);
  for (let each: unknown = error; each instanceof Error; each = each.cause) {
    problem = each.message;
    if ('code' in each && typeof each.code === 'string') codes.push(each.code);
  }
  return { codes, problem };
}
