import { createHash } from 'node:crypto';
import { ThreadActs, ThreadSchema, toFeedThread, toThreadState } from '../../../daemon/forge/polled-thread.ts';
import {
  type CheckBody,
  CheckBodySchema,
  LabelBodySchema,
  type ReviewBody,
  ReviewBodySchema,
  ThreadBodySchema,
} from '../../../protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectTarget } from '../../../protocols/effects/effects.ts';
import { type Marker, parseEffectKey, withMarker } from '../../../protocols/effects/marker.ts';
import type { ConvergingAdapter, EffectAdapters, ExactAdapter } from '../../../roles/ports/effects.ts';
import type { Feed } from '../../../roles/ports/forge/feed.ts';
import type { Forge, ForgeComment, ForgeIssue, ForgePullRequest, Listing } from '../../../roles/ports/forge/forge.ts';
import type { ReviewThreads } from '../../../roles/ports/forge/review-threads.ts';
import { changesBetween, type Snapshot } from './patch.ts';
import { BOT, issueJson, type Json, payloadOf, pullJson, REPOSITORY, userOf, WHERE } from './payloads.ts';

interface Thing {
  readonly number: number;
  readonly author: string;
  title: string;
  body: string;
  state: 'open' | 'closed';
  labels: string[];
  /** Head branch of a pull request. */
  readonly branch?: string;
  readonly heads: string[];
  isMerged: boolean;
  isDraft?: boolean;
  readonly createdAt: string;
  updatedAt: string;
  pushedAt: string;
  /** When it was last reopened or marked as ready. */
  resumedAt?: string;
}

interface Written {
  readonly id: string;
  readonly number: number;
  readonly by: string;
  body: string;
}

interface Review extends Written {
  readonly said: ReviewBody;
}

type Check = CheckBody & { readonly sha: string };

const MAIN: Snapshot = { 'README.md': '# Shop\n' };
const BASE = shaOf(MAIN, 'main');

/**
 * In-memory GitHub as far as a team and its mesh use it: stores and shows what it receives, and sends webhooks for
 * everything that happens.
 */
export class TeamGitHub {
  readonly comments: Written[] = [];
  readonly reviews: Review[] = [];
  readonly checks: Check[] = [];
  onCheck: (check: Check) => void = () => {};
  readonly resolved = new Set<string>();
  /** Number of edited comments. */
  edits = 0;
  /** The text of `.mindmesh.yaml`. */
  settings: string | undefined;
  /** The names of the repository that effects were sent to, in their order. */
  readonly writtenTo: string[] = [];
  #where = WHERE;
  readonly #things = new Map<number, Thing>();
  readonly #commits = new Map<string, Snapshot>([[BASE, MAIN]]);
  readonly #tell: (event: string, payload: Json) => void;
  readonly #now: () => string;
  #ids = 0;

  /** @param tell sends a webhook */
  constructor(tell: (event: string, payload: Json) => void, now: () => string) {
    this.#tell = tell;
    this.#now = now;
  }

  openIssue(author: string, { title, body }: { readonly title: string; readonly body: string }): number {
    const thing = this.#open({ author, title, body });
    this.tellOf('issues opened', thing.number, author);
    return thing.number;
  }

  /** @param pull has new files, or an existing commit as its head */
  openPull(author: string, pull: { branch: string; files?: Snapshot; head?: string; isDraft?: boolean }): number {
    const { branch, files = {}, head, isDraft = false } = pull;
    const thing = this.#open({ author, title: `Add ${branch}`, body: 'Customers asked for it.', branch, isDraft });
    if (head === undefined) this.#commit(thing, files);
    else thing.heads.push(head);
    this.tellOf('pull_request opened', thing.number, author);
    return thing.number;
  }

  /** @param files or an earlier commit, for a forced push */
  push(number: number, files: Snapshot | string): void {
    const thing = this.#thing(number);
    const before = thing.heads.at(-1);
    const after = typeof files === 'string' ? files : this.#commit(thing, files);
    if (typeof files === 'string') thing.heads.push(files);
    thing.pushedAt = this.#now();
    const refs = { ref: `refs/heads/${thing.branch}`, before, after, created: false, deleted: false, forced: false };
    this.#tell('push', payloadOf('push', thing.author, { ...refs, commits: [], head_commit: null }, this.#where));
    this.tellOf('pull_request synchronize', number, thing.author, { before, after });
  }

  comment(number: number, by: string, body: string): void {
    this.#write(number, by, body);
  }

