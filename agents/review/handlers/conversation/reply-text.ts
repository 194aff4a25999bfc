import { LESSON_LIMITS, type Lesson } from '#protocols/records/lesson-record.ts';
import { formatFindingId } from '#protocols/work/finding-id.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderBlocks, renderCode, renderInline, truncateMarkdown } from '../../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../../context/markdown/result-comment.ts';
import type { LessonOutcome } from './lesson.ts';

const MAX_REPLY_CHARS = 6_000;

/** Public, so it mentions neither costs nor service errors. */
export const NO_ANSWER = 'I cannot answer right now, and have not changed anything. Please ask again later.';
export const NO_ALLOWANCE = `I cannot answer today, because ${formatCause({ cause: 'allowance' })}. Ask again tomorrow. A maintainer can still ask.`;

/** What was recorded, as opposed to what the model says. */
export interface Consequences {
  /**
   * Set if the model considers a remark wrong. `kept`: the commenter is not allowed to have it withdrawn. `unknown`: the
   * comment is not clearly about one open remark.
   */
  readonly remark?: 'withdrawn' | 'kept' | 'unknown';
  /** Id of that remark, if the reply is not in its thread. */
  readonly finding?: string;
  readonly lesson?: LessonOutcome;
}

const REMARK_NOTES = {
  withdrawn: '**This finding is withdrawn.**',
  kept: 'The finding stays open until a maintainer agrees in a reply or resolves the thread.',
  unknown:
    'No finding was withdrawn. A maintainer can object to one open finding by its id: `/mindmesh ask F-1a2b3c is wrong because …`.',
} as const;
/** The note that only a recorded withdrawal may cause. */
const CLAIMED_WITHDRAWAL = /[*_]*This (?:finding|remark) is withdrawn\.?[*_]*/gi;

const LESSON_NOTES = {
  unquoted: `I did not save this as a lesson for future reviews. State it in your own words, in at most ${LESSON_LIMITS.textChars} characters.`,
  full: `I did not save this as a lesson for future reviews: the repository has reached the limit of ${LESSON_LIMITS.perRepository}. List them with \`mindmesh lessons\`, and remove one with \`/mindmesh forget ID\`.`,
} as const;

/** Empty if there is nothing to say. */
export function formatReply(reply: string, { remark, finding, lesson }: Consequences, redact: Redact): string {
  // The suggestion has not been validated against the lines of the thread, so it becomes plain code.
  const answer = renderBlocks(reply.replaceAll(CLAIMED_WITHDRAWAL, '').trim(), redact).replaceAll(
    /^(`{3,})suggestion\S*$/gim,
    '$1',
  );
  return joinBlocks([
    truncateMarkdown(answer, MAX_REPLY_CHARS),
    remark === undefined ? '' : formatRemarkNote(remark, finding),
    typeof lesson === 'string' ? LESSON_NOTES[lesson] : lesson === undefined ? '' : formatLesson(lesson, redact),
  ]);
}

function formatRemarkNote(remark: keyof typeof REMARK_NOTES, finding: string | undefined): string {
  if (finding === undefined) return REMARK_NOTES[remark];
  const id = `\`${formatFindingId(finding)}\``;
  return remark === 'withdrawn'
    ? `${REMARK_NOTES.withdrawn} (${id})`
    : `${id} stays open until a maintainer dismisses it.`;
}

function formatLesson({ id, text, paths }: Lesson, redact: Redact): string {
  const scope = paths.map((path) => renderCode(path, redact)).join(', ') || 'this repository';
  return joinBlocks([
    `**Saved for future reviews of ${scope}:**`,
    `> ${renderInline(text, redact)}`,
    `Comment \`/mindmesh forget ${id}\` to remove it.`,
  ]);
}
