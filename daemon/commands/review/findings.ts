import type { SealedForge } from '#agents/context/gate/forge-methods.ts';
import { gateForge } from '#agents/context/gate/gate-forge.ts';
import { loadSettingsWithProblems } from '#agents/context/settings/repository-settings.ts';
import type { HandlerParts } from '#agents/handlers.ts';
import type { ReadFile } from '#agents/repository/file-reader.ts';
import { createFileReader } from '#agents/repository/file-reader.ts';
import { checkNewFindings } from '#agents/review/check/recorded-check.ts';
import { bySeverityDesc, planReview, type RemarkAtForge } from '#agents/review/publishing/plan.ts';
import { withForgeState } from '#agents/review/publishing/posted-comments.ts';
import { readPublished } from '#agents/review/publishing/published.ts';
import { formatPlainFix } from '#agents/review/publishing/summary.ts';
import { loadPullRecords, type PullRecords } from '#agents/review/pull-records.ts';
import { type Advice, selectAdvice } from '#agents/review/remarks/advice.ts';
import { isOpenRemark } from '#agents/review/remarks/remarks.ts';
import { collectAllRemarks } from '#agents/review/remarks/restore-remarks.ts';
import type { ReviewFinding } from '#protocols/api/review.ts';
import type { MeshEvent, Severity } from '#protocols/events/event.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { quoteLines } from '#roles/text/diff/quote-lines.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';

export interface FindingsSource {
  readonly pull: ForgePullRequest;
  readonly event: MeshEvent;
  readonly signal: AbortSignal;
  /** A defect of this severity fails the command, so it is checked like a serious one. */
  readonly failOn?: Severity;
  /** Called before a model checks the findings. */
  readonly onCheck: () => void;
}

export interface CollectedFindings {
  /** The remarks that the publisher would list as open, most severe first. */
  readonly findings: readonly ReviewFinding[];
  /** The same, as remarks. */
  readonly remarks: readonly RemarkAtForge[];
  /** Also those that are hidden or no longer open. */
  readonly all: readonly RemarkAtForge[];
  /** Number of open remarks that `reviews.severity` hides. */
  readonly hidden: number;
  readonly advice: readonly Advice[];
  /** Includes the check of the findings, so that the publisher does not repeat it. */
  readonly recorded: PullRecords & { readonly event: MeshEvent };
}

/** Merges and checks what the generals have recorded, and validates its fixes, as the publisher does. */
export async function collectFindings(
  { pull, event, signal, failOn, onCheck }: FindingsSource,
  parts: HandlerParts & { readonly forge: SealedForge },
): Promise<CollectedFindings> {
  const { forge, syntax, redact, reviewDefaults } = parts;
  const { repository, number, base, head } = pull;
  const { subject } = event;
  const loaded = await loadSettingsWithProblems({ repository, branch: base.ref, forge, reviewDefaults, signal });
  const settings = loaded.settings.reviews;
  const published = await readPublished(pull, event, parts.threads, signal);
  const state = { pull, threads: published.threads, forge, syntax, redact, signal, validatesPosted: true };
  const load = async () => {
    const recorded = { ...(await loadPullRecords(subject, parts)), event };
    const { reviews, verdicts } = recorded;
    const found = collectAllRemarks(reviews, published, { head: head.sha, redact, verdicts });
    return { recorded, remarks: await withForgeState(found, recorded, state) };
  };
  const unchecked = await load();
  const paths = loaded.lacksExclusions ? undefined : settings.paths;
  const commits = { base: base.sha, head: head.sha };
  const scope = { repository, branch: event.data.defaultBranch, number, subject, commits, paths, failOn, onCheck };
  const isChecked = await checkNewFindings(scope, { ...unchecked.recorded, all: unchecked.remarks }, parts, signal);
  const { recorded, remarks } = isChecked ? await load() : unchecked;
  const allowed = { comment: true, review: true, check: false, verdicts: false };
  const { open } = planReview({ remarks, settings, allowed, isReviewed: false, hasPublished: false });
  // The user sees the lines of excluded files too, but no keys.
  const read = createFileReader({ forge: gateForge(forge, async () => []), repository, signal });
  const findings: ReviewFinding[] = [];
  const sorted = open.toSorted(bySeverityAndPlace);
  for (const remark of sorted) findings.push(await toFinding(remark, head.sha, read, redact));
  const unresolved = remarks.filter(isOpenRemark);
  const advice = selectAdvice(recorded.reviews, unresolved);
  return { findings, remarks: sorted, all: remarks, hidden: unresolved.length - open.length, advice, recorded };
}

function bySeverityAndPlace(a: RemarkAtForge, b: RemarkAtForge): number {
  return bySeverityDesc(a, b) || (a.path ?? '').localeCompare(b.path ?? '', 'en') || (a.line ?? 0) - (b.line ?? 0);
}

async function toFinding(remark: RemarkAtForge, head: string, read: ReadFile, redact: Redact): Promise<ReviewFinding> {
  const { id, severity, title, detail, path, by, isByRules, isInChange, suggestion } = remark;
  const line = suggestion?.from ?? remark.lineNow ?? (remark.head === head ? remark.line : undefined);
  const text = path !== undefined && line !== undefined && isInChange ? await read({ path, ref: head }) : undefined;
  const code =
    text !== undefined && line !== undefined ? quoteLines(redact(text), line, suggestion?.to ?? line) : undefined;
  return {
    id,
    kind: remark.isWish ? 'test' : 'defect',
    severity,
    title,
    detail: suggestion ? detail : `${detail}\n\n${formatPlainFix(remark, redact)}`.trim(),
    path,
    isInChange,
    line,
    ...(suggestion && { endLine: suggestion.to, replacement: suggestion.lines.join('\n') }),
    code,
    generals: by,
    engine: isByRules ? 'offline-rules' : 'model',
  };
}
