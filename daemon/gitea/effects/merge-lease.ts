import { setTimeout as wait } from 'node:timers/promises';
import type { IssueRef } from '../../../roles/ports/forge/forge.ts';
import { type RestApi, toIssueParameters } from '../../forge/rest.ts';
import { ifVisible } from '../gitea-error.ts';
import { REPOSITORY_PATH } from '../pulls.ts';

const REACTIONS_PATH = `${REPOSITORY_PATH}/issues/{issue_number}/reactions`;
/** After this time the holder counts as dead. It may wait 30 s for Gitea's check, and 60 s for the merge. */
const LEASE_MS = 90_000;
const POLL_MS = 1_000;

/**
 * Lets one node at a time merge a pull request: Gitea squashes once for each of two simultaneous requests. The lease
 * is a reaction, which an account can add only once. After an error it stays, because Gitea may still be merging.
 */
export async function withMergeLease<T>(
  api: RestApi,
  pull: IssueRef,
  signal: AbortSignal,
  merge: () => Promise<T>,
): Promise<T> {
  const reaction = { ...toIssueParameters(pull), content: 'rocket' };
  // A server that forbids this reaction has no lease.
  const send = (method: string) => ifVisible(api.request(`${method} ${REACTIONS_PATH}`, reaction, signal));
  const deadline = performance.now() + LEASE_MS;
  // 201 if it is new.
  while ((await send('POST'))?.status === 200 && performance.now() < deadline) {
    await wait(POLL_MS, undefined, { signal });
  }
  const result = await merge();
  await send('DELETE');
  return result;
}
