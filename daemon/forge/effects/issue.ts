import * as z from 'zod';
import { IssueBodySchema, IssueTargetSchema } from '../../../protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '../../../protocols/effects/effects.ts';
import { type Marker, parseEffectKey, withMarker } from '../../../protocols/effects/marker.ts';
import type { ConvergingAdapter } from '../../../roles/ports/effects.ts';
import type { OwnAccount } from '../own-account.ts';
import { isSameLogin } from '../own-account.ts';
import { decodeInput, ifFound, splitRepository, toEffectRef } from '../rest.ts';

const IssueSchema = z.object({
  number: z.int(),
  html_url: z.string().nullish(),
  body: z.string().nullish(),
  user: z.object({ login: z.string() }).nullish(),
});

const LIST = 'GET /repos/{owner}/{repo}/issues';
const CREATE = 'POST /repos/{owner}/{repo}/issues';
const UPDATE = 'PATCH /repos/{owner}/{repo}/issues/{issue_number}';

/**
 * Opens issues (E2). Their id is their number. Only those of our own account count, because anybody can copy a marker.
 * https://docs.github.com/rest/issues/issues
 */
export class IssueEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #parts: OwnAccount;

  constructor(parts: OwnAccount) {
    this.#parts = parts;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    const { since, ...repository } = decodeTarget(target);
    const login = await this.#parts.self();
    const parameters = { ...repository, since, state: 'all' };
    const { items } = await this.#parts.api.fetchAll({ route: LIST, parameters, schema: IssueSchema }, signal);
    const own = items.filter(({ body, user }) => parseEffectKey(body ?? '') === key && isSameLogin(user?.login, login));
    // A new issue shifts the pages, so an issue may be listed twice.
    const byNumber = new Map(own.map((issue) => [issue.number, issue]));
    return [...byNumber.values()].sort((a, b) => a.number - b.number).map(toIssueRef);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { owner, repo } = decodeTarget(target);
    const { title, text } = decodeInput('issue', IssueBodySchema, body);
    const issue = { owner, repo, title, body: withMarker(text, marker) };
    return toIssueRef(await this.#parts.api.fetchOne(CREATE, issue, IssueSchema, signal));
  }

  /** Only administrators can delete an issue, so a duplicate is closed and its marker removed. */
  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    const { owner, repo } = decodeTarget(target);
    const change = {
      state: 'closed',
      state_reason: 'not_planned',
      body: 'Closed as a duplicate: mindmesh opened this issue twice.',
    };
    await ifFound(this.#parts.api.request(UPDATE, { owner, repo, issue_number: id, ...change }, signal));
  }
}

function toIssueRef({ number, html_url }: z.infer<typeof IssueSchema>): EffectRef {
  return toEffectRef({ id: number, html_url });
}

function decodeTarget(target: EffectTarget) {
  const { repository, since } = decodeInput('issue', IssueTargetSchema, target);
  return { ...splitRepository(repository), since };
}
