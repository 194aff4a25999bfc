import { ThreadTargetSchema } from '../../../../../protocols/effects/effect-bodies.ts';
import type { EffectTarget } from '../../../../../protocols/effects/effects.ts';
import type { Marker } from '../../../../../protocols/effects/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../../../roles/ports/effects.ts';
import { decodeInput, type RestApi, toPullParameters } from '../../shared/rest.ts';
import { PULL_PATH, readPull } from '../pulls.ts';
import { PullSchema } from '../shapes.ts';

/** The defaults of `WORK_IN_PROGRESS_PREFIXES`. */
const DRAFT_PREFIXES = /^(?:(?:WIP:|\[WIP\])\s*)+/i;

/** Marks a draft as ready for review (E1), by removing the prefix of its title. */
export class ReadyEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #api: RestApi;

  constructor(api: RestApi) {
    this.#api = api;
  }

  async create(target: EffectTarget, _marker: Marker, _body: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const at = decodeInput('ready-for-review', ThreadTargetSchema, target);
    const pull = await readPull(this.#api, at, signal);
    const ref = { id: String(pull.number), url: pull.html_url };
    const title = pull.title.replace(DRAFT_PREFIXES, '');
    if (!pull.draft && title === pull.title) return { outcome: 'exists', ref };
    if (pull.state !== 'open') return { outcome: 'conflict', problem: `#${pull.number} is closed` };
    const { draft } = await this.#api.fetchOne(
      `PATCH ${PULL_PATH}`,
      { ...toPullParameters(at), title },
      PullSchema,
      signal,
    );
    if (draft) return { outcome: 'conflict', problem: `the title of #${pull.number} still marks it as a draft` };
    return { outcome: 'created', ref };
  }
}
