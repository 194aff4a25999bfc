import { CheckBodySchema, CommitTargetSchema } from '../../../protocols/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '../../../protocols/effects.ts';
import type { Marker } from '../../../protocols/marker.ts';
import type { ConvergingAdapter } from '../../../roles/ports/effects.ts';
import { isSameLogin, type OwnParts } from '../own-login.ts';
import { allPages } from '../pages.ts';
import { byId, decodeInput, decodeReply, placeOf } from '../reply.ts';
import { CREATE_STATUS, cutDescription, LIST_STATUSES, StatusSchema } from './status.ts';

export interface CheckStatusOptions {
  /** Address of the site where people see the repositories, e.g. `https://github.com`. */
  readonly site: string;
}

/**
 * Replaces check runs where only a token is configured, because GitHub lets only Apps write them. Creates a commit
 * status of the same name, with the key in the fragment of its URL, which browsers do not send to servers. Statuses
 * cannot be deleted, which is no problem: only the latest of a context is shown.
 * https://docs.github.com/rest/commits/statuses
 */
export class CheckStatusEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #options: CheckStatusOptions;
  readonly #parts: OwnParts;

  constructor(options: CheckStatusOptions, parts: OwnParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** Returns at most one status, the one with the lowest id. */
  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    const login = await this.#parts.self();
    const own = (await this.#statuses(target, signal)).filter(
      (each) => each.target_url?.endsWith(`#${key}`) && isSameLogin(each.creator?.login, login),
    );
    return own.slice(0, 1).map(({ id }) => ({ id: String(id) }));
  }

  /** Sorted by id, lowest first. */
  async #statuses(target: EffectTarget, signal: AbortSignal) {
    const { repository, sha } = commitOf(target);
    const parameters = { ...placeOf(repository), ref: sha };
    const pages = { route: LIST_STATUSES, parameters, schema: StatusSchema };
    return (await allPages(this.#parts.github, pages, signal)).items.toSorted(byId);
  }

  async write(target: EffectTarget, { key }: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { repository, sha } = commitOf(target);
    const { name, url } = decodeInput('check-run', CheckBodySchema, body);
    const page = new URL(url ?? `${this.#options.site}/${repository}/commit/${sha}`);
    page.hash = key;
    const status = { sha, context: name, target_url: page.href, ...statusFields(body) };
    const made = await this.#parts.github.request(CREATE_STATUS, { ...placeOf(repository), ...status }, signal);
    return { id: String(decodeReply(StatusSchema, made, CREATE_STATUS).id) };
  }

  /** Creates another status, unless the latest of the context, whoever wrote it, says the same. */
  async rewrite(target: EffectTarget, _id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    const { name } = decodeInput('check-run', CheckBodySchema, body);
    const last = (await this.#statuses(target, signal)).findLast(({ context }) => context === name);
    const { state, description } = statusFields(body);
    if (last?.state !== state || last.description !== description) await this.write(target, marker, body, signal);
  }

  async remove(): Promise<void> {}
}

const UNFINISHED_STATES = { pending: 'pending', 'given-up': 'error' } as const;

function statusFields(body: unknown) {
  const { conclusion, title, unfinished } = decodeInput('check-run', CheckBodySchema, body);
  // A status cannot be neutral.
  const finished = conclusion === 'failure' ? 'failure' : 'success';
  return {
    state: unfinished === undefined ? finished : UNFINISHED_STATES[unfinished],
    description: cutDescription(title),
  };
}

function commitOf(target: EffectTarget) {
  return decodeInput('check-run', CommitTargetSchema, target);
}
