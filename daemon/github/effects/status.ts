import * as z from 'zod';
import { CommitTargetSchema, StatusBodySchema } from '../../../protocols/effect-bodies.ts';
import type { EffectTarget } from '../../../protocols/effects.ts';
import type { Marker } from '../../../protocols/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../roles/ports/effects.ts';
import { isSameLogin, type OwnParts } from '../own-login.ts';
import { fetchAllPages } from '../pages.ts';
import { decodeInput, decodeReply, IdSchema, splitRepository } from '../reply.ts';

export const StatusSchema = z.object({
  id: IdSchema,
  context: z.string(),
  state: z.string(),
  description: z.string().nullish(),
  target_url: z.string().nullish(),
  creator: z.object({ login: z.string() }).nullish(),
});

export const LIST_STATUSES = 'GET /repos/{owner}/{repo}/commits/{ref}/statuses';
export const CREATE_STATUS = 'POST /repos/{owner}/{repo}/statuses/{sha}';
const MAX_DESCRIPTION_CHARS = 140;

/**
 * Sets a status of a commit (E1). Only the latest one of a context counts, so repeating it changes nothing, and an
 * identical one is not written again.
 * https://docs.github.com/rest/commits/statuses
 */
export class StatusEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #parts: OwnParts;

  constructor(parts: OwnParts) {
    this.#parts = parts;
  }

  async create(target: EffectTarget, _marker: Marker, body: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const { repository, sha } = decodeInput('status', CommitTargetSchema, target);
    const { context, state, url, ...fields } = decodeInput('status', StatusBodySchema, body);
    const repoRef = splitRepository(repository);
    const description = truncateDescription(fields.description);
    const pages = { route: LIST_STATUSES, parameters: { ...repoRef, ref: sha }, schema: StatusSchema, limit: 1_000 };
    // GitHub lists the newest first.
    const latest = (await fetchAllPages(this.#parts.github, pages, signal)).items.find(
      (each) => each.context === context,
    );
    const isSame = latest?.state === state && latest.description === description;
    if (isSame && isSameLogin(latest.creator?.login, await this.#parts.self())) {
      return { outcome: 'exists', ref: { id: String(latest.id) } };
    }
    const parameters = { ...repoRef, sha, context, state, description, ...(url !== undefined && { target_url: url }) };
    const { id } = decodeReply(
      StatusSchema,
      await this.#parts.github.request(CREATE_STATUS, parameters, signal),
      CREATE_STATUS,
    );
    return { outcome: 'created', ref: { id: String(id) } };
  }
}

/**
 * Truncates a description and removes characters above U+FFFF, including most emoji, because GitHub rejects them there.
 */
export function truncateDescription(text: string): string {
  const cleaned = text.replaceAll(/\s*[\u{10000}-\u{10FFFF}][\uFE0F\u200D]*/gu, '').trimStart();
  return cleaned.length <= MAX_DESCRIPTION_CHARS ? cleaned : `${cleaned.slice(0, MAX_DESCRIPTION_CHARS - 1)}…`;
}
