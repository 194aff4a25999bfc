import { yieldIfDue } from '#lib/turns.ts';
import type { CodePlace } from '#protocols/work/code-place.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { fenceUntrusted } from '../../context/prompts/fence.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import {
  type Briefing,
  formatBriefing,
  listCaveats,
  loadBriefing,
  type StableTexts,
  splitBriefing,
  withCallees,
} from '../../repository/briefing/briefing.ts';
import { fitCallees, selectCallees } from '../../repository/briefing/called-functions.ts';
import { formatDiffPage, formatShortList } from '../../repository/diff/page-text.ts';
import {
  type Cursor,
  type DiffPage,
  isUnseen,
  listHiddenFiles,
  listUnreadFiles,
  nextPage,
  type PagedFile,
  type PageOptions,
} from '../../repository/diff/pages.ts';
import type { ReviewScope } from '../../repository/diff/scope.ts';
import { fitWiderFiles } from '../../repository/diff/wider-files.ts';
import { BYTES_PER_TOKEN } from '../../runtime/loop/budget.ts';
import { describeNarrowing, type NarrowedScope } from './narrowing.ts';
import type { AnalysisState } from './state.ts';

/** Models miss more in longer diffs, regardless of their context window. About 3 000 changed lines. */
export const MAX_PAGE_TOKENS = 50_000;
/** The estimate is too high for most text, so a page of this size is tried even if it seems not to fit. */
const MIN_PAGE_TOKENS = 400;
/** Share of the available tokens that the briefing may take from the diff. */
const BRIEFING_SHARE = 0.25;
/** The functions around the hunks may add this share to a page, and to a small one `MIN_GROWTH_TOKENS`. */
const MAX_GROWTH = 0.5;
const MIN_GROWTH_TOKENS = 8_000;
/** Of the list of files that are only named: about 300 paths. */
const MAX_OMITTED_LIST_CHARS = 12_000;

const OTHER_FIELDS =
  'The diff has only the files of your field. The following files changed too, and are left to the code reviewer. Read one with your tools if a finding or your decision depends on it, and claim nothing about those that you have not read.';
const WHOLE_FUNCTIONS =
  'A file marked "whole functions" has every changed function in full, as it is at the head commit: do not read these functions again. In other files, a gap in the line numbers is omitted code.';

interface ChangeTokenBudget {
  readonly tokens: number;
  /** What may be used to avoid another batch, and for the functions around the hunks. */
  readonly mostTokens: number;
  /** Whether the agent has a tool that writes. */
  readonly canWrite: boolean;
}

export interface PresentedChange {
  /** The parts of the briefing that reviews of other changes get too. `text` has the rest. */
  readonly stable: StableTexts;
  readonly text: string;
  readonly page: DiffPage;
  readonly caveats: readonly string[];
  /** The code outside the diff that the text shows: called functions, then callers. */
  readonly places: readonly CodePlace[];
}

/** Returns the briefing and the next page of the diff, as the first prompt of a conversation has them. */
export async function presentChange(
  scope: NarrowedScope,
  transcript: AnalysisState,
  { tokens, mostTokens, canWrite }: ChangeTokenBudget,
  step: StepContext,
): Promise<PresentedChange> {
  const { redact } = step.toolContext;
  const loaded = await loadBriefing(scope, step);
  // An agent with write tools gets no text by untrusted authors (T6).
  const documents = loaded.documents.filter(({ isByStranger }) => !(canWrite && isByStranger));
  const maxChars = tokens * BRIEFING_SHARE * BYTES_PER_TOKEN;
  // The page decides which called functions it needs, so their space is reserved first.
  const reserved = formatBriefing(withCallees({ ...loaded, documents }, fitCallees(loaded.callees)), maxChars);
  const omitted = formatOmitted(scope, Math.min(MAX_OMITTED_LIST_CHARS, maxChars / 2), redact);
  const toBytes = (limit: number) => limit * BYTES_PER_TOKEN - Buffer.byteLength(reserved + omitted);
  const cursor = transcript.batches?.cursor ?? {};
  const readPage = (limit: number) => {
    const bytes = Math.max(
      MIN_PAGE_TOKENS * BYTES_PER_TOKEN,
      Math.min(MAX_PAGE_TOKENS * BYTES_PER_TOKEN, toBytes(limit)),
    );
    return nextPage(scope.files, cursor, { bytes, redact });
  };
  await yieldIfDue();
  const rest = readPage(mostTokens);
  await yieldIfDue();
  const page = rest.isLast ? rest : readPage(tokens);
  await yieldIfDue();
  // More context is never worth another batch.
  const shown = widenPage(scope, loaded, { page, cursor }, { bytes: toBytes(mostTokens), redact });
  await yieldIfDue();
  const diff = formatDiff(scope, shown, transcript, step);
  const callees = selectCallees(loaded.callees, shown.files);
  const briefing = withCallees({ ...loaded, documents }, callees);
  const { stable, rest: own } = splitBriefing(briefing, maxChars);
  return {
    stable,
    text: [own, omitted, diff].filter(Boolean).join('\n\n'),
    page,
    caveats: [...describeNarrowing(scope, step.manifest.title), ...listCaveats(briefing, maxChars)],
    places: [...callees.map(({ place }) => place), ...loaded.callerPlaces],
  };
}

