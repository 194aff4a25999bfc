import * as z from 'zod';
import { SubIssueBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { decodeInput, IdSchema, toIssueParameters } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { fetchOne } from '../fetch-one.ts';
import { fetchAllPages } from '../pages.ts';

const GET = 'GET /repos/{owner}/{repo}/issues/{issue_number}';
const SUB_ISSUES_PATH = '/repos/{owner}/{repo}/issues/{issue_number}/sub_issues';
const IssueSchema = z.object({ id: IdSchema });

/**
 * Makes an issue a sub-issue of another one of its repository (E1). GitHub expects its id, not its number.
 * https://docs.github.com/rest/issues/sub-issues
 */
export async function linkSubIssue(github: GitHub, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const parent = toIssueParameters(decodeInput('sub-issue', ThreadTargetSchema, target));
  const { number } = decodeInput('sub-issue', SubIssueBodySchema, body);
  const { id } = await fetchOne(github, GET, { ...parent, issue_number: number }, IssueSchema, signal);
  const pages = { route: `GET ${SUB_ISSUES_PATH}`, parameters: parent, schema: IssueSchema };
  const isLinked = (await fetchAllPages(github, pages, signal)).items.some((each) => each.id === id);
  if (!isLinked) await github.request(`POST ${SUB_ISSUES_PATH}`, { ...parent, sub_issue_id: id }, signal);
  return { outcome: isLinked ? 'exists' : 'created', ref: { id: String(number) } };
}
