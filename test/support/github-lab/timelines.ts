import type { LabParts } from './proxy.ts';
import type { Pulls } from './pulls.ts';
import {
  type Answer,
  type Ask,
  accountOf,
  isJson,
  type Json,
  LabProblem,
  paged,
  type Routes,
  textOf,
} from './router.ts';

/** Action of a webhook → name of the issue event. */
const ISSUE_EVENTS: Readonly<Record<string, string>> = {
  assigned: 'assigned',
  closed: 'closed',
  converted_to_draft: 'convert_to_draft',
  labeled: 'labeled',
  ready_for_review: 'ready_for_review',
  reopened: 'reopened',
  unlabeled: 'unlabeled',
};

/**
 * Gaps: `emulate` lists pull requests neither among issues nor with events, and has no activity of a repository. Both
 * are written here from the webhooks, and so a moment after the act, as at GitHub.
 * https://docs.github.com/rest/issues/events · https://docs.github.com/rest/repos/repos#list-repository-activities
 */
export class Timelines {
  readonly #lab: LabParts;
  readonly #pulls: Pulls;
  /** By `owner/name#7` and by `owner/name@refs/heads/main`, oldest first. */
  readonly #entries = new Map<string, Json[]>();
  #ids = 0;
  /** `owner/name before after` of each force push. */
  readonly #forced = new Set<string>();
  readonly #editedComments = new Set<string>();

  constructor(lab: LabParts, pulls: Pulls) {
    this.#lab = lab;
    this.#pulls = pulls;
    lab.deliveries.onEvent = (event, payload) => this.#record(event, payload);
  }

  routes(): Routes {
    return {
      'GET /repos/{owner}/{repo}/issues': (ask) =>
        ask.url.searchParams.get('sort') === 'updated' || ask.url.searchParams.has('creator')
          ? this.#listUpdated(ask)
          : ask.pass(),
      'GET /repos/{owner}/{repo}/issues/{issue_number}/events': (ask) =>
        paged(ask, this.#entries.get(`${ask.repository}#${ask.params.issue_number}`) ?? []),
      'GET /repos/{owner}/{repo}/issues/{issue_number}/comments': (ask) => this.#listComments(ask),
      'PATCH /repos/{owner}/{repo}/issues/comments/{comment_id}': (ask) => {
        this.#editedComments.add(ask.params.comment_id ?? '');
        return ask.pass();
      },
      'GET /repos/{owner}/{repo}/activity': (ask) =>
        paged(ask, this.#entries.get(`${ask.repository}@${ask.url.searchParams.get('ref')}`)?.toReversed() ?? []),
    };
  }

  /** `emulate` writes a new comment twice, which sometimes makes it look edited a millisecond later. */
  async #listComments(ask: Ask): Promise<Answer> {
    const answer = await ask.pass();
    const show = (comment: Json) =>
      this.#editedComments.has(`${comment.id}`) ? comment : { ...comment, updated_at: comment.created_at };
    return Array.isArray(answer.json) ? { ...answer, json: answer.json.map(show) } : answer;
  }

  #record(event: string, payload: Json): void {
    const { repository, sender: actor, label, ref, before, after } = payload;
    const name = isJson(repository) ? repository.full_name : '';
    const now = new Date().toISOString();
    if (event === 'push') this.#add(`${name}@${ref}`, { ref, before, after, actor, timestamp: now });
    const thread = payload.pull_request ?? payload.issue;
    if (payload.forced === true) this.#forced.add(`${name} ${before} ${after}`);
    const isForced = payload.action === 'synchronize' && this.#forced.has(`${name} ${before} ${after}`);
    const isRetargeted = isJson(payload.changes) && payload.changes.base !== undefined;
    const rewrite = (isForced && 'head_ref_force_pushed') || (isRetargeted && 'base_ref_changed');
    const type = rewrite || ISSUE_EVENTS[textOf(payload.action)];
    if (!isJson(thread) || type === undefined) return;
    for (const each of type === 'closed' && thread.merged === true ? ['merged', type] : [type])
      this.#add(`${name}#${thread.number}`, { event: each, actor, label, created_at: thread.updated_at });
  }

  #add(key: string, entry: Json): void {
    this.#entries.set(key, [...(this.#entries.get(key) ?? []), { id: ++this.#ids, ...entry }]);
  }

  async #listUpdated(ask: Ask): Promise<Answer> {
    const pulls = (await this.#listAll(ask, 'pulls')).map(({ head: _head, base: _base, ...pull }) =>
      this.#pulls.asIssue(ask.repository, this.#pulls.withUpdate(ask.repository, pull)),
    );
    const since = Date.parse(ask.url.searchParams.get('since') ?? '') || 0;
    const timeOf = (thread: Json) => Date.parse(textOf(thread.updated_at));
    const updated = [...(await this.#listAll(ask, 'issues')), ...pulls].filter((thread) => timeOf(thread) >= since);
    return paged(
      ask,
      updated.sort((a, b) => (timeOf(b) - timeOf(a)) * (ask.url.searchParams.get('direction') === 'asc' ? -1 : 1)),
    );
  }

  async #listAll(ask: Ask, what: 'issues' | 'pulls'): Promise<Json[]> {
    const path = `/repos/${ask.repository}/${what}?state=${ask.url.searchParams.get('state') ?? 'open'}&per_page=100`;
    const all: Json[] = [];
    for (let page = 1; all.length === (page - 1) * 100; page++) {
      const { status, json } = await this.#lab.emulate(accountOf(ask), 'GET', `${path}&page=${page}`);
      if (!Array.isArray(json)) throw new LabProblem(status, 'Resource not accessible');
      all.push(...json);
    }
    return all;
  }
}
