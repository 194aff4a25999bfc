import * as z from 'zod';
import type { IssueRef, Listing } from '#roles/ports/forge/forge.ts';
import { AccountSchema } from '../shared/polled-thread.ts';
import type { RestApi } from '../shared/rest.ts';
import { readPull } from './pulls.ts';
import { listTimelineEntries } from './timeline-entries.ts';

/** The body of a push lists its commits. */
const EntrySchema = z.object({ type: z.string(), body: z.string(), user: AccountSchema });
/** No valid login, so that no exclusion names it. */
const UNKNOWN_ACCOUNT = '(unknown)';

/** Gitea records the first commits as a push by the author, and shows a new head a moment before it records the push. */
export async function listPushers(api: RestApi, ref: IssueRef, signal: AbortSignal): Promise<Listing<string>> {
  const { head } = await readPull(api, ref, signal);
  const entries = await listTimelineEntries(api, { ref, schema: EntrySchema }, signal);
  const pushes = entries.filter(({ type }) => type === 'pull_push');
  // Pushes to a closed pull request are not recorded, so whoever reopens it may have brought them.
  const reopenings = entries.filter(({ type }) => type === 'reopen');
  const isRecorded = pushes.at(-1)?.body.includes(head.sha) === true;
  const logins = [...pushes, ...reopenings].flatMap(({ user }) => user?.login ?? []);
  // After such a push, not even the list of commits has the new head.
  const unknown = reopenings.length > 0 && !isRecorded ? [UNKNOWN_ACCOUNT] : [];
  return { items: [...logins, ...unknown], cut: reopenings.length > 0 || !isRecorded };
}
