import * as z from 'zod';
import { PullRequestBodySchema, PullRequestTargetSchema } from '../../../protocols/effect-bodies.ts';
import type { EffectTarget } from '../../../protocols/effects.ts';
import { hasCode } from '../../../protocols/errors.ts';
import { keyIn, type Marker, withMarker } from '../../../protocols/marker.ts';
import type { Creation, ExactAdapter } from '../../../roles/ports/effects.ts';
import { cutText } from '../cut-text.ts';
import { isSameLogin, type OwnParts } from '../own-login.ts';
import { allPages } from '../pages.ts';
import { decodeInput, decodeReply, placeOf, refOf } from '../reply.ts';

const PullSchema = z.object({
  number: z.int(),
  html_url: z.string().optional(),
  state: z.string(),
  body: z.string().nullish(),
  user: z.object({ login: z.string() }).nullish(),
});

const ALL = '/repos/{owner}/{repo}/pulls';
/** The maximum length of a title. */
const TITLE_CHARS = 256;
const NO_DRAFTS = 'This is no draft, because this repository has none: it is open for review already.';

/**
 * Opens pull requests (E1). At most one can be open from a head to a base. Before opening one, the effect looks for its
 * own, including closed ones: if the result of an earlier attempt is unknown, the pull request may have been merged
 * since. The id of the effect is the number. Private repositories on free plans have no drafts; there it opens a normal
 * pull request and says so in its text.
 * https://docs.github.com/rest/pulls/pulls
 */
export class PullRequestEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #parts: OwnParts;

  constructor(parts: OwnParts) {
    this.#parts = parts;
  }

  async create(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<Creation> {
    const at = decodeInput('pull-request', PullRequestTargetSchema, target);
    const { title, text, draft } = decodeInput('pull-request', PullRequestBodySchema, body);
    const before = await this.#find(at, marker, signal);
    if (before !== undefined) return before;
    const way = { ...placeOf(at.repository), head: at.head, base: at.base, title: oneLine(title) };
    const open = async (isDraft: boolean, said: string): Promise<Creation> => {
      const asked = { ...way, body: withMarker(cutText(said), marker), draft: isDraft };
      const reply = await this.#parts.github.request(`POST ${ALL}`, asked, signal);
      return { outcome: 'created', ref: toRef(decodeReply(PullSchema, reply, `POST ${ALL}`)) };
    };
    try {
      return await open(draft, text).catch((error: unknown) => {
        if (!draft || !hasNoDrafts(error)) throw error;
        return open(false, `${NO_DRAFTS}\n\n${text}`);
      });
    } catch (error) {
      const now = hasCode(error, 'github-refused') ? await this.#find(at, marker, signal) : undefined;
      if (now === undefined) throw error;
      return now;
    }
  }

  async #find(
    { repository, head, base }: z.infer<typeof PullRequestTargetSchema>,
    { key }: Marker,
    signal: AbortSignal,
  ): Promise<Creation | undefined> {
    const place = placeOf(repository);
    const parameters = { ...place, head: `${place.owner}:${head}`, base, state: 'all' };
    const { items } = await allPages(
      this.#parts.github,
      { route: `GET ${ALL}`, parameters, schema: PullSchema, limit: 1_000 },
      signal,
    );
    const login = await this.#parts.self();
    const ours = items.find(({ body, user }) => keyIn(body ?? '') === key && isSameLogin(user?.login, login));
    if (ours !== undefined) return { outcome: 'exists', ref: toRef(ours) };
    const open = items.find(({ state }) => state === 'open');
    return open && { outcome: 'conflict', problem: `pull request #${open.number} is open from ${head} to ${base}` };
  }
}

function hasNoDrafts(error: unknown): boolean {
  return hasCode(error, 'github-refused') && /draft pull requests are not supported/i.test(error.message);
}

function oneLine(title: string): string {
  const line = [...title.replaceAll(/\s+/g, ' ').trim()];
  return line.length <= TITLE_CHARS
    ? line.join('')
    : `${line
        .slice(0, TITLE_CHARS - 1)
        .join('')
        .trimEnd()}…`;
}

function toRef({ number, html_url }: z.infer<typeof PullSchema>) {
  return refOf({ id: number, html_url });
}
