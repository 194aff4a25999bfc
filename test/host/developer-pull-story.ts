import * as z from 'zod';
import { parseRemarkId } from '../../protocols/effects/marker.ts';
import { IssueStory } from '../e2e/issue-story.ts';
import { hasBeenTold, matchReview } from '../e2e/scripted-generals.ts';
import type { StoryMesh } from '../e2e/story-mesh.ts';
import { waitFor } from '../support/wait-for.ts';

const WAIT_MS = 90_000;
const DEVELOPER = 'You write code and its tests for an issue';
const RequestSchema = z.object({ messages: z.array(z.object({ content: z.unknown() })) });

interface ScriptedAnswer {
  readonly notes: string;
  /** Of the file that the developer wrote, or its whole new text. */
  readonly edits?: readonly { search: string; replace: string }[];
  readonly code?: string | null;
}

/** A pull request that the developer of a real mesh has opened, and a model whose next answers a test sets. */
export class PullStory {
  readonly number: number;
  readonly branch: string;
  /** The file that the developer wrote. */
  readonly path: string;
  readonly #story: StoryMesh;
  readonly #name: string;
  readonly #begun: string[] = [];

  private constructor(name: string, pull: { number: number; branch: string }, story: StoryMesh) {
    this.number = pull.number;
    this.branch = pull.branch;
    this.path = `src/${name}.js`;
    this.#story = story;
    this.#name = name;
  }

  static async open(name: string, story: StoryMesh, builder: 'developer' | 'agent' = 'developer'): Promise<PullStory> {
    const issue = new IssueStory({ name, builder, login: story.login }, story);
    for (const state of ['opened', 'answered', 'approved', 'built'] as const) {
      if (issue.acts(state)) await issue.act(state);
      await issue.follows(state);
    }
    const { pulls, branches } = await issue.seen();
    const branch = branches[0]?.replace('refs/heads/', '') ?? '';
    return new PullStory(name, { number: pulls[0] ?? 0, branch }, story);
  }

  /** From now on, the developer's model gives this answer to prompts that match, but not before `gate` opens. */
  script(prompt: RegExp, { notes, edits = [], code = null }: ScriptedAnswer, gate?: Promise<void>): void {
    const files = edits.length === 0 && code === null ? [] : [{ path: this.path, code, edits }];
    const change = { files, tests: [], remove: [], commitMessage: 'fix: as asked', notes, confidence: 0.9 };
    this.#story.model.prependFixture({
      match: {
        systemMessage: DEVELOPER,
        predicate: hasBeenTold(new RegExp(`A ${this.#name} for totals[^]*${prompt.source}`)),
      },
      response: async () => {
        this.#begun.push(prompt.source);
        await gate;
        return { content: JSON.stringify(change) };
      },
    });
  }

  /** Like `script`, for the code reviewer. */
  scriptReviewer(answer: { findings?: readonly object[]; settled?: readonly string[] }, gate?: Promise<void>): void {
    const review = { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9, ...answer };
    this.#story.model.prependFixture({
      match: { userMessage: matchReview('pr_updated') },
      response: async () => {
        await gate;
        return { content: JSON.stringify(review) };
      },
    });
  }

  /** Whether the model has begun a scripted answer whose pattern contains this one. */
  isAsked(pattern: RegExp): boolean {
    return this.#begun.some((source) => pattern.test(source));
  }

  remarkId(title: string): string {
    const comment = this.#story.lab.reviews.comments.find(({ body }) => String(body).includes(title));
    return parseRemarkId(String(comment?.body)) ?? '';
  }

  /** Whether the checks of the newest commit were seen to pass while something else kept it a draft. */
  async isHeldBy(reason: string): Promise<boolean> {
    const head = await this.head();
    const actions = await this.#story.mesh.client('orchestrator').audit({ limit: 1_000 });
    return actions
      .map((each) => JSON.stringify(each))
      .some((text) => text.includes(head) && text.includes(`"heldBy":"${reason}"`));
  }

  /** Returns what the developer's model was asked, oldest first. */
  prompts(): readonly string[] {
    const texts = this.#story.model.getRequests().map(({ body }) => {
      const { messages = [] } = RequestSchema.safeParse(body).data ?? {};
      return messages.map(({ content }) => String(content)).join('\n');
    });
    return texts.filter((text) => text.includes(DEVELOPER) && text.includes(`A ${this.#name} for totals`));
  }

  async head(): Promise<string> {
    return (await this.#story.lab.bare().tip(this.branch)) ?? '';
  }

  async isDraft(): Promise<boolean> {
    const route = 'GET /repos/{owner}/{repo}/pulls/{pull_number}';
    return (await this.#story.lab.as('alice').request(route, { pull_number: this.number })).draft === true;
  }

  /** Returns the mesh's comments below the pull request that match. */
  async comments(pattern: RegExp): Promise<readonly string[]> {
    const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
    const all = await this.#story.lab.as('alice').all(route, { issue_number: this.number });
    const own = all.filter(({ user }) => Object(user).login === this.#story.login);
    return own.map(({ body }) => String(body)).filter((body) => pattern.test(body));
  }

  /** Returns the mesh's replies in a thread. */
  replies(thread: number): readonly string[] {
    const { lab, login } = this.#story;
    const own = lab.reviews.comments.filter(({ by, in_reply_to_id: to }) => by.login === login && to === thread);
    return own.map(({ body }) => String(body));
  }

  /** Waits for such a comment, and until the mesh has nothing left to do. Returns all that match. */
  async said(pattern: RegExp): Promise<readonly string[]> {
    await this.until(`a comment with ${pattern}`, async () => (await this.comments(pattern)).length > 0);
    return this.comments(pattern);
  }

  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    await waitFor(what, holds, WAIT_MS).catch(async (cause: unknown) => {
      const client = this.#story.mesh.client('orchestrator');
      const last = (await client.events({ limit: 12 })).map(({ eventId }) => client.explain(eventId));
      const events = (await Promise.all(last)).filter(({ tasks }) => tasks.length > 0);
      throw new Error(JSON.stringify({ comments: await this.comments(/./), events }), { cause });
    });
    await this.#story.settled();
  }
}
