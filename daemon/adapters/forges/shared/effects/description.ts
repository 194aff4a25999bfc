import * as z from 'zod';
import { withCommit } from '#protocols/effects/description.ts';
import { DescriptionBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import { parseEffectKey } from '#protocols/effects/marker.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import { isSameLogin, type OwnAccount } from '../own-account.ts';
import { decodeInput, toEffectRef, toPullParameters } from '../rest.ts';
import { MAX_LENGTH } from '../truncate.ts';
import type { Creation } from './exact.ts';

const PULL_PATH = '/repos/{owner}/{repo}/pulls/{pull_number}';
const PullSchema = z.object({
  state: z.string(),
  body: z.string().nullish(),
  html_url: z.string().optional(),
  user: z.object({ login: z.string() }).nullish(),
});

/**
 * Adds a commit to the description of a pull request that the mesh opened (E1). The text is read just before it is
 * written, because no forge updates it conditionally.
 */
export async function updateDescription(
  { api, self }: OwnAccount,
  { target, body: spec, signal }: Creation,
): Promise<CreationOutcome> {
  const at = decodeInput('description', ThreadTargetSchema, target);
  const update = decodeInput('description', DescriptionBodySchema, spec);
  const login = await self();
  const pull = await api.fetchOne(`GET ${PULL_PATH}`, toPullParameters(at), PullSchema, signal);
  const conflict = (problem: string) => ({ outcome: 'conflict', problem: `#${at.number} ${problem}` }) as const;
  const before = pull.body ?? '';
  if (!isSameLogin(pull.user?.login, login) || parseEffectKey(before) === undefined)
    return conflict('was opened or taken over by somebody else');
  const ref = toEffectRef({ id: at.number, html_url: pull.html_url });
  const body = withCommit(before, update);
  if (body === before) return { outcome: 'exists', ref };
  if (pull.state !== 'open') return conflict('is closed');
  // Truncating it would remove what people wrote.
  if (body.length > MAX_LENGTH) return conflict(`would have a description of more than ${MAX_LENGTH} characters`);
  await api.request(`PATCH ${PULL_PATH}`, { ...toPullParameters(at), body }, signal);
  return { outcome: 'created', ref };
}
