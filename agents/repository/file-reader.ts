import type { FileReads } from '../context/gate/forge-methods.ts';
import type { ToolContext } from '../context/task/tool-context.ts';
import { unlessRefused } from '../context/task/unless-refused.ts';

/** Reads a file at a commit; undefined if that is not possible. */
export type ReadFile = (at: { readonly path: string; readonly ref: string }) => Promise<string | undefined>;

/** Returns a memoized reader: each file at each commit is fetched once. */
export function createFileReader({
  forge,
  repository,
  signal,
}: Pick<ToolContext, 'repository' | 'signal'> & { readonly forge?: Pick<FileReads, 'file'> }): ReadFile {
  const texts = new Map<string, Promise<string | undefined>>();
  return ({ path, ref }) =>
    texts.getOrInsertComputed(`${ref} ${path}`, async () => {
      const file = await unlessRefused(forge?.file({ repository, path, ref }, signal), signal);
      return file === undefined || file.cut ? undefined : file.text;
    });
}
