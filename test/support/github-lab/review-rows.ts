import type { Account } from './accounts.ts';
import { linesOf } from './diffs.ts';
import { type Ask, accountOf, isJson, LabProblem, textOf } from './router.ts';
import type { DiffEntry, ReviewCommentShape, ReviewShape } from './shapes.ts';

export type ReviewState = 'PENDING' | 'COMMENTED' | 'APPROVED' | 'CHANGES_REQUESTED' | 'DISMISSED';
const STATES: Readonly<Record<string, ReviewState>> = {
  COMMENT: 'COMMENTED',
  APPROVE: 'APPROVED',
  REQUEST_CHANGES: 'CHANGES_REQUESTED',
};

export interface LabReview extends ReviewShape {
  readonly repository: string;
  readonly number: number;
  readonly by: Account;
  body: string;
  state: ReviewState;
  submitted_at?: string;
  /** Collapsed as off-topic, duplicate and so on; only possible with GraphQL. */
  isMinimized: boolean;
}

export interface LabReviewComment extends ReviewCommentShape {
  readonly repository: string;
  readonly number: number;
  readonly review: LabReview['id'];
  readonly start_line?: number | null;
  readonly by: Account;
  body: string;
}

export interface Place {
  readonly path: string;
  readonly line: number;
  readonly start?: number | null;
  readonly side: 'LEFT' | 'RIGHT';
  readonly body: string;
}

export function stateOf({ body }: Ask): ReviewState {
  const state = STATES[textOf(body.event)];
  if (state === undefined) throw unprocessable('Event is not one of COMMENT, APPROVE, REQUEST_CHANGES');
  return state;
}

/** A pending review is visible only to its author. */
export function seenBy(ask: Ask): (review: LabReview) => boolean {
  const { login } = accountOf(ask);
  return ({ state, by }) => state !== 'PENDING' || by.login === login;
}

export function associationOf({ isApp, mayWrite }: Account): LabReview['author_association'] {
  return mayWrite && !isApp ? 'MEMBER' : 'NONE';
}

export function unprocessable(error: string): LabProblem {
  return new LabProblem(422, 'Unprocessable Entity', [error]);
}

/** Comments may only be on lines that the diff shows. */
export async function placesOf(ask: Ask, filesOf: () => Promise<readonly DiffEntry[]>): Promise<Place[]> {
  const wanted = Array.isArray(ask.body.comments) ? ask.body.comments.filter(isJson) : [];
  if (wanted.length === 0) return [];
  const files = await filesOf();
  return wanted.map((comment) => {
    const file = files.find(({ filename }) => filename === comment.path);
    if (file === undefined) throw unprocessable('Path could not be resolved');
    const side = comment.side === 'LEFT' ? 'LEFT' : 'RIGHT';
    const line = Number(comment.line);
    if (!linesOf(file.patch ?? '')[side].has(line)) throw unprocessable('Line could not be resolved');
    const start = comment.start_line === undefined ? null : Number(comment.start_line);
    const hunk = file.patch?.split(/^(?=@@ )/m).find((each) => linesOf(each.trimEnd())[side].has(line)) ?? '';
    if (start !== null && (start >= line || !linesOf(hunk)[side].has(start)))
      throw unprocessable('The start line must precede the end line, and be part of the same hunk');
    return { path: file.filename, line, start, side, body: textOf(comment.body) };
  });
}
