import * as z from 'zod';
import { LabelBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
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
export async function setLabels(github: GitHub, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const change = decodeInput('label', LabelBodySchema, body);
  const issue = toIssueParameters(decodeInput('label', ThreadTargetSchema, target));
  const pages = { route: `GET ${LABELS_PATH}`, parameters: issue, schema: LabelSchema, limit: 1_000 };
  const { missing, surplus, outcome } = planLabels(change, (await fetchAllPages(github, pages, signal)).items);
  if (missing.length > 0) await github.request(`POST ${LABELS_PATH}`, { ...issue, labels: missing }, signal);
  for (const { name } of surplus)
    await ifFound(github.request(`DELETE ${LABELS_PATH}/{name}`, { ...issue, name }, signal));
  return outcome;
}
