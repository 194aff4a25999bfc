import { createHash } from 'node:crypto';
import * as z from 'zod';
import type { ForgeFile } from '#roles/ports/forge/forge.ts';
import { decodeFile, toLinkFile, UNREADABLE_FILE } from '../shared/file-content.ts';
import { ifFound, splitRepository } from '../shared/rest.ts';
import type { GitHub, GitHubParameters } from './client.ts';
import { fetchOne } from './fetch-one.ts';

const LINK_MODE = '120000';

/** For a directory, GitHub returns a list. */
const ContentSchema = z.union([
  z.object({
    type: z.string(),
    path: z.string(),
    sha: z.string(),
    encoding: z.string().optional(),
    content: z.string().optional(),
    target: z.string().optional(),
  }),
  z.array(z.unknown()).transform(() => undefined),
]);
const EntrySchema = z.object({ path: z.string(), mode: z.string(), sha: z.string() });
const DirectorySchema = z.object({ tree: z.array(EntrySchema) });
const BlobSchema = z.object({ content: z.string() });

/**
 * Reads a file without following symbolic links. For a link to a file, GitHub returns the content of the target with
 * the id of the link: https://docs.github.com/rest/repos/contents#get-repository-content
 */
export async function readFile(
  github: GitHub,
  { repository, path, ref }: { readonly repository: string; readonly path: string; readonly ref: string },
  signal: AbortSignal,
): Promise<ForgeFile | undefined> {
  const get = <T>(resource: string, query: GitHubParameters, schema: z.ZodType<T>) => {
    const route = `GET /repos/{owner}/{repo}/${resource}`;
    return fetchOne(github, route, { ...splitRepository(repository), ...query }, schema, signal);
  };
  const found = await ifFound(get('contents/{path}', { path, ref }, ContentSchema));
  if (found?.type === 'symlink') return toLinkFile(found.target ?? '');
  if (found?.type !== 'file') return undefined;
  if (found.encoding !== 'base64') return UNREADABLE_FILE;
  const bytes = Buffer.from(found.content ?? '', 'base64');
  if (found.path === path && found.sha === computeBlobId(bytes)) return decodeFile(bytes);

  let entry: z.infer<typeof EntrySchema> | undefined;
  for (const name of path.split('/')) {
    const { tree } = await get('git/trees/{tree_sha}', { tree_sha: entry?.sha ?? ref }, DirectorySchema);
    entry = tree.find((each) => each.path === name);
    if (entry === undefined) return undefined;
    if (entry.mode === LINK_MODE) break;
  }
  const { content } = await get('git/blobs/{file_sha}', { file_sha: entry?.sha }, BlobSchema);
  const own = Buffer.from(content, 'base64');
  return entry?.mode === LINK_MODE ? toLinkFile(own.toString()) : decodeFile(own);
}

function computeBlobId(bytes: Buffer): string {
  return createHash('sha1').update(`blob ${bytes.length}\0`).update(bytes).digest('hex');
}
