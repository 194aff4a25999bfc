import type { LabParts } from './proxy.ts';
import { numberOf, type Pulls } from './pulls.ts';
import { type Answer, type Ask, isJson, type Json, LabProblem, textOf } from './router.ts';

/**
 * Gaps: `emulate` calls every pull request mergeable, and has no rules for branches. GitHub works out `mergeable` in
 * the background, so the first answer after a push is null.
 * https://docs.github.com/rest/pulls/pulls#get-a-pull-request · https://docs.github.com/graphql/reference/mutations#enqueuepullrequest
 */
export class Mergeability {
  /** Rules of all base branches. */
  readonly rules = { isUpToDateRequired: false, isQueueRequired: false };
  /** Numbers of the pull requests in the merge queue, which never moves. */
  readonly queue: number[] = [];
  /** By the number of a queued pull request, the commit that the queue tests. */
  readonly queueCommits = new Map<number, string>();
  readonly #lab: LabParts;
  readonly #pulls: Pulls;
  /** `head base` → whether they merge; undefined after the first request. */
  readonly #known = new Map<string, boolean | undefined>();

  constructor(lab: LabParts, pulls: Pulls) {
    this.#lab = lab;
    this.#pulls = pulls;
  }

  /** Adds `mergeable` and `mergeable_state` to an open pull request. */
  async complete(ask: Ask, answer: Answer): Promise<Answer> {
    const { json } = answer;
    if (!isJson(json) || json.state !== 'open') return answer;
    const state = await this.#findState(ask);
    const mergeable = state === 'unknown' ? null : state !== 'dirty';
    return { ...answer, json: { ...json, mergeable, mergeable_state: state } };
  }

  /** @throws LabProblem 405 if a rule forbids merging directly */
  refuseMerge(): void {
    if (!this.rules.isQueueRequired) return;
    throw new LabProblem(405, 'Repository rule violations found\n\nChanges must be made through the merge queue\n\n');
  }

  isQueued(nodeId: string): boolean {
    return this.queue.includes(this.#pulls.byNode(nodeId)?.pull.number ?? 0);
  }

  async enqueue({ pullRequestId, expectedHeadOid }: Json): Promise<Json> {
    const found = this.#pulls.byNode(textOf(pullRequestId));
    if (found === undefined) throw new LabProblem(404, 'Could not resolve to a node');
    const { repository, pull } = found;
    if (this.queue.includes(pull.number)) throw new LabProblem(422, 'Pull request is already in the queue');
    const { head } = await this.#pulls.shas(repository, pull.number);
    if ((expectedHeadOid ?? head) !== head) throw new LabProblem(422, 'Pull request head has changed');
    this.queue.push(pull.number);
    return { clientMutationId: null };
  }

  async #findState(ask: Ask): Promise<'unknown' | 'dirty' | 'behind' | 'clean'> {
    const of = this.#lab.repository(ask.repository);
    const { head, base } = await this.#pulls.shas(of.name, numberOf(ask));
    const key = `${head} ${base}`;
    if (!this.#known.has(key)) {
      this.#known.set(key, undefined);
      return 'unknown';
    }
    const merge = () => of.text(['merge-tree', '--write-tree', base, head]).then(Boolean, () => false);
    const isMergeable = this.#known.get(key) ?? (await merge());
    this.#known.set(key, isMergeable);
    if (!isMergeable) return 'dirty';
    return this.rules.isUpToDateRequired && !(await of.isAncestor(base, head)) ? 'behind' : 'clean';
  }
}
