import { TEXT_LIMITS } from '../../../../protocols/event-words.ts';
import { hopsIn } from '../../../../protocols/marker.ts';
import { type ApproverOptions, mayApprove, mayApproveByRecord } from '../../../policy/approvers.ts';
import { isOnlyCommands } from '../../../policy/commands.ts';
import { textHashOf } from '../../../policy/development.ts';
import { issueTextHash } from '../../../policy/text-hash.ts';
import type { Forge, ForgeComment } from '../../../ports/forge.ts';
import type { TaskContext } from '../../workflow/workflow.ts';

/** The current state of an issue, with the comments of people. */
export interface Reading {
  readonly number: number;
  readonly title: string;
  readonly body: string;
  readonly author: string;
  readonly labels: readonly string[];
  readonly isOpen: boolean;
  /** Nobody can comment on it. */
  readonly isLocked?: boolean | undefined;
  /** Hash of title and body; empty if only a part of them is known. */
  readonly textHash: string;
  /** Comments of people, without pure commands to the mesh; the oldest first. */
  readonly comments: readonly { readonly author: string; readonly body: string }[];
  /** For each of those comments, how much it counts where there is no room for all. */
  readonly ranks?: readonly number[] | undefined;
  /** The issue has more comments than the forge lists: the newest are missing. */
  readonly isCut?: boolean | undefined;
  /** Identifies the last of those comments and the last edit of any; empty before the first, undefined if unknown. */
  readonly heard: string | undefined;
  /** Somebody who may not approve has written or edited something since the last reading. */
  readonly isAddedTo?: boolean | undefined;
  /** What agents of any node wrote on the issue; their records may not have arrived here yet. */
  readonly said: Said;
}

/** The parts of agents' comments that must not be repeated. */
interface Said {
  readonly questions: readonly string[];
  /** Beginnings of hashes that people were given for approval. */
  readonly hashes: readonly string[];
}

export interface Listening {
  readonly approvers?: ApproverOptions | undefined;
  /** `heard` of an earlier reading. */
  readonly heard?: string | undefined;
}

/**
 * Reads the current issue, because an event shows an earlier state. Returns undefined if the event is not about an
 * issue.
 */
export async function readIssue(
  { event, signal }: Pick<TaskContext, 'event' | 'signal'>,
  forge: Forge | undefined,
  { approvers, heard }: Listening = {},
): Promise<Reading | undefined> {
  const { issue } = event.data;
  if (issue === undefined || issue.isPullRequest || event.repository === '') return undefined;
  if (forge === undefined) return fromEvent(event, approvers);
  const at = { repository: event.repository, number: issue.number };
  const now = await forge.issue(at, signal);
  const { items, cut } = await forge.comments(at, signal);
  const { number, title, body, author, labels, state, locked } = now;
  const said = items.filter(isOfPeople);
  return {
    number,
    title,
    body,
    author,
    labels,
    isOpen: state === 'open',
    textHash: hashOf(now),
    isLocked: locked ?? event.data.readers === 'nobody',
    comments: said.map((comment) => ({ author: comment.author, body: comment.body })),
    ranks: ranksOf(items, author, approvers),
    ...(cut && { isCut: true }),
    heard: heardIn(said),
    isAddedTo: addedSince(said, heard).some((comment) => !mayApproveByRecord(comment, approvers)),
    said: saidIn(items.filter(({ body: text }) => hopsIn(text) > 0).map(({ body: text }) => text)),
  };
}

/**
 * Comments of the issue's author and of people who may approve outrank all others. Among equals, a person's first
 * comment after questions of the mesh comes first.
 */
function ranksOf(comments: readonly ForgeComment[], opener: string, approvers: ApproverOptions | undefined): number[] {
  let answered: Set<string> | undefined;
  return comments.flatMap((comment) => {
    const { author, body } = comment;
    if (hopsIn(body) > 0 && saidIn([body]).questions.length > 0) answered = new Set();
    if (!isOfPeople(comment)) return [];
    const isAnswer = answered?.has(author) === false;
    answered?.add(author);
    return (author === opener || mayApproveByRecord(comment, approvers) ? 2 : 0) + (isAnswer ? 1 : 0);
  });
}

function heardIn(said: readonly ForgeComment[]): string {
  const edited = said
    .flatMap(({ editedAt }) => editedAt ?? [])
    .sort()
    .at(-1);
  return [said.at(-1)?.id ?? '', edited ?? ''].join(' ').trim();
}

/** Returns comments that were written or edited after an earlier reading. */
function addedSince(said: readonly ForgeComment[], heard = ''): readonly ForgeComment[] {
  const [last, lastEdit = ''] = heard.split(' ');
  const place = said.findIndex(({ id }) => id === last);
  return said.filter(({ editedAt = '' }, i) => i > place || editedAt > lastEdit);
}

/** Without access to GitHub, only the event is known: its issue, and at most one comment. */
function fromEvent(event: TaskContext['event'], approvers: ApproverOptions | undefined): Reading | undefined {
  const { data, id, actor, actortype, hops, time } = event;
  const { issue, comment, action } = data;
  if (issue === undefined) return undefined;
  const { number, title, body, author, labels, state } = issue;
  const isThere = comment !== undefined && action !== 'deleted';
  const isHeard = isThere && hops === 0 && actortype === 'user' && !isOnlyCommands(comment.body);
  return {
    number,
    title,
    body,
    author,
    labels,
    isOpen: state === 'open',
    textHash: textHashOf({ id, data }) ?? '',
    isLocked: data.readers === 'nobody',
    comments: isHeard ? [{ author: actor, body: comment.body }] : [],
    heard: isHeard ? `${comment.id}${action === 'edited' ? ` ${time}` : ''}` : undefined,
    isAddedTo: isHeard && !mayApprove(event, comment, approvers),
    said: saidIn([]),
  };
}

/** Texts longer than an event can hold are never fully known to those who decide, so nobody can approve them. */
function hashOf({ title, body }: { readonly title: string; readonly body: string }): string {
  const isWhole = title.length <= TEXT_LIMITS.title && body.length <= TEXT_LIMITS.body;
  return isWhole ? issueTextHash({ title, body }) : '';
}

/** Parses comments by `words.ts`. Somebody who forges one can only keep the mesh from repeating itself. */
function saidIn(bodies: readonly string[]): Said {
  const text = bodies.join('\n');
  return {
    questions: [...text.matchAll(/^\d{1,2}\. (.{1,500})$/gm)].map(([, question = '']) => question),
    hashes: [...text.matchAll(/\/mindmesh ok ([0-9a-f]{12})/g)].map(([, hash = '']) => hash),
  };
}

/** Excludes agents and bots, whose comments do not answer for a person. */
function isOfPeople({ isBot, body }: ForgeComment): boolean {
  return !isBot && hopsIn(body) === 0 && !isOnlyCommands(body);
}
