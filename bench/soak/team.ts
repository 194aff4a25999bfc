import { setTimeout as delay } from 'node:timers/promises';
import { ACCOUNTS } from '../../test/support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../../test/support/github-lab/lab.ts';
import { joinMessages, type ModelRequest } from '../reviews/model-request.ts';

/** What the forge shows at the end. */
export interface ReviewCounts {
  readonly pulls: number;
  /** Commits for which a review was due. */
  readonly heads: number;
  /** Those that have exactly one. */
  readonly postedOnce: number;
}

interface Pull {
  readonly repository: string;
  readonly number: number;
  readonly heads: string[];
}

export const BOT = ACCOUNTS['mesh-bot'];
const REPOSITORIES = ['acme/app', 'acme/shop', 'acme/web'];
/** Every fourth pull request is closed; the others are merged. */
const CLOSED_EVERY = 4;
/** Authors wait for a mesh that falls behind. */
const MAX_OPEN_PULLS = 4;
/** Long enough for a busy machine, and for the reconciler to find a pull request whose webhook was lost. */
const REVIEW_TIMEOUT_MS = 600_000;
const POLL_MS = 200;

/** People at a stand-in for GitHub, who open pull requests, react to their reviews, and merge or close them. */
export class Team {
  readonly lab: GitHubLab;
  readonly #pulls: Pull[] = [];
  readonly #inProgress = new Set<Promise<unknown>>();
  readonly #errors: string[] = [];
  #started = 0;

  private constructor(lab: GitHubLab) {
    this.lab = lab;
  }

  static async start(): Promise<Team> {
    const repositories = REPOSITORIES.map((name) => ({ name, files: { 'README.md': `# ${name}\n` } }));
    return new Team(await startGitHubLab({ repositories }));
  }

  /** Number of reviews so far. */
  get reviews(): number {
    return this.lab.reviews.reviews.length;
  }

  /** Starts a pull request, which continues in the background. */
  async startPull(): Promise<void> {
    if (this.#inProgress.size >= MAX_OPEN_PULLS) await Promise.race(this.#inProgress);
    const index = this.#started++;
    const work = this.#work(index)
      .catch((error: unknown) => this.#errors.push(`pull request ${index + 1} of the run failed: ${error}`))
      .finally(() => this.#inProgress.delete(work));
    this.#inProgress.add(work);
  }

  /** Resolves when all pull requests have ended and their webhooks were sent. */
  async idle(): Promise<void> {
    await Promise.all(this.#inProgress);
    await this.lab.deliveries.idle();
  }

  /** Checks that each head has one review. */
  check(): { counts: ReviewCounts; failures: string[] } {
    const failures = [...this.#errors];
    const counts = { pulls: this.#pulls.length, heads: 0, postedOnce: 0 };
    for (const pull of this.#pulls) {
      const subject = `${pull.repository}#${pull.number}`;
      for (const head of pull.heads) {
        const reviews = this.#countReviews(pull, head);
        counts.heads++;
        if (reviews === 1) counts.postedOnce++;
        else failures.push(`${subject} has ${reviews} reviews of ${head}`);
      }
    }
    return { counts, failures };
  }

  async #work(index: number): Promise<void> {
    const repository = REPOSITORIES[index % REPOSITORIES.length] ?? '';
    const author = this.lab.as('bob', repository);
    const branch = `feature/total-${index}`;
    const [draft, final] = [`src/draft-${index}.ts`, `src/total-${index}.ts`];
    const heads = [await author.push({ branch, files: { [draft]: writeDraft(index) }, message: 'Add a total' })];
    const pull = { repository, heads, number: await author.openPull({ head: branch, title: `Add total ${index}` }) };
    this.#pulls.push(pull);
    await this.#awaitReview(pull);
    // Fixes the first finding, and gets another.
    heads.push(await author.push({ branch, files: { [draft]: null, [final]: writeFinal(index) }, message: 'Rewrite' }));
    await this.#awaitReview(pull);
    if ((index + 1) % CLOSED_EVERY === 0) await author.editPull(pull.number, { state: 'closed' });
    else await author.merge(pull.number);
  }

  /** A review that does not come is reported by `check`. */
  async #awaitReview(pull: Pull): Promise<void> {
    const deadline = performance.now() + REVIEW_TIMEOUT_MS;
    while (this.#countReviews(pull, pull.heads.at(-1)) === 0 && performance.now() < deadline) await delay(POLL_MS);
  }

  #countReviews({ repository, number }: Pull, head: string | undefined): number {
    const ofPull = this.lab.reviews.reviews.filter((each) => each.repository === repository && each.number === number);
    return ofPull.filter(({ commit_id: commit, state }) => commit === head && state !== 'PENDING').length;
  }
}

/** Answers as a model that finds one defect in the newest file of a pull request. */
export function answerReviewer({ schema, messages }: ModelRequest): string {
  // The check of findings lets them all stand.
  if (JSON.stringify(schema ?? {}).includes('"verdicts"')) return JSON.stringify({ verdicts: [] });
  const prompt = joinMessages(messages);
  const final = /src\/total-\d+\.ts/.exec(prompt)?.[0];
  const draft = /src\/draft-\d+\.ts/.exec(prompt)?.[0];
  const defect = final
    ? { title: 'The sum of no items throws', detail: 'Give reduce an initial value.', where: final, line: 2 }
    : { title: 'The first price may be missing', detail: 'Check the length.', where: draft, line: 1 };
  const findings = [{ severity: 'high', ...defect }];
  return JSON.stringify({ summary: 'An empty list fails.', findings, recommendations: [], confidence: 0.9 });
}

function writeDraft(index: number): string {
  return `export const first${index} = (prices: number[]): string => prices[0].toFixed(2);\n`;
}

function writeFinal(index: number): string {
  return `export function total${index}(items: { cents: number }[]): number {
  return items.map(({ cents }) => cents).reduce((sum, cents) => sum + cents);
}
`;
}
