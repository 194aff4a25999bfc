import { LESSON_LIMITS, type Lesson } from '../../../../../protocols/records/lesson-record.ts';
import type { Redact } from '../../../../text/secrets/redact.ts';
import { renderBlocks, renderCode, renderInline, truncateMarkdown } from '../../../markdown/outgoing.ts';
import { joinBlocks } from '../../../markdown/result-comment.ts';
import type { LessonOutcome } from './lesson.ts';

const MAX_REPLY_CHARS = 6_000;

/** Says nothing of costs or of the errors of services. */
export const NO_ANSWER = 'I cannot answer this at the moment, and have changed nothing. Please ask again later.';

/** What was recorded, as opposed to what the model says. */
export interface Consequences {
  /** kept: the model finds it wrong, but the person may not have it withdrawn. */
  readonly remark?: 'withdrawn' | 'kept';
  readonly lesson?: LessonOutcome;
}

const REMARK_NOTES = {
  withdrawn: '**This remark is withdrawn.**',
  kept: 'The remark stays open until a maintainer agrees here, or resolves the thread.',
} as const;

const LESSON_NOTES = {
  unquoted: `I have kept no lesson from this. A lesson is a statement in your own words, of at most ${LESSON_LIMITS.textChars} characters.`,
  full: `I have kept no lesson from this: the repository has ${LESSON_LIMITS.perRepository} already. \`mindmesh lessons\` lists them, and \`/mindmesh forget ID\` makes room.`,
} as const;

/** Empty if there is nothing to say. */
export function formatReply(reply: string, { remark, lesson }: Consequences, redact: Redact): string {
  // Nobody has checked that the code applies to the lines of the thread.
  const answer = renderBlocks(reply, redact).replaceAll(/^(`{3,})suggestion\S*$/gim, '$1');
  return joinBlocks([
    truncateMarkdown(answer, MAX_REPLY_CHARS),
    remark === undefined ? '' : REMARK_NOTES[remark],
    typeof lesson === 'string' ? LESSON_NOTES[lesson] : lesson === undefined ? '' : formatLesson(lesson, redact),
  ]);
}

function formatLesson({ id, text, paths }: Lesson, redact: Redact): string {
  const scope = paths.map((path) => renderCode(path, redact)).join(', ') || 'this repository';
  return joinBlocks([
    `**Kept for later reviews of ${scope}:**`,
    `> ${renderInline(text, redact)}`,
    `Comment \`/mindmesh forget ${id}\` to undo that.`,
  ]);
}
