import * as z from 'zod';
import type { JsonObject } from '#lib/json.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { Act, FeedThread, ThreadState, ThreadUpdate, Timeline } from '#roles/ports/forge/feed.ts';
import type { Webhook } from '#roles/ports/ingest.ts';
import { IdSchema } from './rest.ts';

/** Limits of the lists that a poll reads. */
export const POLL_LIMITS = {
  openPulls: 1_000,
  updates: 10_000,
  entries: 3_000,
  checks: 1_000,
  queueBranches: 1_000,
} as const;

export const TimeSchema = z.iso.datetime({ offset: true });
/** Null for a deleted account. */
export const AccountSchema = z.looseObject({ login: z.string() }).nullish();
export type Account = z.infer<typeof AccountSchema>;

export const UpdateSchema: z.ZodType<ThreadUpdate> = z
  .object({ number: z.int(), updated_at: TimeSchema, pull_request: z.object({}).nullish() })
  .transform(({ number, updated_at, pull_request }) => ({
    number,
    isPull: Boolean(pull_request),
    updatedAt: Date.parse(updated_at),
  }));

const BranchSchema = z.looseObject({
  ref: z.string(),
  sha: z.string(),
  repo: z.looseObject({ full_name: z.string() }).nullish(),
});

/** An issue or a pull request. Fields that are not named here are passed on to the normaliser. */
export const ThreadSchema = z.looseObject({
  number: z.int(),
  state: z.string(),
  title: z.string(),
  body: z.string().nullish(),
  user: AccountSchema,
  labels: z.array(z.looseObject({ name: z.string() })).nullish(),
  draft: z.boolean().nullish(),
  created_at: TimeSchema,
  updated_at: TimeSchema,
  head: BranchSchema.optional(),
  base: BranchSchema.optional(),
});
export type Thread = z.infer<typeof ThreadSchema>;

export const RepositorySchema = z.object({ id: z.int(), full_name: z.string(), html_url: z.string() });

export const CommentSchema = z.looseObject({
  id: IdSchema,
  user: AccountSchema,
  created_at: TimeSchema,
  updated_at: TimeSchema,
});
type Comment = z.infer<typeof CommentSchema>;

export interface Push {
  readonly by: Account;
  /** Whether it came after the pull request was opened. */
  readonly isAfterOpening: boolean;
  /** Absent if the forge has no visible record of the push. */
  readonly at?: number;
}

export function toThreadState({ number, state, title, body, updated_at, head, base, draft }: Thread): ThreadState {
  const isFork = head?.repo?.full_name !== base?.repo?.full_name;
  return {
    number,
    updatedAt: Date.parse(updated_at),
    isOpen: state === 'open',
    text: computeDigest([title, body ?? ''], 16),
    ...(head &&
      base && {
        pull: { head: head.sha, base: base.ref, ...(!isFork && { branch: head.ref }), ...(draft && { isDraft: true }) },
      }),
  };
}

export function toFeedThread(thread: Thread, readTimeline: FeedThread['readTimeline']): FeedThread {
  const labels = thread.labels?.map(({ name }) => name) ?? [];
  return { state: toThreadState(thread), createdAt: Date.parse(thread.created_at), labels, readTimeline };
}

/** Returns the forge's time from the `Date` header of a response, or this machine's if a proxy has removed it. */
export function parseForgeTime(date: unknown): number {
  return Date.parse(String(date)) || Date.now();
}

export const StatusSchema = CommentSchema.pick({ id: true, updated_at: true }).extend({ creator: AccountSchema });

/** @param status with the other fields of its webhook */
export function toStatusAct(status: z.infer<typeof StatusSchema>, getRepository: () => Promise<JsonObject>): Act {
  return {
    id: `status ${status.sha} ${status.id}`,
    at: Date.parse(status.updated_at),
    describe: async () => ({
      name: 'status',
      payload: { ...status, sender: status.creator, repository: await getRepository() },
    }),
  };
}

/** The state of a thread right after each change, as far as the change implies it. */
const STATE_AFTER = {
  labeled: {},
  unlabeled: {},
  ready_for_review: {},
  converted_to_draft: {},
  reopened: { state: 'open', merged: false, merged_at: null },
  closed: { state: 'closed', merged: false, merged_at: null },
  merged: { state: 'closed', merged: true },
} as const;
export type ThreadChange = keyof typeof STATE_AFTER;

export function isThreadChange(name: string): name is ThreadChange {
  return Object.hasOwn(STATE_AFTER, name);
}

/** Describes the acts in one thread in the form of GitHub's webhooks, which the normaliser of each forge reads. */
export class ThreadActs {
  readonly #thread: Thread;
  readonly #repository: JsonObject;
  #resumedAt = 0;

  constructor(thread: Thread, repository: JsonObject) {
    this.#thread = thread;
    this.#repository = repository;
  }

