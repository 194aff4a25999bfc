import * as z from 'zod';
import { LabelBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { planLabels } from '../../shared/effects/label-plan.ts';
import { byId, decodeInput, ifVisible, type RestApi, splitRepository, toIssueParameters } from '../../shared/rest.ts';
import { REPOSITORY_PATH } from '../pulls.ts';

const LABELS_PATH = `${REPOSITORY_PATH}/labels`;
const ISSUE_LABELS_PATH = `${REPOSITORY_PATH}/issues/{issue_number}/labels`;
const LabelSchema = z.object({ id: z.int(), name: z.string() });
const GREY = '#ededed';

/** Changes the labels of an issue or pull request (E1). Gitea ignores unknown labels, so they are created first. */
export async function setLabels(api: RestApi, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const change = decodeInput('label', LabelBodySchema, body);
  const ref = decodeInput('label', ThreadTargetSchema, target);
  const issue = toIssueParameters(ref);
  const existing = await api.fetchOne(`GET ${ISSUE_LABELS_PATH}`, issue, z.array(LabelSchema), signal);
  const { missing, surplus, outcome } = planLabels(change, existing);
  const labels: number[] = [];
  for (const name of missing) labels.push(await findOrCreateLabel(api, ref.repository, name, signal));
  if (labels.length > 0) await api.request(`POST ${ISSUE_LABELS_PATH}`, { ...issue, labels }, signal);
  for (const { id } of surplus) await api.request(`DELETE ${ISSUE_LABELS_PATH}/{id}`, { ...issue, id }, signal);
  return outcome;
}

/** Label names are not unique: if two writers create the same label, the lowest id wins. */
async function findOrCreateLabel(api: RestApi, repository: string, name: string, signal: AbortSignal): Promise<number> {
  const parameters = splitRepository(repository);
  const find = async (path: string) => {
    const { items } = await api.fetchAll({ route: `GET ${path}`, parameters, schema: LabelSchema }, signal);
    return items.toSorted(byId).find((label) => label.name.toLowerCase() === name.toLowerCase())?.id;
  };
  const known = (await find(LABELS_PATH)) ?? (await ifVisible(find('/orgs/{owner}/labels')));
  if (known !== undefined) return known;
  const { id } = await api.fetchOne(`POST ${LABELS_PATH}`, { ...parameters, name, color: GREY }, LabelSchema, signal);
  const lowest = (await find(LABELS_PATH)) ?? id;
  if (lowest !== id) await api.request(`DELETE ${LABELS_PATH}/{id}`, { ...parameters, id }, signal);
  return lowest;
}
