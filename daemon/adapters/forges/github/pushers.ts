import * as z from 'zod';
import type { IssueRef, Listing } from '../../../../roles/ports/forge/forge.ts';
import { AccountSchema, ThreadSchema, TimeSchema } from '../shared/polled-thread.ts';
import { formatRequest, splitRepository, toPullParameters } from '../shared/rest.ts';
import type { GitHub } from './client.ts';
import { decodeResponse } from './decode-response.ts';

/** Newest first. https://docs.github.com/rest/repos/repos#list-repository-activities */
export const ActivitySchema = z.array(z.object({ after: z.string(), timestamp: TimeSchema, actor: AccountSchema }));
const MAX_PUSHES = 100;

export async function listPushers(github: GitHub, ref: IssueRef, signal: AbortSignal): Promise<Listing<string>> {
  const read = async <T>(route: string, parameters: Record<string, string | number>, schema: z.ZodType<T>) =>
    decodeResponse(schema, await github.request(route, parameters, signal), formatRequest(route, parameters));
  const { head, created_at } = await read(
    'GET /repos/{owner}/{repo}/pulls/{pull_number}',
    toPullParameters(ref),
    ThreadSchema,
  );
  if (!head?.repo) return { items: [], cut: true };
  const query = { ...splitRepository(head.repo.full_name), ref: `refs/heads/${head.ref}`, per_page: MAX_PUSHES };
  const activity = await read('GET /repos/{owner}/{repo}/activity', query, ActivitySchema);
  const later = activity.filter(({ timestamp }) => Date.parse(timestamp) > Date.parse(created_at));
  return {
    items: later.flatMap(({ actor }) => actor?.login ?? []),
    cut: later.length === MAX_PUSHES || !activity.some(({ after }) => after === head.sha),
  };
}
