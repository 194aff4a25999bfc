import { joinBlocks } from '../../../context/markdown/result-comment.ts';
import { listThreads, type ReviewFeedback } from './feedback.ts';

/** A reply before it is split across the threads and the pull request. */
export interface PullAnswer {
  /** States what was done, such as the commit. Repeated in every place. */
  readonly lead: string;
  /** The model's words. */
  readonly notes?: string;
  /** Of the commit. Shown on the pull request if all of the notes are in threads. */
  readonly subject?: string;
  /** Shown once, such as the results of the tests. */
  readonly details?: string;
}

export interface PlacedText {
  /** Absent for a comment on the pull request itself. */
  readonly thread?: number;
  readonly text: string;
}

export interface AskedPlaces extends Pick<ReviewFeedback, 'isInThreads'> {
  readonly threads: readonly number[];
}

/** Models decorate the label, and may answer several threads at once. */
const THREAD_LABEL =
  /^[ \t]*(?:[-*#]+ +)?[*[]*Threads? (\d+(?:(?:,| and|, and) \d+)*)(?: \([^)\n]*\))?(?:\]\**:?|\**:\**)[ \t]*/gim;
const POINTER = 'See my comment on the pull request.';

export function toAskedPlaces(feedback: Pick<ReviewFeedback, 'remarks' | 'isInThreads'>): AskedPlaces {
  return { threads: listThreads(feedback), isInThreads: feedback.isInThreads };
}

/** For a text that is shown outside the threads. */
export function withoutThreadLabels(notes: string): string {
  return notes.replaceAll(THREAD_LABEL, '');
}

/** Posts the model's answer for each thread in that thread, and the rest on the pull request. */
export function placeAnswer(answer: PullAnswer, asked: AskedPlaces): readonly PlacedText[] {
  const { lead, notes = '', subject = '', details = '' } = answer;
  const { threads } = asked;
  const [only] = threads;
  if (only === undefined) return [{ text: joinBlocks([lead, notes, details]) }];
  // Splitting yields the text before the first label, then numbers and text in turn.
  const [first = '', ...labelled] = notes.split(THREAD_LABEL).map((each) => each.trim());
  const answers = labelled.flatMap((numbers, i) => {
    const about = i % 2 === 0 ? (numbers.match(/\d+/g) ?? []).flatMap((n) => threads[Number(n) - 1] ?? []) : undefined;
    return about === undefined ? [] : [{ about, text: labelled[i + 1] ?? '' }];
  });
  if (asked.isInThreads === true && threads.length === 1)
    return [{ thread: only, text: joinBlocks([lead, first, ...answers.map(({ text }) => text), details]) }];
  const general = joinBlocks([first, ...answers.filter(({ about }) => about.length === 0).map(({ text }) => text)]);
  const fallback = general !== '' ? POINTER : notes === '' ? '' : 'I have no answer to this comment.';
  const replies = threads.map((thread) => {
    const own = joinBlocks(answers.filter(({ about }) => about.includes(thread)).map(({ text }) => text));
    return { thread, text: joinBlocks([lead, own || fallback]) };
  });
  if (general === '' && details === '') return replies;
  return [...replies, { text: joinBlocks([lead, general || subject, details]) }];
}
