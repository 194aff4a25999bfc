import { computeDigest } from '#protocols/ids.ts';
import { LESSON_ID_DIGITS, LESSON_LIMITS, type Lesson } from '#protocols/records/lesson-record.ts';
import { timestamp } from '#protocols/time.ts';
import { listOwnParagraphs } from '#roles/text/markdown/own-paragraphs.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { getLessonRepository, getLessonRow, loadEventLessons } from '../../../repository/lessons/queries.ts';
import type { Conversation, Verdict } from './state.ts';

/** `unquoted`: not whole sentences of the commenter, or too long. `full`: the repository has reached its limit. */
export type LessonOutcome = Lesson | 'unquoted' | 'full' | undefined;
type ProposedLesson = NonNullable<Verdict['lesson']>;

const ASK_COMMAND = /(?:^| )\/mindmesh ask /g;
const SENTENCE_BREAK = /(?<!\b(?:e\.g|i\.e|etc|vs)\.)(?<=[.!?]) |(?<=[。！？])/u;
/** No spaces, so a pattern cannot carry a message. No braces or `!`, so it is cheap and matches what it appears to. */
const PLAIN_PATTERN = /^[\p{L}\p{N}_./*@+$()[\]-]+$/u;

/** Records an approver's lesson. Idempotent, and never restores a forgotten lesson. */
export async function learn(
  proposed: ProposedLesson,
  conversation: Conversation,
  { task: { event }, toolContext, parts }: StepContext,
): Promise<LessonOutcome> {
  const id = computeDigest(['lesson', event.subject, `${conversation.comment.id}`], LESSON_ID_DIGITS);
  const known = getLessonRow(event, id, parts.tables);
  if (known !== undefined) return known.forgotten === undefined ? known.lesson : undefined;
  const body = toolContext.redact(event.data.comment?.body ?? '');
  const taught = extractLesson(proposed, conversation, { login: event.actor, body }, event.repository);
  if (taught === undefined) return 'unquoted';
  const lessons = await loadEventLessons(event, parts.tables);
  const same = lessons.find(({ text, paths }) => text === taught.text && `${paths}` === `${taught.paths}`);
  if (same !== undefined) return same;
  if (lessons.length >= LESSON_LIMITS.perRepository) return 'full';
  const at = timestamp(parts.runtime);
  const source = { by: event.actor, url: conversation.comment.url, taughtAt: at };
  const lesson = { id, repository: getLessonRepository(event), ...taught, ...source };
  await parts.journal.append({ type: 'lesson', at, ...lesson });
  return lesson;
}

/**
 * The model has read untrusted text, so it only selects a lesson and writes none of it (T7). The text consists of the
 * teacher's whole sentences, because a fragment could reverse the meaning.
 */
export function extractLesson(
  { quote, paths }: ProposedLesson,
  { thread, earlier, pull }: Conversation,
  teacher: { readonly login: string; readonly body: string },
  repository?: string,
): Pick<Lesson, 'text' | 'paths'> | undefined {
  const paragraphs = listOwnParagraphs(teacher.body, repository).map((each) =>
    each.replaceAll(ASK_COMMAND, ' ').trim(),
  );
  const wanted = normalize(quote);
  const [sentences] = paragraphs.map((each) => findSentences(each, wanted)).filter((each) => each.length > 0);
  if (sentences === undefined || sentences.some((each) => /[?？]$/.test(each))) return undefined;
  const others = [...earlier, { by: pull.author, text: `${pull.title}\n${pull.description}` }]
    .filter(({ by }) => by !== teacher.login)
    .map(({ text }) => normalize(text));
  // Somebody else's text, pasted without quote markup.
  if (sentences.some((each) => others.some((other) => other.includes(each)))) return undefined;
  const text = sentences.join(' ');
  if (text.length > LESSON_LIMITS.textChars) return undefined;
  return { text, paths: selectPaths(paths, paragraphs.join(' '), thread?.path) };
}

/** Returns the sentences that overlap a quote. */
function findSentences(paragraph: string, quote: string): readonly string[] {
  const from = quote === '' ? -1 : paragraph.indexOf(quote);
  if (from < 0) return [];
  let end = 0;
  return paragraph.split(SENTENCE_BREAK).filter((sentence) => {
    const start = paragraph.indexOf(sentence, end);
    end = start + sentence.length;
    return start < from + quote.length && end > from;
  });
}

/** Keeps patterns that the teacher wrote, and the thread's file, its parent directories and its extension. */
function selectPaths(proposed: readonly string[], ownText: string, file: string | undefined): string[] {
  const names = file?.split('/') ?? [];
  const around = names.map((_, i) => names.slice(0, i + 1).join('/'));
  const type = /\.\w+$/.exec(file ?? '')?.[0];
  const written = new Set(ownText.split(/[\s`'",;:]+/).map((word) => trimPattern(word.replace(/\.$/, ''))));
  const isPlain = (pattern: string) => PLAIN_PATTERN.test(pattern) && pattern.length <= LESSON_LIMITS.pathChars;
  const kept = proposed.map(trimPattern).flatMap((pattern) => {
    if (around.includes(pattern)) return [`/${pattern}`];
    return written.has(pattern) || (type !== undefined && pattern === `*${type}`) ? [pattern] : [];
  });
  // A lesson that was meant for some files must not apply to all files.
  const fallback = proposed.some((each) => trimPattern(each) !== '**') && file !== undefined ? [`/${file}`] : [];
  const plain = kept.filter(isPlain);
  const narrowed = fallback.map((each) =>
    each.replaceAll(/[^\p{L}\p{N}_./@+$()[\]-]/gu, '*').slice(0, LESSON_LIMITS.pathChars),
  );
  return [...new Set(plain.length > 0 ? plain : narrowed)].slice(0, LESSON_LIMITS.paths);
}

/** A directory pattern already includes its contents. */
function trimPattern(pattern: string): string {
  return pattern.replace(/^\.?\//, '').replace(/\/\*{0,2}$/, '');
}

function normalize(text: string): string {
  return text.replaceAll(/\s+/g, ' ').trim();
}
