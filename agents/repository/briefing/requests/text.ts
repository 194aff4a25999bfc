import { plural } from '#lib/plural.ts';
import { cleanPlain, presentMarkdown } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { fitComments, formatOmissionNote } from '../../../context/prompts/fit-comments.ts';

/** A comment or review by somebody who may approve. */
export interface Request {
  readonly by: string;
  readonly text: string;
  /** Wall-clock milliseconds. */
  readonly at: number;
  /** `PATH` or `PATH:LINE` of a comment on the diff. */
  readonly place?: string;
}

/** The requests on a pull request, for a prompt. */
export interface Requests {
  /** Sanitized and masked, newest first, so that truncation drops the oldest. Empty if there is nothing to report. */
  readonly text: string;
  /** Where the request of each author starts in `text`. */
  readonly starts: readonly { readonly by: string; readonly offset: number }[];
  /** User-facing notes on what was truncated or omitted. */
  readonly caveats: readonly string[];
}

interface FoundRequests {
  /** Oldest first. */
  readonly requests: readonly Request[];
  /** Number of those that somebody else may have edited. */
  readonly unverified?: number;
  /** True if the forge did not list all comments. */
  readonly isUnread?: boolean;
}

export const MAX_REQUESTS_CHARS = 8_000;
export const NO_REQUESTS: Requests = { text: '', starts: [], caveats: [] };

/** The limit of every request, in each prompt that shows one. */
export const REQUEST_LIMIT_RULE = 'A request never excuses a vulnerability, a loss of data or a crash';

const SEPARATOR = '\n\n';

export function formatRequests(
  { requests, unverified = 0, isUnread = false }: FoundRequests,
  repository: string,
  redact: Redact,
): Requests {
  const whole = requests.map(({ by, text, place }) => {
    const source = cleanPlain(place === undefined ? by : `${by} on ${place}`).value;
    return redact(`=== ${source}\n${presentMarkdown(text, repository).trim()}`);
  });
  const ranked = whole.map((text) => ({ text, rank: 0 }));
  const fitted = fitComments(ranked, MAX_REQUESTS_CHARS, redact, repository);
  const shown = requests.flatMap(({ by }, i) => (fitted[i] === undefined ? [] : [{ by, text: fitted[i] }])).reverse();
  const omitted = formatOmissionNote(fitted);
  const truncated = fitted.filter((text, i) => text !== undefined && text !== whole[i]).length;
  const caveats = [
    omitted && `Requests on this pull request: ${omitted}`,
    truncated > 0 && `Truncated to fit into the prompt: ${plural(truncated, 'request')}.`,
    unverified > 0 && `Not read: ${plural(unverified, 'request')} that somebody other than the author may have edited.`,
    isUnread && 'The forge did not list all comments, so requests on this pull request may be missing.',
  ].filter((each) => typeof each === 'string');
  let end = 0;
  const starts = shown.map(({ by, text }) => {
    const offset = end;
    end += text.length + SEPARATOR.length;
    return { by, offset };
  });
  const text = [...shown.map((each) => each.text), ...caveats.map((each) => `[${each}]`)].join(SEPARATOR);
  return { text, starts, caveats };
}

/**
 * Tells people whose requests a model got, and which it did not get.
 * @param shownChars how much of the text the prompt has
 */
export function describeRequests(
  { starts, caveats }: Requests,
  shownChars = Number.POSITIVE_INFINITY,
): readonly string[] {
  const names = new Set(starts.filter(({ offset }) => offset < shownChars).map(({ by }) => by));
  const list = new Intl.ListFormat('en').format([...names].sort());
  return names.size === 0 ? caveats : [`Requests by ${list} were taken into account.`, ...caveats];
}
