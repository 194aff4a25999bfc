import * as z from 'zod';
import type { IssueRef, Listing } from '#roles/ports/forge/forge.ts';
import { AccountSchema, ThreadSchema, TimeSchema } from '../shared/polled-thread.ts';
import { splitRepository, toPullParameters } from '../shared/rest.ts';
import type { GitHub } from './client.ts';
import { fetchOne } from './fetch-one.ts';

/** Newest first. https://docs.github.com/rest/repos/repos#list-repository-activities */
export const ActivitySchema = z.array(z.object({ after: z.string(), timestamp: TimeSchema, actor: AccountSchema }));
const MAX_PUSHES = 100;

export async function listPushers(github: GitHub, ref: IssueRef, signal: AbortSignal): Promise<Listing<string>> {
  const route = 'GET /repos/{owner}/{repo}/pulls/{pull_number}';
  const { head, created_at } = await fetchOne(github, route, toPullParameters(ref), ThreadSchema, signal);
  if (!head?.repo) return { items: [], cut: true };
  const query = { ...splitRepository(head.repo.full_name), ref: `refs/heads/${head.ref}`, per_page: MAX_PUSHES };
  const activity = await fetchOne(github, 'GET /repos/{owner}/{repo}/activity', query, ActivitySchema, signal);
  const later = activity.filter(({ timestamp }) => Date.parse(timestamp) > Date.parse(created_at));
  return {
    items: later.flatMap(({ actor }) => actor?.login ?? []),
    cut: later.length === MAX_PUSHES || !activity.some(({ after }) => after === head.sha),
  };
}
