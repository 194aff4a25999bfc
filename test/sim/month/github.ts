import { isBareRequest } from '../../../daemon/adapters/forges/shared/bare-request.ts';
import {
  ThreadActs,
  ThreadSchema,
  toFeedThread,
  toThreadState,
} from '../../../daemon/adapters/forges/shared/polled-thread.ts';
import {
  type CheckBody,
  CheckBodySchema,
  LabelBodySchema,
  ReactionBodySchema,
  type ReviewBody,
  ReviewBodySchema,
  ThreadBodySchema,
} from '../../../protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectTarget } from '../../../protocols/effects/effects.ts';
import { type Marker, parseEffectKey, withMarker, withRemarkMarker } from '../../../protocols/effects/marker.ts';
import type { ConvergingAdapter, EffectAdapters, ExactAdapter } from '../../../roles/ports/effects.ts';
import type { Feed } from '../../../roles/ports/forge/feed.ts';
import type {
  Forge,
  ForgeCheck,
  ForgeIssue,
  ForgePullRequest,
  Listing,
  PullRewrites,
} from '../../../roles/ports/forge/forge.ts';
import type { ReviewThreads } from '../../../roles/ports/forge/review-threads.ts';
import { getAccount, isBot } from './accounts.ts';
import { commentJson, toForgeComment, toSeconds, type Written } from './comments.ts';
import { History, ROOT } from './history.ts';
import type { Snapshot } from './patch.ts';
import { BOT, issueJson, type Json, payloadOf, pullJson, REPOSITORY, WHERE } from './payloads.ts';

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
  /** As on GitHub, `sha` follows the branch only when the pull request changes. */
  base: { readonly ref: string; readonly sha: string };
  /** The full name of the fork that has its branch. */
  readonly fork?: string;
  isMerged: boolean;
  isDraft?: boolean;
  readonly createdAt: string;
  updatedAt: string;
  pushedAt: string;
  /** When it was last reopened or marked as ready. */
  resumedAt?: string;
  rewrites?: PullRewrites;
  pushers?: readonly string[];
}

interface Review extends Written {
  readonly said: ReviewBody;
}

/** A review thread that the mesh has started. */
export interface Thread {
  readonly id: string;
  readonly number: number;
  readonly remark: string;
  readonly head: string;
  readonly text: string;
  readonly root: Written & Required<Pick<Written, 'place'>>;
  /** Who resolved it last. */
  resolver?: string;
}

export type Check = CheckBody & { readonly sha: string };

export interface NewPull {
  readonly branch: string;
  readonly files?: Snapshot;
  /** An existing commit, in place of `files`. */
  readonly head?: string;
  readonly isDraft?: boolean;
  /** Default: `main`. */
  readonly base?: string;
  readonly labels?: readonly string[];
  /** Default: true if the author has no write permission. */
  readonly isFork?: boolean;
}

export interface PullView {
  readonly isOpen: boolean;
  readonly isDraft: boolean;
  readonly head: string;
  readonly base: Thing['base'];
  readonly author: string;
  readonly pushers: readonly string[];
  readonly isMerged: boolean;
  readonly labels: readonly string[];
}

const SETTINGS = '.mindmesh.yaml';

/**
 * In-memory GitHub as far as a team and its mesh use it: stores and shows what it receives, and sends webhooks for
 * everything that happens.
 */
export class TeamGitHub {
  readonly comments: Written[] = [];
  /** Comments on lines: the mesh's remarks, and the replies to them. */
  readonly lineComments: Written[] = [];
  readonly reactions: { readonly comment: string; readonly content: string }[] = [];
  readonly history = new History();
  readonly reviews: Review[] = [];
  readonly checks: Check[] = [];
  onCheck: (check: Check) => void = () => {};
  /** Ids of the resolved threads. */
  readonly resolved = new Set<string>();
  /** Number of edited comments. */
  edits = 0;
  /** The names of the repository that effects were sent to, in their order. */
  readonly writtenTo: string[] = [];
  /** What a feed gets when it reads the repository. */
  readFailure: Error | undefined;
  /** Changes if another repository takes the name. */
  repositoryId: number = WHERE.id;
  #where = WHERE;
  readonly #things = new Map<number, Thing>();
  readonly #threads: Thread[] = [];
  readonly #tell: (event: string, payload: Json) => void;
  readonly #now: () => string;
  #ids = 0;

  /** @param tell sends a webhook */
  constructor(tell: (event: string, payload: Json) => void, now: () => string) {
    this.#tell = tell;
    this.#now = now;
  }

  /** The text of `.mindmesh.yaml` on the default branch. Setting it sends no webhook. */
  get settings(): string | undefined {
    return this.history.filesAt('main')[SETTINGS];
  }

