import type { GitHubLab } from '../../test/support/github-lab/lab.ts';
import type { Person } from '../../test/support/github-lab/person.ts';
import { readPullPage } from '../reviews/pull-page.ts';
import { buildFiles, buildProse, FLAWS } from './contents.ts';
import { type Act, type Issue, type IssueAct, isOnPull, type Pull, type PullAct } from './plan.ts';

interface PullState {
  readonly number: number;
  readonly nodeId: unknown;
  /** The number of lines that each push has added. */
  readonly pushes: number[];
  head: string;
  /** The first comment of the thread in which people reply. */
  thread?: number;
}

/** The mean lengths of what people write. */
const TEXTS = { description: buildProse(1_200), onIssue: buildProse(1_700), onPull: buildProse(250) } as const;
const MARK_READY =
  'mutation($input: MarkPullRequestReadyForReviewInput!) { markPullRequestReadyForReview(input: $input) { clientMutationId } }';

/** The people and the CI of a repository, who perform the acts on the stand-in for GitHub. */
export class Team {
  readonly #lab: GitHubLab;
  readonly #maintainer: Person;
  readonly #pulls = new Map<Pull, PullState>();
  readonly #issues = new Map<Issue, number>();
  #labels = 0;

  constructor(lab: GitHubLab) {
    this.#lab = lab;
    this.#maintainer = lab.as('bob');
  }

  async perform(act: Act): Promise<unknown> {
    return isOnPull(act) ? this.#performOnPull(act) : this.#performOnIssue(act);
  }

  /** Whether a comment or a remark on the pull request names its flaw. */
  async seesFlaw(pull: Pull): Promise<boolean> {
    const { number, head } = await this.#open(pull);
    const { comments, remarks } = await readPullPage(this.#maintainer, number, head);
    return [...comments, ...remarks].some((text) => pull.flaw !== undefined && text.includes(FLAWS[pull.flaw].title));
  }

  async #performOnIssue({ kind, item }: IssueAct): Promise<unknown> {
    const maintainer = this.#maintainer;
    const number =
      this.#issues.get(item) ?? (await maintainer.openIssue({ title: item.name, body: TEXTS.description }));
    this.#issues.set(item, number);
    switch (kind) {
      case 'open':
        return;
      case 'comment':
        return maintainer.comment(number, TEXTS.onIssue);
      case 'label':
        return maintainer.label(number, `topic-${this.#labels++}`);
      case 'close':
        return maintainer.editIssue(number, { state: 'closed' });
    }
  }

  async #performOnPull(act: PullAct): Promise<unknown> {
    const [maintainer, author] = [this.#maintainer, this.#getAuthor(act.item)];
    const state = await this.#open(act.item);
    const { number } = state;
    switch (act.kind) {
      case 'open':
        return;
      case 'push': {
        state.pushes.push(act.lines);
        const commit = { branch: act.item.name, files: buildFiles(act.item, state.pushes) };
        state.head = await (act.isRebase ? author.forcePush({ ...commit, to: 'main' }) : author.push(commit));
        return;
      }
      case 'ci':
        return this.#lab.as('ci').check(state.head, { name: 'tests', conclusion: act.isRed ? 'failure' : 'success' });
      case 'ready':
        return maintainer.request('POST /graphql', {
          query: MARK_READY,
          variables: { input: { pullRequestId: state.nodeId } },
        });
      case 'review':
        return maintainer.review(number, { event: 'COMMENT', body: TEXTS.onPull });
      case 'reply': {
        if (state.thread !== undefined) return author.reply(number, state.thread, TEXTS.onPull);
        const [path] = Object.keys(buildFiles(act.item, []));
        const remark = { pull_number: number, commit_id: state.head, path, line: 1, body: TEXTS.onPull };
        state.thread = Number(
          (await maintainer.request('POST /repos/{owner}/{repo}/pulls/{pull_number}/comments', remark)).id,
        );
        return;
      }
      case 'comment':
        return author.comment(number, TEXTS.onPull);
      case 'label':
        return maintainer.label(number, `topic-${this.#labels++}`);
      case 'merge':
        return maintainer.merge(number);
      case 'close':
        return maintainer.editPull(number, { state: 'closed' });
    }
  }

  /** Opens the pull request unless it exists. */
  async #open(pull: Pull): Promise<PullState> {
    const known = this.#pulls.get(pull);
    if (known !== undefined) return known;
    const author = this.#getAuthor(pull);
    const head = await author.push({ branch: pull.name, files: buildFiles(pull, []) });
    const request = { base: 'main', head: pull.name, title: pull.name, body: TEXTS.description, draft: pull.isDraft };
    const { number, node_id: nodeId } = await author.request('POST /repos/{owner}/{repo}/pulls', request);
    const state = { number: Number(number), nodeId, head, pushes: [] };
    this.#pulls.set(pull, state);
    return state;
  }

  #getAuthor({ isExternal }: Pull): Person {
    return this.#lab.as(isExternal ? 'mallory' : 'alice');
  }
}
