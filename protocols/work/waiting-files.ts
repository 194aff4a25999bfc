import * as z from 'zod';

/** Hex digits of a file's code. An author could prepare two contents with the same shorter code. */
export const FILE_CODE_DIGITS = 32;
/** A change with more such files needs an override. */
export const MAX_WAITING_FILES = 100;

/** A file from a fork that no model or fixed rule can vouch for, and that a maintainer can accept (W14). */
export const WaitingFileSchema = z.object({
  path: z.string(),
  /** A key of the table in `incomplete.ts`. */
  cause: z.string(),
  /** Digest of its path, its mode and its content. */
  code: z.string(),
});
export type WaitingFile = z.infer<typeof WaitingFileSchema>;

const LABELS: ReadonlyMap<string, string> = new Map([
  ['fork-source', 'unexpected package source'],
  ['fork-binary', 'binary'],
  ['fork-excluded', 'excluded'],
  ['fork-masked', 'masked values'],
  ['fork-large', 'no diff available'],
]);

/** Names each file, and ends with the line that accepts them all. @param quote formats a path or a command */
export function formatWaitingFiles(files: readonly WaitingFile[], quote: (text: string) => string): string {
  const names = files.map(({ path, cause }) => `${quote(path)} (${LABELS.get(cause) ?? 'not read'})`);
  return `A maintainer must check ${names.join(', ')}, and can then comment ${quote(formatAcceptCommand(files))}`;
}

export function formatAcceptCommand(files: readonly WaitingFile[]): string {
  return `/mindmesh accept ${files.map(({ code }) => code).join(' ')}`;
}
