import * as z from 'zod';
import type { IssueRef, PullRewrites } from '#roles/ports/forge/forge.ts';
import { POLL_LIMITS, TimeSchema } from '../shared/polled-thread.ts';
import { toIssueParameters } from '../shared/rest.ts';
import type { GitHub } from './client.ts';
import { fetchAllPages } from './pages.ts';

const ROUTE = 'GET /repos/{owner}/{repo}/issues/{issue_number}/events';
/** https://docs.github.com/rest/using-the-rest-api/issue-event-types */
const EventSchema = z.object({ event: z.string(), created_at: TimeSchema });

export async function readRewrites(
  github: GitHub,
  ref: IssueRef,
  signal: AbortSignal,
): Promise<PullRewrites | undefined> {
  const pages = { route: ROUTE, parameters: toIssueParameters(ref), schema: EventSchema, limit: POLL_LIMITS.entries };
  const { items, cut } = await fetchAllPages(github, pages, signal);
  if (cut) return undefined;
  const findLast = (...names: string[]) => {
    const last = items.findLast(({ event }) => names.includes(event));
    return last && Date.parse(last.created_at);
  };
  return {
    baseChangedAt: findLast('base_ref_changed', 'automatic_base_change_succeeded'),
    forcePushedAt: findLast('head_ref_force_pushed'),
  };
}
