import { ACCOUNTS } from './accounts.ts';
import type { LabParts } from './proxy.ts';
import { type Ask, isJson, type Json, LabProblem, ok, type Routes, writerOf } from './router.ts';

/**
 * Gap: `emulate` has no sub-issues.
 * https://docs.github.com/rest/issues/sub-issues: they are named by id, and 422 if one has a parent already.
 */
export function subIssueRoutes(lab: LabParts): Routes {
  /** The id of each sub-issue, with that of its parent, in the order in which they were added. */
  const parents = new Map<unknown, unknown>();
  const listIssues = async ({ repository }: Ask): Promise<Json[]> => {
    const all: Json[] = [];
    for (let page = 1; all.length === (page - 1) * 100; page++) {
      const path = `/repos/${repository}/issues?state=all&per_page=100&page=${page}`;
      const { json } = await lab.emulate(ACCOUNTS.alice, 'GET', path);
      all.push(...(Array.isArray(json) ? json.filter(isJson) : []));
    }
    return all;
  };
  const find = (issues: readonly Json[], field: 'id' | 'number', value: unknown): Json => {
    const found = issues.find((issue) => issue[field] === value);
    if (found === undefined) throw new LabProblem(404, 'Not Found');
    return found;
  };
  return {
    'GET /repos/{owner}/{repo}/issues/{issue_number}/sub_issues': async (ask) => {
      const issues = await listIssues(ask);
      const parent = find(issues, 'number', Number(ask.params.issue_number));
      return ok([...parents].flatMap(([id, of]) => (of === parent.id ? [find(issues, 'id', id)] : [])));
    },
    'POST /repos/{owner}/{repo}/issues/{issue_number}/sub_issues': async (ask) => {
      writerOf(ask);
      const issues = await listIssues(ask);
      const parent = find(issues, 'number', Number(ask.params.issue_number));
      const { id } = find(issues, 'id', ask.body.sub_issue_id);
      if (parents.has(id)) throw new LabProblem(422, 'Sub issue may only have one parent');
      parents.set(id, parent.id);
      return ok(parent, 201);
    },
  };
}
