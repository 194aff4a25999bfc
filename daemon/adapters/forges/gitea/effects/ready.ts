import { ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { decodeInput, type RestApi, toPullParameters } from '../../shared/rest.ts';
import { PULL_PATH, readPull } from '../pulls.ts';
import { PullSchema } from '../shapes.ts';

/** The defaults of `WORK_IN_PROGRESS_PREFIXES`. */
const DRAFT_PREFIXES = /^(?:(?:WIP:|\[WIP\])\s*)+/i;

/** Marks a draft as ready for review (E1), by removing the prefix of its title. */
export async function markReady(api: RestApi, { target, signal }: Creation): Promise<CreationOutcome> {
  const at = decodeInput('ready-for-review', ThreadTargetSchema, target);
  const pull = await readPull(api, at, signal);
  const ref = { id: String(pull.number), url: pull.html_url };
  const title = pull.title.replace(DRAFT_PREFIXES, '');
  if (!pull.draft && title === pull.title) return { outcome: 'exists', ref };
  if (pull.state !== 'open') return { outcome: 'conflict', problem: `#${pull.number} is closed` };
  const { draft } = await api.fetchOne(`PATCH ${PULL_PATH}`, { ...toPullParameters(at), title }, PullSchema, signal);
  if (draft) return { outcome: 'conflict', problem: `the title of #${pull.number} still marks it as a draft` };
  return { outcome: 'created', ref };
}
