/**
 * Whether a git server accepts a token for pushes to a repository. Sends only the first request of a push, which changes
 * nothing.
 * @throws Error if the response shows neither
 */
export async function acceptsPush(url: string, token: string, signal: AbortSignal): Promise<boolean> {
  const headers = { authorization: `Basic ${Buffer.from(`x-access-token:${token}`).toString('base64')}` };
  const response = await fetch(`${url.replace(/\/$/, '')}/info/refs?service=git-receive-pack`, {
    headers,
    redirect: 'manual',
    signal,
  });
  await response.body?.cancel();
  // A forge hides a private repository behind 404.
  if (response.ok || [401, 403, 404].includes(response.status)) return response.ok;
  throw new Error(`the git server returned HTTP ${response.status}`);
}