  change(change: ThreadChange, entry: Pick<Comment, 'id' | 'user' | 'created_at'> & { readonly label?: unknown }): Act {
    const fields = { action: change === 'merged' ? 'closed' : change, sender: entry.user, label: entry.label };
    const webhook = this.#describe(fields, { ...STATE_AFTER[change], updated_at: entry.created_at });
    const at = Date.parse(entry.created_at);
    if (change === 'reopened' || change === 'ready_for_review') this.#resumedAt = Math.max(this.#resumedAt, at);
    return { id: `change ${entry.id}`, at, describe: () => webhook };
  }

  comment(comment: Comment): Act {
    const issue = { ...this.#thread, ...(this.#thread.head && { pull_request: {} }) };
    return this.#toCommentAct({ name: 'issue_comment', payload: { issue } }, comment, Date.parse(comment.created_at));
  }

  /** @param publishedAt until its review is submitted, only its author can see and change a comment */
  reviewComment(comment: Comment, publishedAt: number): Act {
    const webhook = { name: 'pull_request_review_comment', payload: { pull_request: this.#thread } };
    const at = Math.max(publishedAt, Date.parse(comment.created_at));
    // A push that outdates the comment may update it too, so later updates are not reported.
    return { ...this.#toCommentAct(webhook, comment, at), id: `review comment ${comment.id}`, at };
  }

  review(
    review: Pick<Comment, 'id' | 'user'> & JsonObject & { readonly submitted_at: string },
    more: JsonObject = {},
  ): Act {
    const fields = { ...more, action: 'submitted', review, sender: review.user };
    const webhook = { ...this.#describe(fields), name: 'pull_request_review' };
    return { id: `review ${review.id}`, at: Date.parse(review.submitted_at), describe: () => webhook };
  }

  /** @param findPush looks up the push of the current head */
  toTimeline(entries: Pick<Timeline, 'items' | 'cut' | 'lastEntryAt'>, findPush: () => Promise<Push>): Timeline {
    const { user, created_at, head } = this.#thread;
    const isFork = head !== undefined && toThreadState(this.#thread).pull?.branch === undefined;
    return {
      ...entries,
      describeOpening: async () => {
        // The event carries the current head. Someone who pushes to a member's fork does not inherit the member's
        // association (T6).
        const push = isFork ? await findPush() : undefined;
        const association = push?.isAfterOpening && push.by?.login !== user?.login && { author_association: 'UNKNOWN' };
        return this.#describe({ action: 'opened', sender: user }, { updated_at: created_at, ...association });
      },
      describePush: async (before) => {
        const { by } = await findPush();
        const fields = { action: 'synchronize', before, after: head?.sha, sender: by };
        const association = isFork && by?.login !== user?.login && { author_association: 'UNKNOWN' };
        return { ...this.#describe(fields, { ...association }), isPusherKnown: Boolean(by) };
      },
      describeHead: async () => {
        const { by, isAfterOpening, at } = await findPush();
        const isByOther = isFork && isAfterOpening && by?.login !== user?.login;
        const fields = { action: 'synchronize', after: head?.sha, sender: isByOther ? by : user };
        const webhook = this.#describe(fields, isByOther ? { author_association: 'UNKNOWN' } : {});
        return { ...webhook, pushedAt: at, resumedAt: this.#resumedAt };
      },
      describeState: () => this.#describe({ action: 'reconciled', ...toUnknownEditor(user) }),
      describeEdit: (from) =>
        this.#describe({
          action: 'edited',
          ...toUnknownEditor(user),
          changes: from ? { base: { ref: { from } } } : {},
        }),
    };
  }

  #describe(fields: JsonObject, overrides: JsonObject = {}): Webhook {
    const [name, part] = this.#thread.head ? ['pull_request', 'pull_request'] : ['issues', 'issue'];
    return { name, payload: { ...fields, [part]: { ...this.#thread, ...overrides }, repository: this.#repository } };
  }

  /** An edited comment is never a command: its original text is lost, and people other than its author can edit it. */
  #toCommentAct({ name, payload }: Webhook, comment: Comment, publishedAt: number): Act {
    const updatedAt = Date.parse(comment.updated_at);
    const isEdited = updatedAt > publishedAt;
    const fields = isEdited
      ? { action: 'edited', ...toUnknownEditor(comment.user) }
      : { action: 'created', sender: comment.user };
    return {
      id: `${name} ${comment.id}${isEdited ? ` ${updatedAt}` : ''}`,
      at: Math.max(updatedAt, publishedAt),
      describe: () => ({ name, payload: { ...payload, ...fields, comment, repository: this.#repository } }),
    };
  }
}

/** The API does not report who edited a text. An edit of a bot's text counts as the bot's, so no general responds. */
function toUnknownEditor(author: Account): JsonObject {
  return author?.type === 'Bot' ? { sender: { type: 'Bot' } } : {};
}
