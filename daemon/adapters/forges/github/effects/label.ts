import * as z from 'zod';
import { LabelBodySchema, ThreadTargetSchema } from '../../../../../protocols/effects/effect-bodies.ts';
import type { EffectTarget } from '../../../../../protocols/effects/effects.ts';
import type { Marker } from '../../../../../protocols/effects/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../../../roles/ports/effects.ts';
import { planLabels } from '../../shared/effects/label-plan.ts';
import { decodeInput, ifFound, toIssueParameters } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { fetchAllPages } from '../pages.ts';

const LABELS_PATH = '/repos/{owner}/{repo}/issues/{issue_number}/labels';
const LabelSchema = z.object({ name: z.string() });

/**
 * Changes the labels of an issue or pull request (E1). Labels are a set, so repeating a change has no effect. GitHub
 * creates labels that the repository does not have yet, and ignores case.
 * https://docs.github.com/rest/issues/labels
 */
export class LabelEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #github: GitHub;

  constructor({ github }: { readonly github: GitHub }) {
    this.#github = github;
  }

  async create(target: EffectTarget, _marker: Marker, body: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const change = decodeInput('label', LabelBodySchema, body);
    const issue = toIssueParameters(decodeInput('label', ThreadTargetSchema, target));
    const pages = { route: `GET ${LABELS_PATH}`, parameters: issue, schema: LabelSchema, limit: 1_000 };
    const { missing, surplus, outcome } = planLabels(change, (await fetchAllPages(this.#github, pages, signal)).items);
    if (missing.length > 0) await this.#github.request(`POST ${LABELS_PATH}`, { ...issue, labels: missing }, signal);
    for (const { name } of surplus)
      await ifFound(this.#github.request(`DELETE ${LABELS_PATH}/{name}`, { ...issue, name }, signal));
    return outcome;
  }
}
