import * as z from 'zod';
import { SubIssueBodySchema, ThreadTargetSchema } from '../../../../../protocols/effects/effect-bodies.ts';
import type { EffectTarget } from '../../../../../protocols/effects/effects.ts';
import type { Marker } from '../../../../../protocols/effects/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../../../roles/ports/effects.ts';
import { decodeInput, type RestApi, splitRepository } from '../../shared/rest.ts';

/** Uses other placeholder names, because the body has its own `owner` and `repo`. */
const DEPENDENCIES_PATH = '/repos/{parent_owner}/{parent_repo}/issues/{parent}/dependencies';
const IssueSchema = z.object({ number: z.int(), repository: z.object({ full_name: z.string() }).nullish() });

/** Gitea has no sub-issues, so the sub-issue becomes a dependency of its parent (E1). */
export class SubIssueEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #api: RestApi;

  constructor(api: RestApi) {
    this.#api = api;
  }

  async create(target: EffectTarget, _marker: Marker, body: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const { repository, number: parent } = decodeInput('sub-issue', ThreadTargetSchema, target);
    const { number } = decodeInput('sub-issue', SubIssueBodySchema, body);
    const { owner, repo } = splitRepository(repository);
    const parameters = { parent_owner: owner, parent_repo: repo, parent };
    const isPart = (issue: z.infer<typeof IssueSchema>) =>
      issue.number === number && issue.repository?.full_name.toLowerCase() === `${owner}/${repo}`.toLowerCase();
    const pages = { route: `GET ${DEPENDENCIES_PATH}`, parameters, schema: IssueSchema };
    const isLinked = async () => (await this.#api.fetchAll(pages, signal)).items.some(isPart);
    const ref = { id: String(number) };
    if (await isLinked()) return { outcome: 'exists', ref };
    try {
      await this.#api.request(`POST ${DEPENDENCIES_PATH}`, { ...parameters, owner, repo, index: number }, signal);
      return { outcome: 'created', ref };
    } catch (error) {
      // Gitea returns 500 to the second of two concurrent writers.
      if (await isLinked()) return { outcome: 'exists', ref };
      throw error;
    }
  }
}