/**
 * Returns a page again, with as much of the changed functions as fits. Of its `files`, those that it shows only in part
 * have no patch.
 * @param cursor the position before it
 */
function widenPage(
  { files }: ReviewScope,
  { widened }: Briefing,
  { page, cursor }: { readonly page: DiffPage; readonly cursor: Cursor },
  { bytes, redact }: PageOptions,
): DiffPage & { readonly files: readonly PagedFile[] } {
  const used = Buffer.byteLength(page.text);
  const maxGrowth = Math.max(MIN_GROWTH_TOKENS * BYTES_PER_TOKEN, used * MAX_GROWTH);
  const spareBytes = Math.min(bytes - used - WHOLE_FUNCTIONS.length, maxGrowth);
  const paths = new Set(page.paths);
  const shown = files.filter(({ path }) => paths.has(path));
  const unread = new Set(listUnreadFiles(shown, page.cursor));
  const finished = shown.filter((file) => !unread.has(file));
  // The position in a file that earlier batches started is valid only for its own patch.
  const unseen = finished.filter((file) => isUnseen(file, cursor));
  const started = finished.filter((file) => !isUnseen(file, cursor));
  const unlimited = { bytes: Number.POSITIVE_INFINITY, redact };
  const narrow = nextPage(finished, cursor, unlimited);
  const whole = fitWiderFiles(unseen, widened, { spareBytes, redact });
  const wide = nextPage([...started, ...whole], cursor, unlimited);
  const partial = shown.filter((file) => unread.has(file) || !isUnseen(file, cursor));
  // The page may end with a part of a file that the next batch continues.
  return {
    ...page,
    text: wide.text + page.text.slice(narrow.text.length),
    hidden: [...wide.hidden, ...page.hidden.slice(narrow.hidden.length)],
    hasWholeFunctions: wide.hasWholeFunctions,
    files: [...whole, ...partial.map((file) => ({ ...file, patch: undefined }))],
  };
}

function formatOmitted({ otherFields }: NarrowedScope, maxChars: number, redact: Redact): string {
  if (otherFields === undefined) return '';
  const list = redact(cleanPlain(formatShortList(otherFields, maxChars)).value);
  return `${OTHER_FIELDS}\n${fenceUntrusted('FILES', list)}`;
}

function formatDiff(
  { files, since }: ReviewScope,
  page: DiffPage,
  { batches }: AnalysisState,
  { toolContext }: StepContext,
): string {
  const number = (batches?.count ?? 0) + 1;
  const isBatch = number > 1 || !page.isLast;
  const notes = [
    since === undefined
      ? 'This is the change, with the line numbers of the new version.'
      : `You reviewed this pull request before, at commit ${since.slice(0, 7)}. Report only problems in what changed since; you have already reviewed the rest. These are the changes, with the line numbers of the new version.`,
    ...(isBatch
      ? [
          `The change is too large for one prompt, and this is batch ${number}. Review only this batch. Other batches cover the rest.`,
        ]
      : []),
    ...(page.hasWholeFunctions ? [WHOLE_FUNCTIONS] : []),
  ];
  const shown = new Set(page.paths);
  const others = isBatch ? files.map(({ path }) => path).filter((path) => !shown.has(path)) : [];
  const lists = { 'Other changed files': others, 'Not shown': listHiddenFiles(files) };
  const text = page.text
    .split(/(?=\n=== )/)
    .map(trimGutter)
    .join('');
  const label = since === undefined ? 'DIFF' : 'NEWS';
  return formatDiffPage(label, { ...page, text }, { notes, lists, redact: toolContext.redact });
}

/** Removes the padding that no line number of a file needs. Pages keep it, because stored cursors count it. */
function trimGutter(section: string): string {
  const widest = section.match(/\n(?=[ \d]{6} ) *\d+/g)?.reduce((most, each) => Math.max(most, each.trim().length), 0);
  return section.replaceAll(`\n${' '.repeat(Math.max(0, 6 - (widest ?? 1)))}`, '\n');
}
