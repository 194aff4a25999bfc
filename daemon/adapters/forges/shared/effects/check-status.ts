import { CheckBodySchema, CommitTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import type { Marker } from '#protocols/effects/marker.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import type { OwnAccount } from '../own-account.ts';
import { isSameLogin } from '../own-account.ts';
import { byId, decodeInput, splitRepository } from '../rest.ts';
import { buildCheckLink, type CheckAddresses } from './check-link.ts';
import { CREATE_STATUS, LIST_STATUSES, MAX_DESCRIPTION_CHARS, StatusSchema, truncateDescription } from './status.ts';

/** Holds the effect key in a link whose fragment points to a comment. Both forges ignore it. */
const KEY_PARAMETER = 'mindmesh';

/**
 * Fallback for check runs: Gitea has none, and GitHub lets only Apps write them. Creates a commit status of the same
 * name, with the effect key in its link. Statuses cannot be deleted, but only the latest one of each context is shown.
 * https://docs.github.com/rest/commits/statuses
 */
export class CheckStatusEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #addresses: CheckAddresses;
  readonly #parts: OwnAccount;

  constructor(addresses: CheckAddresses, parts: OwnAccount) {
    this.#addresses = addresses;
    this.#parts = parts;
  }

  /** Returns at most one status, the one with the lowest id. */
  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    const login = await this.#parts.self();
    const own = (await this.#listStatuses(target, signal)).filter(
      (each) => readKey(each.target_url) === key && isSameLogin(each.creator?.login, login),
    );
    return own.slice(0, 1).map(({ id }) => ({ id: String(id) }));
  }

  /** Sorted by id, lowest first. */
  async #listStatuses(target: EffectTarget, signal: AbortSignal) {
    const { repository, sha } = decodeCheckTarget(target);
    const parameters = { ...splitRepository(repository), ref: sha };
    const pages = { route: LIST_STATUSES, parameters, schema: StatusSchema };
    return (await this.#parts.api.fetchAll(pages, signal)).items.toSorted(byId);
  }

  async write(target: EffectTarget, { key }: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { repository, sha } = decodeCheckTarget(target);
    const { name } = decodeInput('check-run', CheckBodySchema, body);
    const status = { sha, context: name, target_url: this.#buildLink(target, key, body), ...buildStatusFields(body) };
    const parameters = { ...splitRepository(repository), ...status };
    return { id: String((await this.#parts.api.fetchOne(CREATE_STATUS, parameters, StatusSchema, signal)).id) };
  }

  /** Creates another status, unless the latest one of the context, whoever wrote it, is identical. */
  async rewrite(target: EffectTarget, _id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    const { name, pull } = decodeInput('check-run', CheckBodySchema, body);
    const last = (await this.#listStatuses(target, signal)).findLast(({ context }) => context === name);
    const { state, description } = buildStatusFields(body);
    const isSameLink = pull === undefined || last?.target_url === this.#buildLink(target, marker.key, body);
    const isSame = last?.state === state && last.description === description && isSameLink;
    if (!isSame) await this.write(target, marker, body, signal);
  }

  async remove(): Promise<void> {}

  #buildLink(target: EffectTarget, key: EffectKey, body: unknown): string {
    const { repository, sha } = decodeCheckTarget(target);
    const check = decodeInput('check-run', CheckBodySchema, body);
    const link = buildCheckLink(repository, check, this.#addresses);
    const page = new URL(link ?? `${this.#addresses.repositoryUrl(repository)}/commit/${sha}`);
    if (check.url === undefined && page.hash !== '') page.searchParams.set(KEY_PARAMETER, key);
    else page.hash = key;
    return page.href;
  }
}

function readKey(link: string | null | undefined): string | undefined {
  const url = URL.parse(link ?? '');
  return url?.searchParams.get(KEY_PARAMETER) ?? url?.hash.slice(1);
}

const UNFINISHED_STATES = { pending: 'pending', 'given-up': 'error' } as const;

function buildStatusFields(body: unknown) {
  const { conclusion, title, hint, unfinished } = decodeInput('check-run', CheckBodySchema, body);
  const suffix = hint === undefined ? '' : ` · ${truncateDescription(hint)}`;
  // A status cannot be neutral.
  const finished = conclusion === 'failure' ? 'failure' : 'success';
  return {
    state: unfinished === undefined ? finished : UNFINISHED_STATES[unfinished],
    description: truncateDescription(title, MAX_DESCRIPTION_CHARS - suffix.length) + suffix,
  };
}

export function decodeCheckTarget(target: EffectTarget) {
  return decodeInput('check-run', CommitTargetSchema, target);
}
