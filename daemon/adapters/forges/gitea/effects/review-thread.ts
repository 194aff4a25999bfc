import { ThreadBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { decodeInput, ifFound, ifVisible, type RestApi, splitRepository } from '../../shared/rest.ts';
import { ifSupported } from '../gitea-error.ts';
import { parseField, splitMarker, withField } from '../marker-fields.ts';
import { REPOSITORY_PATH } from '../pulls.ts';
import { RESOLVED_NOTE } from '../review-threads.ts';
import { COMMENT_PATH, listThreads } from '../reviews.ts';

const RESOLVE = `POST ${REPOSITORY_PATH}/pulls/comments/{id}/resolve`;

/** Marks a remark as resolved in its text, and also resolves its thread on Gitea 1.26 and later (E1). */
export async function resolveThread(api: RestApi, { target, body, signal }: Creation): Promise<CreationOutcome> {
  const pull = decodeInput('resolved-thread', ThreadTargetSchema, target);
  const { thread: id, isDismissed } = decodeInput('resolved-thread', ThreadBodySchema, body);
  const root = (await listThreads(api, pull, signal)).items.find((each) => String(each.root.id) === id)?.root;
  if (root === undefined || root.resolver || parseField(root.body, 'resolved'))
    return { outcome: 'exists', ref: { id } };
  const { text, marker } = splitMarker(root.body);
  const change = {
    ...splitRepository(pull.repository),
    id,
    body: `${text}${isDismissed ? '' : RESOLVED_NOTE}\n\n${withField(marker, 'resolved', 1)}`,
  };
  await ifFound(api.request(`PATCH ${COMMENT_PATH}`, change, signal));
  await ifVisible(ifSupported(api.request(RESOLVE, { ...splitRepository(pull.repository), id }, signal)));
  return { outcome: 'created', ref: { id } };
}
