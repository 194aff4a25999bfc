import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import type { GitCredential } from '../git.ts';
import type { LfsObject, OpenLfsObject } from './origin.ts';

export interface LfsServer {
  /** Clone URL of the repository. */
  readonly url: string;
  readonly credential: GitCredential | undefined;
}

const DownloadSchema = z.object({ href: z.url(), header: z.record(z.string(), z.string()).nullish() });
const BatchSchema = z.object({
  objects: z.array(z.object({ oid: z.string(), actions: z.object({ download: DownloadSchema.optional() }).nullish() })),
});

const MEDIA_TYPE = 'application/vnd.git-lfs+json';
/** GitHub rejects larger batches. */
const BATCH_SIZE = 100;

/**
 * Asks a forge where its LFS objects are. https://github.com/git-lfs/git-lfs/blob/main/docs/api/batch.md
 * @throws Error if the request fails
 */
export async function requestLfsObjects(
  server: LfsServer,
  objects: readonly LfsObject[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, OpenLfsObject>> {
  const located = new Map<string, OpenLfsObject>();
  for (let at = 0; at < objects.length; at += BATCH_SIZE) {
    const batch = objects.slice(at, at + BATCH_SIZE).map(({ oid, size }) => ({ oid, size }));
    const response = await fetch(`${server.url}/info/lfs/objects/batch`, {
      method: 'POST',
      headers: { accept: MEDIA_TYPE, 'content-type': MEDIA_TYPE, ...authorize(server) },
      body: JSON.stringify({ operation: 'download', transfers: ['basic'], objects: batch }),
      redirect: 'error',
      signal,
    });
    const { data } = BatchSchema.safeParse(parseJson(await response.text()));
    if (!response.ok) throw new Error(`the LFS API returned HTTP ${response.status}`);
    if (data === undefined) throw new Error('the LFS API returned an invalid response');
    for (const { oid, actions } of data.objects) {
      const action = actions?.download;
      if (action !== undefined) located.set(oid, () => download(server, action, signal));
    }
  }
  return located;
}

/** The forge may name its object storage. Only the forge itself gets the credential; `fetch` drops it on a redirect. */
async function download(
  server: LfsServer,
  { href, header }: z.infer<typeof DownloadSchema>,
  signal: AbortSignal,
): Promise<AsyncIterable<Uint8Array>> {
  const [url, forge] = [new URL(href), new URL(server.url)];
  if (url.protocol !== 'https:' && url.protocol !== forge.protocol)
    throw new Error('the LFS API returned a download URL without HTTPS');
  const headers = new Headers(url.origin === forge.origin ? authorize(server) : {});
  for (const [name, value] of Object.entries(header ?? {})) headers.set(name, value);
  const response = await fetch(url, { headers, signal });
  if (response.ok && response.body !== null) return response.body;
  await response.body?.cancel();
  throw new Error(`${url.host} returned HTTP ${response.status}`);
}

function authorize({ credential }: LfsServer): Record<string, string> {
  if (credential === undefined) return {};
  return { authorization: `Basic ${Buffer.from(`${credential.username}:${credential.password}`).toString('base64')}` };
}
