import { ThreadBodySchema, ThreadTargetSchema } from '../../../protocols/effect-bodies.ts';
import type { EffectTarget } from '../../../protocols/effects.ts';
import type { Marker } from '../../../protocols/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../roles/ports/effects.ts';
import { decodeInput, ifFound, type RestApi, splitRepository } from '../../forge/rest.ts';
import { parseField, splitMarker, withField } from '../marker-fields.ts';
import { RESOLVED_NOTE } from '../review-threads.ts';
import { COMMENT_PATH, listThreads } from '../reviews.ts';

/** The API cannot resolve a thread, so its remark is edited to say that it is resolved (E1). */
export class ReviewThreadEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #api: RestApi;

  constructor(api: RestApi) {
    this.#api = api;
  }

  async create(target: EffectTarget, _marker: Marker, body: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const pull = decodeInput('resolved-thread', ThreadTargetSchema, target);
    const { thread: id } = decodeInput('resolved-thread', ThreadBodySchema, body);
    const root = (await listThreads(this.#api, pull, signal)).items.find((each) => String(each.root.id) === id)?.root;
    if (root === undefined || root.resolver || parseField(root.body, 'resolved'))
      return { outcome: 'exists', ref: { id } };
    const { text, marker } = splitMarker(root.body);
    const change = {
      ...splitRepository(pull.repository),
      id,
      body: `${text}${RESOLVED_NOTE}\n\n${withField(marker, 'resolved', 1)}`,
    };
    await ifFound(this.#api.request(`PATCH ${COMMENT_PATH}`, change, signal));
    return { outcome: 'created', ref: { id } };
  }
}
