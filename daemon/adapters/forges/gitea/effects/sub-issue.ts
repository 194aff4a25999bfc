import * as z from 'zod';
import { SubIssueBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { decodeInput, type RestApi, splitRepository } from '../../shared/rest.ts';

/** Uses other placeholder names, because the body has its own `owner` and `repo`. */
const DEPENDENCIES_PATH = '/repos/{parent_owner}/{parent_repo}/issues/{parent}/dependencies';
const IssueSchema = z.object({ number: z.int(), repository: z.object({ full_name: z.string() }).nullish() });

/** Gitea has no sub-issues, so the sub-issue becomes a dependency of its parent (E1). */
export async function linkSubIssue(api: RestApi, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const { repository, number: parent } = decodeInput('sub-issue', ThreadTargetSchema, target);
  const { number } = decodeInput('sub-issue', SubIssueBodySchema, body);
  const { owner, repo } = splitRepository(repository);
  const parameters = { parent_owner: owner, parent_repo: repo, parent };
  const isPart = (issue: z.infer<typeof IssueSchema>) =>
    issue.number === number && issue.repository?.full_name.toLowerCase() === `${owner}/${repo}`.toLowerCase();
  const pages = { route: `GET ${DEPENDENCIES_PATH}`, parameters, schema: IssueSchema };
  const isLinked = async () => (await api.fetchAll(pages, signal)).items.some(isPart);
  const ref = { id: String(number) };
  if (await isLinked()) return { outcome: 'exists', ref };
  try {
    await api.request(`POST ${DEPENDENCIES_PATH}`, { ...parameters, owner, repo, index: number }, signal);
    return { outcome: 'created', ref };
  } catch (error) {
    // Gitea returns 500 to the second of two concurrent writers.
    if (await isLinked()) return { outcome: 'exists', ref };
    throw error;
  }
}
