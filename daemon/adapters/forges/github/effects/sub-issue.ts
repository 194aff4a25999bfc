import * as z from 'zod';
import { SubIssueBodySchema, ThreadTargetSchema } from '../../../../../protocols/effects/effect-bodies.ts';
import type { EffectTarget } from '../../../../../protocols/effects/effects.ts';
import type { Marker } from '../../../../../protocols/effects/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../../../roles/ports/effects.ts';
import { decodeInput, IdSchema, toIssueParameters } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { decodeResponse } from '../decode-response.ts';
import { fetchAllPages } from '../pages.ts';

const GET = 'GET /repos/{owner}/{repo}/issues/{issue_number}';
const SUB_ISSUES_PATH = '/repos/{owner}/{repo}/issues/{issue_number}/sub_issues';
const IssueSchema = z.object({ id: IdSchema });

/**
 * Makes an issue a sub-issue of another one of its repository (E1). GitHub expects its id, not its number.
 * https://docs.github.com/rest/issues/sub-issues
 */
export class SubIssueEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #github: GitHub;

  constructor({ github }: { readonly github: GitHub }) {
    this.#github = github;
  }

  async create(target: EffectTarget, _marker: Marker, body: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const parent = toIssueParameters(decodeInput('sub-issue', ThreadTargetSchema, target));
    const { number } = decodeInput('sub-issue', SubIssueBodySchema, body);
    const child = await this.#github.request(GET, { ...parent, issue_number: number }, signal);
    const { id } = decodeResponse(IssueSchema, child, GET);
    const pages = { route: `GET ${SUB_ISSUES_PATH}`, parameters: parent, schema: IssueSchema };
    const isLinked = (await fetchAllPages(this.#github, pages, signal)).items.some((each) => each.id === id);
    if (!isLinked) await this.#github.request(`POST ${SUB_ISSUES_PATH}`, { ...parent, sub_issue_id: id }, signal);
    return { outcome: isLinked ? 'exists' : 'created', ref: { id: String(number) } };
  }
}
