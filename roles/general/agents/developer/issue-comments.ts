import { hopsIn } from '../../../../protocols/marker.ts';
import type { Permission } from '../../../../protocols/permission.ts';
import { type ApproverOptions, mayApproveByRecord } from '../../../policy/approvers.ts';
import { isOnlyCommands } from '../../../policy/commands.ts';
import type { Forge, ForgeComment } from '../../../ports/forge.ts';
import type { Journal } from '../../../ports/journal.ts';
import { type Tables, tableKey } from '../../../ports/tables.ts';
import { conversationOf } from '../../../replica/queries/conversation.ts';
import { loadStory } from '../../../replica/queries/event-histories.ts';
import { getRow } from '../../../replica/tables/rows.ts';
import { permissionsOf } from '../../development/permissions.ts';
import { understoodIn } from '../../development/ready-comment.ts';
import { fitComments, leftOutNote } from '../../prompts/fit-comments.ts';
import type { TaskContext } from '../../workflow/workflow.ts';
import type { DeveloperState } from './state.ts';

export type Said = NonNullable<DeveloperState['issue']['said']>;

export interface SaidParts {
  readonly forge: Forge;
  readonly tables: Pick<Tables, 'get' | 'range'>;
  readonly journal: Journal;
  readonly approvers?: ApproverOptions | undefined;
}

/** When a text was approved, or when its development started if it needed no approval. */
interface Moment {
  /** Wall clock of the mesh. */
  readonly at: number;
  /** The comment that approved it. */
  readonly commentId?: string | undefined;
}

/** About the length of a long issue. */
const ALL_CHARS = 16_000;

/** Returns what was said below an issue until its text was approved: people answer open questions there. */
export async function saidBelow(
  { subject, textHash }: { readonly subject: string; readonly textHash: string },
  { event: { repository }, signal }: Pick<TaskContext, 'event' | 'signal'>,
  parts: SaidParts,
): Promise<Said> {
  const { forge, tables, approvers } = parts;
  const key = tableKey(subject, textHash);
  const begun = getRow(tables, 'developments', key);
  const moment = (await approvalOf(key, parts)) ?? begun;
  if (moment === undefined) return [];
  const number = Number(subject.split('#').at(-1));
  const { items: comments } = await forge.comments({ repository, number }, signal);
  const permissions = await permissionsOf(comments, repository, forge, signal);
  const code = conversationOf(subject, tables)?.code;
  const spoken = { comments, permissions, textHash, code };
  // An approval given before the issue was ready also covers what approvers added until then, unless someone else added
  // something.
  const isEarly = getRow(tables, 'approvals', key)?.early === true && begun !== undefined;
  return saidUntil(isEarly && !isAddedTo(moment, spoken, approvers) ? begun : moment, spoken, approvers);
}

async function approvalOf(key: string, { tables, journal }: SaidParts): Promise<Moment | undefined> {
  const word = getRow(tables, 'approvals', key);
  if (word === undefined) return undefined;
  const by = word.eventId && (await loadStory(word.eventId, { tables, journal })).event;
  return { at: word.at, commentId: by && String(by.data.comment?.id) };
}

export interface Spoken {
  readonly comments: readonly ForgeComment[];
  /** Permissions of the authors at the forge. Default: none known. */
  readonly permissions?: ReadonlyMap<string, Permission>;
  readonly textHash: string;
  /** Code by which the text was approved. Default: its hash. */
  readonly code?: string | undefined;
}

/**
 * Returns the comments of people who may approve, and how the product owner said it understood the text. Only comments
 * that existed at that moment count: nobody approved what was written or edited later.
 */
export function saidUntil(moment: Moment, spoken: Spoken, approvers: ApproverOptions = {}): Said {
  const relevant = commentsAt(moment, spoken.comments).flatMap((comment) => relevantIn(comment, spoken, approvers));
  return fitted(relevant, approvers);
}

/** Whether someone who may not approve wrote or edited a comment after the given moment. */
export function isAddedTo(moment: Moment, { comments, permissions }: Spoken, approvers: ApproverOptions = {}): boolean {
  const before = new Set(commentsAt(moment, comments));
  return comments.some((comment) => {
    const { author, isBot, body } = comment;
    const isOfPerson = !isBot && hopsIn(body) === 0 && !isOnlyCommands(body);
    return isOfPerson && !before.has(comment) && !mayApproveByRecord(comment, approvers, permissions?.get(author));
  });
}

function commentsAt({ at, commentId }: Moment, comments: readonly ForgeComment[]): readonly ForgeComment[] {
  const place = comments.findIndex(({ id }) => id === commentId);
  const word = comments[place];
  // If the approval is a comment, the forge's own order and clock decide.
  const until = word === undefined ? at : Date.parse(word.createdAt);
  return (word === undefined ? comments : comments.slice(0, place + 1)).filter((comment) => existedAt(until, comment));
}

function existedAt(until: number, { createdAt, editedAt }: ForgeComment): boolean {
  // Forges report whole seconds: an edit in the same second may have come later.
  return Date.parse(createdAt) <= until && (editedAt === undefined || Date.parse(editedAt) < until);
}

function relevantIn(comment: ForgeComment, { permissions, textHash, code }: Spoken, approvers: ApproverOptions): Said {
  const { author: by, body } = comment;
  const isAnswer = mayApproveByRecord(comment, approvers, permissions?.get(by)) && !isOnlyCommands(body);
  const text = isAnswer ? body : approvers.isOwn?.(by) === true ? understoodIn(body, textHash, code) : undefined;
  return text === undefined || text.trim() === '' ? [] : [{ by, text }];
}

/** The product owner's understanding sums up the answers, so it outranks them. */
function fitted(said: Said, approvers: ApproverOptions): Said {
  const ranked = said.map(({ by, text }) => ({ text, rank: approvers.isOwn?.(by) === true ? 1 : 0 }));
  const texts = fitComments(ranked, ALL_CHARS);
  const kept = said.flatMap(({ by }, at) => {
    const text = texts[at];
    return text === undefined ? [] : [{ by, text }];
  });
  const note = leftOutNote(texts);
  return note === undefined ? kept : [{ by: 'mindmesh', text: note }, ...kept];
}