  set settings(text: string | undefined) {
    const tip = this.history.resolve('main');
    this.history.branches.set('main', this.history.commit(tip, { [SETTINGS]: text }, tip));
  }

  /** Changes `.mindmesh.yaml` with a push to the default branch. */
  pushSettings(by: string, text: string): void {
    const before = this.history.resolve('main');
    const paths = {
      added: [],
      removed: [],
      modified: [],
      [this.settings === undefined ? 'added' : 'modified']: [SETTINGS],
    };
    this.settings = text;
    const after = this.history.resolve('main');
    const commit = { id: after, message: 'Change the settings', timestamp: this.#now(), ...paths };
    this.#tellOfPush(by, { ref: 'refs/heads/main', before, after, commits: [commit], head_commit: commit });
  }

  openIssue(author: string, { title, body }: { readonly title: string; readonly body: string }): number {
    const thing = this.#open({ author, title, body });
    this.tellOf('issues opened', thing.number, author);
    return thing.number;
  }

  openPull(author: string, pull: NewPull): number {
    const { branch, files = {}, head, isDraft = false, base = 'main', labels = [] } = pull;
    const fork = (pull.isFork ?? getAccount(author).permission === 'read') ? `${author}/shop` : undefined;
    const thing = this.#open({
      author,
      title: `Add ${branch}`,
      body: 'Customers asked for it.',
      branch,
      isDraft,
      fork,
    });
    thing.labels.push(...labels);
    thing.base = this.#toBase(base);
    thing.heads.push(head ?? this.#commit(thing, files));
    this.tellOf('pull_request opened', thing.number, author);
    return thing.number;
  }

  /** @param files or an earlier commit, for a forced push */
  push(number: number, files: Snapshot | string, by = this.#thing(number).author): void {
    const thing = this.#thing(number);
    thing.pushers = [...(thing.pushers ?? []), by];
    const before = thing.heads.at(-1);
    const after = typeof files === 'string' ? files : this.#commit(thing, files);
    thing.heads.push(after);
    if (this.history.findMergeBase(before ?? ROOT, after) !== before) this.#rewrite(thing, 'forcePushedAt');
    thing.base = this.#toBase(thing.base.ref);
    thing.pushedAt = this.#now();
    if (thing.fork === undefined) this.#tellOfPush(by, { ref: `refs/heads/${thing.branch}`, before, after });
    this.tellOf('pull_request synchronize', number, by, { before, after });
  }

  /** @param base a branch of `history.branches` */
  retarget(number: number, by: string, base: string): void {
    const thing = this.#thing(number);
    const changes = { base: { ref: { from: thing.base.ref }, sha: { from: thing.base.sha } } };
    thing.base = this.#toBase(base);
    this.#rewrite(thing, 'baseChangedAt');
    this.tellOf('pull_request edited', number, by, { changes });
  }

  /** @returns the id of the comment */
  comment(number: number, by: string, body: string): string {
    return this.#write(number, by, body).id;
  }