  label(number: number, by: string, label: string): void {
    const thing = this.#thing(number);
    if (thing.labels.includes(label)) return;
    thing.labels.push(label);
    this.tellOf(`${thing.branch ? 'pull_request' : 'issues'} labeled`, number, by, { label: { name: label } });
  }

  edit(number: number, by: string, body: string): void {
    this.#thing(number).body = body;
    this.tellOf('issues edited', number, by, { changes: { body: { from: '' } } });
  }

  close(number: number, by: string, isMerged = false): void {
    const thing = this.#thing(number);
    Object.assign(thing, { state: 'closed', isMerged });
    this.tellOf(thing.branch ? 'pull_request closed' : 'issues closed', number, by);
  }

  reopen(number: number, by: string): void {
    Object.assign(this.#thing(number), { state: 'open', resumedAt: this.#now() });
    this.tellOf('pull_request reopened', number, by);
  }

  setDraft(number: number, by: string, isDraft: boolean): void {
    Object.assign(this.#thing(number), { isDraft }, !isDraft && { resumedAt: this.#now() });
    this.tellOf(`pull_request ${isDraft ? 'converted_to_draft' : 'ready_for_review'}`, number, by);
  }

  rename(name: string, by: string): void {
    const changes = { repository: { name: { from: this.#where.name } } };
    this.#where = { ...WHERE, name, full_name: `acme/${name}`, html_url: `https://github.com/acme/${name}` };
    this.#tell('repository', payloadOf('repository renamed', by, { changes }, this.#where));
  }

  /** Sends an event about the repository that starts no work. */
  tellOfRepository(key = 'repository edited', own: Json = {}, by = 'ada'): void {
    this.#tell(key.split(' ')[0] ?? '', payloadOf(key, by, own, this.#where));
  }

  stateOf(number: number): { readonly isOpen: boolean; readonly isDraft: boolean; readonly head: string } {
    const { state, isDraft = false, heads } = this.#thing(number);
    return { isOpen: state === 'open', isDraft, head: heads.at(-1) ?? '' };
  }

  /** What a reconciler reads. Like GitHub, it answers under every name that the repository has had. */
  feed(): Feed {
    const read = (thing: Thing) => ThreadSchema.parse(this.#pullJson(thing));
    const readTimeline = async (thing: Thing) => {
      const acts = new ThreadActs(read(thing), this.#where);
      const { resumedAt: created_at, pushedAt, author } = thing;
      const items = created_at === undefined ? [] : [acts.change('reopened', { id: 1, user: null, created_at })];
      const push = { by: { login: author }, isAfterOpening: true, at: Date.parse(pushedAt) };
      return acts.toTimeline({ items, cut: false, lastEntryAt: 0 }, async () => push);
    };
    return {
      source: 'github',
      readRepository: async () => ({ id: WHERE.id, name: this.#where.full_name, url: this.#where.html_url }),
      listOpenPulls: async () => {
        const open = [...this.#things.values()].filter(({ branch, state }) => branch && state === 'open');
        const items = open.map((each) => toThreadState(read(each))).sort((a, b) => b.updatedAt - a.updatedAt);
        return { items, cut: false, now: Date.parse(this.#now()) };
      },
      readThread: async ({ number }) =>
        toFeedThread(read(this.#thing(number)), () => readTimeline(this.#thing(number))),
      listUpdated: async (since) => {
        const all = [...this.#things.values()].map(({ number, branch, updatedAt }) => ({
          number,
          isPull: branch !== undefined,
          updatedAt: Date.parse(updatedAt),
        }));
        return { items: all.filter(({ updatedAt }) => updatedAt >= since), cut: false, now: Date.parse(this.#now()) };
      },
      listChecks: () => [],
    };
  }

  headsOf(number: number): readonly string[] {
    return this.#thing(number).heads;
  }

  textAt(sha: string, path: string): string {
    return this.#commits.get(sha)?.[path] ?? '';
  }

  /** Sends any event about an issue or a pull request. @param key `event action` */
  tellOf(key: string, number: number, by: string, more: Json = {}): void {
    const [event = ''] = key.split(' ');
    const thing = this.#thing(number);
    thing.updatedAt = this.#now();
    const isAboutPull = event.startsWith('pull_request');
    const about = isAboutPull ? { pull_request: this.#pullJson(thing), number } : { issue: this.#issueJson(thing) };
    const known = KEYS.get(key) ?? key;
    this.#tell(event, { ...payloadOf(known, by, { ...about, ...more }, this.#where), action: key.split(' ')[1] });
  }

  forge(): Forge {
    const all = <T>(items: readonly T[]): Listing<T> => ({ items, cut: false });
    const after = (sha: string) => this.#commits.get(sha) ?? MAIN;
    return {
      pullRequest: async ({ number }) => this.#pull(number),
      changedFiles: async ({ number, commits }) =>
        all(changesBetween(MAIN, after(commits?.head ?? this.#thing(number).heads.at(-1) ?? BASE))),
      commits: async ({ number }) =>
        all(this.#thing(number).heads.map((sha) => ({ sha, message: 'A change', author: this.#thing(number).author }))),
      compare: async ({ base, head }) => ({ commits: all([]), files: all(changesBetween(after(base), after(head))) }),
      pullRequestsOf: async ({ sha }) =>
        all([...this.#things.values()].flatMap((each) => (each.heads.includes(sha) ? [this.#pull(each.number)] : []))),
      openPullRequest: async () => undefined,
      file: async ({ path, ref }) => {
        const text = path === '.mindmesh.yaml' && ref === 'main' ? this.settings : after(ref)[path];
        return text === undefined ? undefined : { text, cut: false };
      },
      paths: async ({ ref }) => all(Object.keys(after(ref))),
      issue: async ({ number }) => this.#issue(number),
      comments: async ({ number }) => all(this.comments.filter((each) => each.number === number).map(shownComment)),
      reviewComments: async () => all([]),
      reviews: async () => all([]),
      checks: async () => all([]),
      permission: async () => 'write',
      tip: async ({ branch }) =>
        [...this.#things.values()].find((each) => each.branch === branch)?.heads.at(-1) ?? BASE,
    };
  }

  threads(): ReviewThreads {
    return {
      ours: async ({ number }) =>
        this.reviews.flatMap((review) => {
          if (review.number !== number) return [];
          return (review.said.comments ?? []).map(({ path, line, text, remark = '' }) => ({
            id: `${review.id}/${remark}`,
            remark,
            path,
            line,
            text,
            head: review.said.sha,
            isAnswered: false,
            isResolved: this.resolved.has(`${review.id}/${remark}`),
          }));
        }),
      summary: async ({ number }) =>
        this.comments.find((each) => each.number === number && each.by === BOT && each.body.startsWith('### '))?.body,
      requestsForChanges: async () => [],
    };
  }

  adapters(): EffectAdapters {
    return {
      comment: this.#texts(this.comments, (target, text) => this.#write(Number(target.number), BOT, text)),
      review: this.#texts(this.reviews, (target, _text, body) => this.#review(Number(target.number), body)),
      'check-run': {
        ...this.#texts([], (target, _text, body) => this.#check(String(target.sha), body)),
        rewrite: async ({ sha, repository }, _id, _marker, body) => {
          this.writtenTo.push(String(repository));
          const check = { ...CheckBodySchema.parse(body), sha };
          const shown = this.checks.findLast((each) => each.sha === sha && each.name === check.name);
          if (JSON.stringify(shown) !== JSON.stringify(check)) this.#check(String(sha), body);
        },
      },
      label: exact(({ number }, body) => {
        for (const label of LabelBodySchema.parse(body).add) this.label(Number(number), BOT, label);
      }),
      'resolved-thread': exact((_target, body) => {
        this.resolved.add(ThreadBodySchema.parse(body).thread);
      }),
    };
  }

  #texts(
    written: Written[],
    write: (target: EffectTarget, text: string, body: unknown) => Written,
  ): ConvergingAdapter & { readonly class: 'converging' } {
    const marked = (marker: Marker, body: unknown) => withMarker(typeof body === 'string' ? body : 'A review', marker);
    const withKey = (key: EffectKey) => written.filter(({ body }) => parseEffectKey(body) === key);
    return {
      class: 'converging',
      list: async (_target, key) => withKey(key).map(({ id }) => ({ id })),
      write: async (target, marker, body) => {
        const made = write(target, marked(marker, body), body);
        made.body = marked(marker, body);
        if (!written.includes(made)) written.push(made);
        this.writtenTo.push(String(target.repository));
        return { id: made.id };
      },
      remove: async (_target, id) => {
        written.splice(0, written.length, ...written.filter((each) => each.id !== id));
      },
      rewrite: async ({ number, repository }, id, marker, body) => {
        this.writtenTo.push(String(repository));
        const found = written.find((each) => each.id === id);
        const text = marked(marker, body);
        if (found === undefined || found.body === text) return;
        found.body = text;
        this.edits += 1;
        this.tellOf('issue_comment edited', Number(number), BOT, { comment: commentJson(found) });
      },
    };
  }

  #open(of: Pick<Thing, 'author' | 'title' | 'body' | 'branch' | 'isDraft'>): Thing {
    const thing: Thing = {
      ...of,
      createdAt: this.#now(),
      updatedAt: this.#now(),
      pushedAt: this.#now(),
      number: this.#things.size + 1,
      state: 'open',
      labels: [],
      heads: [],
      isMerged: false,
    };
    this.#things.set(thing.number, thing);
    return thing;
  }

  #thing(number: number): Thing {
    const thing = this.#things.get(number);
    if (thing === undefined) throw new Error(`there is no #${number}`);
    return thing;
  }

  #commit(thing: Thing, files: Snapshot): string {
    const snapshot = { ...(this.#commits.get(thing.heads.at(-1) ?? '') ?? MAIN), ...files };
    const sha = shaOf(snapshot, `${thing.branch} ${thing.heads.length}`);
    this.#commits.set(sha, snapshot);
    thing.heads.push(sha);
    return sha;
  }

  #write(number: number, by: string, body: string): Written {
    const made = { id: String(++this.#ids), number, by, body };
    this.comments.push(made);
    this.tellOf('issue_comment created', number, by, { comment: commentJson(made) });
    return made;
  }

  #review(number: number, body: unknown): Review {
    const made = { id: String(++this.#ids), number, by: BOT, body: '', said: ReviewBodySchema.parse(body) };
    this.reviews.push(made);
    return made;
  }

  #check(sha: string, body: unknown): Written {
    const check = { ...CheckBodySchema.parse(body), sha };
    this.checks.push(check);
    this.onCheck(check);
    return { id: String(++this.#ids), number: 0, by: BOT, body: '' };
  }

  #pullJson(thing: Thing): Json {
    const { number, title, author, branch = '', state, isMerged: merged, labels, heads } = thing;
    const facts = { number, title, author, branch, state, merged, labels, sha: heads.at(-1) ?? BASE, base: BASE };
    return {
      ...pullJson({ ...facts, at: thing.updatedAt }),
      created_at: thing.createdAt,
      draft: thing.isDraft === true,
    };
  }

  #issueJson({ number, title, body, author, state, labels, branch }: Thing): Json {
    return issueJson({ number, title, body, author, state, labels, at: this.#now(), isPull: branch !== undefined });
  }

  #pull(number: number): ForgePullRequest {
    const { title, body, state, author, labels, branch = '', heads, isMerged: merged } = this.#thing(number);
    return {
      repository: this.#where.full_name,
      number,
      title,
      body,
      state,
      draft: this.#thing(number).isDraft === true,
      merged,
      author,
      association: 'MEMBER',
      labels,
      base: { ref: 'main', sha: BASE },
      head: { ref: branch, sha: heads.at(-1) ?? BASE, repository: REPOSITORY },
      url: `https://github.com/${REPOSITORY}/pull/${number}`,
    };
  }

  #issue(number: number): ForgeIssue {
    const { title, body, state, author, labels, branch } = this.#thing(number);
    const url = `https://github.com/${REPOSITORY}/issues/${number}`;
    const isPullRequest = branch !== undefined;
    return {
      repository: REPOSITORY,
      number,
      title,
      body,
      state,
      author,
      association: 'MEMBER',
      labels,
      url,
      isPullRequest,
    };
  }
}

/** `@octokit/webhooks-examples` lacks these; a similar event has the same shape. */
const KEYS = new Map([['issues closed', 'issues reopened']]);

function shaOf(files: Snapshot, name: string): string {
  return createHash('sha1')
    .update(JSON.stringify([files, name]))
    .digest('hex');
}

function commentJson({ id, by, body }: Written): Json {
  return {
    id: Number(id),
    body,
    user: userOf(by),
    author_association: 'MEMBER',
    html_url: `https://github.com/c/${id}`,
  };
}

function shownComment({ id, by, body }: Written): ForgeComment {
  return { id, author: by, association: 'MEMBER', isBot: false, body, createdAt: '2026-01-02T03:04:05Z' };
}

function exact(act: (target: EffectTarget, body: unknown) => void): ExactAdapter & { readonly class: 'exact' } {
  return {
    class: 'exact',
    create: async (target, _marker, body) => {
      act(target, body);
      return { outcome: 'created', ref: { id: JSON.stringify(target) } };
    },
  };
}