  editComment(id: string, body: string): void {
    const comment = this.comments.find((each) => each.id === id);
    if (comment === undefined) throw new Error(`there is no comment ${id}`);
    const changes = { body: { from: comment.body } };
    Object.assign(comment, { body, editedAt: toSeconds(this.#now()) });
    this.tellOf('issue_comment edited', comment.number, comment.by, { comment: commentJson(comment), changes });
  }

  threadsOf(number: number): readonly Thread[] {
    return this.#threads.filter((each) => each.number === number);
  }

  /** @returns the id of the reply */
  reply(thread: Thread, by: string, body: string): string {
    return this.#reply(thread, by, body).id;
  }

  setResolved(thread: Thread, by: string, isResolved: boolean): void {
    if (isResolved) this.resolved.add(thread.id);
    else this.resolved.delete(thread.id);
    thread.resolver = isResolved ? by : undefined;
    // This does not count as an update of the pull request.
    const about = {
      pull_request: this.#pullJson(this.#thing(thread.number)),
      thread: { node_id: thread.id, comments: [commentJson(thread.root)] },
    };
    this.tellOfRepository(`pull_request_review_thread ${isResolved ? 'resolved' : 'unresolved'}`, about, by);
  }

  label(number: number, by: string, label: string): void {
    const thing = this.#thing(number);
    if (thing.labels.includes(label)) return;
    thing.labels.push(label);
    this.tellOf(`${thing.branch ? 'pull_request' : 'issues'} labeled`, number, by, { label: { name: label } });
  }

  unlabel(number: number, by: string, label: string): void {
    const thing = this.#thing(number);
    if (!thing.labels.includes(label)) return;
    thing.labels = thing.labels.filter((each) => each !== label);
    this.tellOf(`${thing.branch ? 'pull_request' : 'issues'} unlabeled`, number, by, { label: { name: label } });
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

  stateOf(number: number): PullView {
    const { state, isDraft = false, heads, base, author, labels, pushers = [], isMerged } = this.#thing(number);
    return {
      isOpen: state === 'open',
      isDraft,
      head: heads.at(-1) ?? '',
      base,
      author,
      pushers,
      isMerged,
      labels: [...labels],
    };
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
      readRepository: async () => {
        if (this.readFailure !== undefined) throw this.readFailure;
        return { id: this.repositoryId, name: this.#where.full_name, url: this.#where.html_url };
      },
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
    return this.history.filesAt(sha)[path] ?? '';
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
    const { history } = this;
    const listComments = (list: readonly Written[], number: number) =>
      all(list.filter((each) => each.number === number).map(toForgeComment));
    return {
      pullRequest: async ({ number }) => this.#pull(number),
      changedFiles: async ({ number, commits }) => {
        const { base, head } = this.#pull(number);
        return all(history.diff(commits?.base ?? base.sha, commits?.head ?? head.sha));
      },
      commits: async ({ number }) => {
        const { base, head, author } = this.#pull(number);
        return all(history.listCommits(base.sha, head.sha).map((sha) => ({ sha, message: 'A change', author })));
      },
      compare: async ({ base, head }) => ({
        commits: all([]),
        files: all(history.diff(base, head)),
        hasDiverged: history.findMergeBase(base, head) !== history.resolve(base),
      }),
      pullRequestsOf: async ({ sha }) =>
        all([...this.#things.values()].flatMap((each) => (each.heads.includes(sha) ? [this.#pull(each.number)] : []))),
      openPullRequest: async () => undefined,
      file: async ({ path, ref }) => {
        const text = history.filesAt(ref)[path];
        return text === undefined ? undefined : { text, cut: false };
      },
      paths: async ({ ref }) => all(Object.keys(history.filesAt(ref))),
      issue: async ({ number }) => this.#issue(number),
      comments: async ({ number }) => listComments(this.comments, number),
      reviewComments: async ({ number }) => listComments(this.lineComments, number),
      reviews: async () => all([]),
      checks: async ({ sha }) => {
        const latest = new Map(this.checks.filter((each) => each.sha === sha).map((each) => [each.name, each]));
        return all([...latest.values()].map(toForgeCheck));
      },
      rewrites: async ({ number }) => this.#thing(number).rewrites ?? {},
      pushers: async ({ number }) => all(this.stateOf(number).pushers),
      permission: async ({ login }) => getAccount(login).permission,
      names: async ({ repository }) => ({ repository, defaultBranch: 'main' }),
      tip: async ({ branch }) =>
        history.branches.get(branch) ??
        [...this.#things.values()].find((each) => each.branch === branch)?.heads.at(-1) ??
        ROOT,
    };
  }

  threads(): ReviewThreads {
    return {
      ownLogin: async () => BOT,
      ours: async ({ number }) =>
        this.threadsOf(number).map(({ id, remark, head, text, root, resolver }) => {
          const replies = this.lineComments.filter(({ place }) => place?.inReplyTo === root.id);
          const isAnswered = replies.some(({ by, body }) => by !== BOT && !isBareRequest(body));
          const isByPerson = resolver !== undefined && resolver !== BOT && !isBot(resolver);
          const state = {
            isResolved: this.resolved.has(id),
            ...(isByPerson && { resolvedBy: resolver }),
            ...(resolver === BOT && { isResolvedByUs: true as const }),
          };
          return { id, remark, head, text, ...root.place, isAnswered, ...state };
        }),
      summary: async ({ number }) =>
        this.comments.find((each) => each.number === number && each.by === BOT && each.body.startsWith('### '))?.body,
      requestsForChanges: async () => [],
    };
  }

  adapters(): EffectAdapters {
    return {
      comment: this.#texts(this.comments, (target, text) => this.#write(Number(target.number), BOT, text)),
      reply: this.#texts(this.lineComments, (target, text) =>
        this.#reply(
          this.#findThread(({ root }) => root.id === String(target.comment)),
          BOT,
          text,
        ),
      ),
      reaction: exact(({ comment }, body) => {
        this.reactions.push({ comment: String(comment), ...ReactionBodySchema.parse(body) });
      }),
      review: this.#texts(this.reviews, ({ number }, _text, body, marker) =>
        this.#review(Number(number), body, marker),
      ),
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
        const thread = this.#findThread(({ id }) => id === ThreadBodySchema.parse(body).thread);
        if (!this.resolved.has(thread.id)) thread.resolver = BOT;
        this.resolved.add(thread.id);
      }),
    };
  }

  #texts(
    written: Written[],
    write: (target: EffectTarget, text: string, body: unknown, marker: Marker) => Written,
  ): ConvergingAdapter & { readonly class: 'converging' } {
    const marked = (marker: Marker, body: unknown) => withMarker(typeof body === 'string' ? body : 'A review', marker);
    const withKey = (key: EffectKey) => written.filter(({ body }) => parseEffectKey(body) === key);
    return {
      class: 'converging',
      list: async (_target, key) => withKey(key).map(({ id }) => ({ id })),
      write: async (target, marker, body) => {
        const made = write(target, marked(marker, body), body, marker);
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
        Object.assign(found, { body: text, editedAt: toSeconds(this.#now()) });
        this.edits += 1;
        this.tellOf('issue_comment edited', Number(number), BOT, { comment: commentJson(found) });
      },
    };
  }

  #open(of: Pick<Thing, 'author' | 'title' | 'body' | 'branch' | 'isDraft' | 'fork'>): Thing {
    const thing: Thing = {
      ...of,
      createdAt: this.#now(),
      updatedAt: this.#now(),
      pushedAt: this.#now(),
      number: this.#things.size + 1,
      state: 'open',
      labels: [],
      heads: [],
      base: this.#toBase('main'),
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

  #findThread(isWanted: (thread: Thread) => boolean): Thread {
    const thread = this.#threads.find(isWanted);
    if (thread === undefined) throw new Error('there is no such thread');
    return thread;
  }

  #rewrite(thing: Thing, what: keyof PullRewrites): void {
    thing.rewrites = { ...thing.rewrites, [what]: Date.parse(toSeconds(this.#now())) };
  }

  #toBase(ref: string): Thing['base'] {
    return { ref, sha: this.history.resolve(ref) };
  }

  #commit({ heads, branch }: Thing, files: Snapshot): string {
    return this.history.commit(heads.at(-1) ?? ROOT, files, `${branch} ${heads.length}`);
  }

  #tellOfPush(by: string, own: Json): void {
    const push = { created: false, deleted: false, forced: false, commits: [], head_commit: null, ...own };
    this.#tell('push', payloadOf('push', by, push, this.#where));
  }

  #create(number: number, by: string, body: string): Written {
    return { id: String(++this.#ids), number, by, body, createdAt: toSeconds(this.#now()) };
  }

  #write(number: number, by: string, body: string): Written {
    const made = this.#create(number, by, body);
    this.comments.push(made);
    this.tellOf('issue_comment created', number, by, { comment: commentJson(made) });
    return made;
  }

  #reply({ number, root }: Thread, by: string, body: string): Written {
    const made = { ...this.#create(number, by, body), place: { ...root.place, inReplyTo: root.id } };
    this.lineComments.push(made);
    this.tellOf('pull_request_review_comment created', number, by, { comment: commentJson(made) });
    return made;
  }

  #review(number: number, body: unknown, marker: Marker): Review {
    const made = { ...this.#create(number, BOT, ''), said: ReviewBodySchema.parse(body) };
    this.reviews.push(made);
    for (const { path, line, text, remark = '' } of made.said.comments) {
      const root = { ...this.#create(number, BOT, withRemarkMarker(text, marker, remark)), place: { path, line } };
      this.lineComments.push(root);
      this.#threads.push({ id: `${made.id}/${remark}`, number, remark, head: made.said.sha, text, root });
    }
    return made;
  }

  #check(sha: string, body: unknown): Written {
    const check = { ...CheckBodySchema.parse(body), sha };
    this.checks.push(check);
    this.onCheck(check);
    return this.#create(0, BOT, '');
  }

  #pullJson(thing: Thing): Json {
    const { number, title, author, branch = '', state, isMerged: merged, labels, heads, base, fork } = thing;
    const sha = heads.at(-1) ?? ROOT;
    const commits = this.history.listCommits(base.sha, sha).length;
    const facts = { number, title, author, branch, state, merged, labels, sha, base, commits, fork };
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
    const {
      title,
      body,
      state,
      author,
      labels,
      branch = '',
      heads,
      isMerged: merged,
      base,
      fork,
    } = this.#thing(number);
    return {
      repository: this.#where.full_name,
      number,
      title,
      body,
      state,
      draft: this.#thing(number).isDraft === true,
      merged,
      author,
      association: getAccount(author).association,
      labels,
      base,
      head: { ref: branch, sha: heads.at(-1) ?? ROOT, repository: fork ?? this.#where.full_name },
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
      association: getAccount(author).association,
      labels,
      url,
      isPullRequest,
    };
  }
}

/** `@octokit/webhooks-examples` lacks these; a similar event has the same shape. */
const KEYS = new Map([
  ['issues closed', 'issues reopened'],
  ['pull_request edited', 'pull_request reopened'],
]);

function toForgeCheck({ name, conclusion, unfinished, title }: Check): ForgeCheck {
  return unfinished === 'pending'
    ? { name, status: 'in_progress', summary: title }
    : { name, status: 'completed', conclusion, summary: title };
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
