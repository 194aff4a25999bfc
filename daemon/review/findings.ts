import type { ReviewFinding } from '../../protocols/api/review.ts';
import type { MeshEvent } from '../../protocols/event.ts';
import type { RepositorySettings } from '../../protocols/repository-settings.ts';
import { createFileReader } from '../../roles/general/review/note.ts';
import { planReview, type RemarkAtForge } from '../../roles/general/review/plan.ts';
import { withForgeState } from '../../roles/general/review/posted-comments.ts';
import { readPublished } from '../../roles/general/review/published.ts';
import type { PullRecords } from '../../roles/general/review/pull-records.ts';
import type { ReadFile } from '../../roles/general/review/repeats.ts';
import { collectAllRemarks } from '../../roles/general/review/restore-remarks.ts';
import type { Redact } from '../../roles/text/secrets/redact.ts';
import type { ReviewTarget } from './target.ts';

export interface FindingsSource {
  readonly target: ReviewTarget;
  readonly event: MeshEvent;
  readonly settings: RepositorySettings['reviews'];
  readonly redact: Redact;
  readonly signal: AbortSignal;
}

const NEIGHBOUR_LINES = 1;
const MAX_CODE_LINES = 40;
const MAX_LINE_CHARS = 400;

/** Returns the remarks that the publisher would list as open, most severe first. */
export async function listFindings(recorded: PullRecords, source: FindingsSource): Promise<readonly ReviewFinding[]> {
  const { target, event, settings, redact, signal } = source;
  const { pull, forge, destination } = target;
  const published = await readPublished(pull, event, destination?.threads, signal);
  const found = collectAllRemarks(recorded.reviews, published, { head: pull.head.sha, redact });
  const remarks = await withForgeState(found, recorded, { pull, threads: published.threads, forge, redact, signal });
  const allowed = { comment: true, review: true, check: false, verdicts: false };
  const { open } = planReview({ remarks, settings, allowed, isReviewed: false, hasPublished: false });
  const read = createFileReader({ forge, repository: pull.repository, signal });
  const findings: ReviewFinding[] = [];
  for (const remark of open) findings.push(await toFinding(remark, pull.head.sha, read, redact));
  return findings;
}

async function toFinding(remark: RemarkAtForge, head: string, read: ReadFile, redact: Redact): Promise<ReviewFinding> {
  const { id, severity, title, detail, path, by, isByRules, isInChange } = remark;
  const line = remark.lineNow ?? (remark.head === head ? remark.line : undefined);
  const text = path !== undefined && line !== undefined && isInChange ? await read({ path, ref: head }) : undefined;
  const code = text !== undefined && line !== undefined ? quoteLines(redact(text), line, line) : undefined;
  return {
    id,
    kind: 'defect',
    severity,
    title,
    detail,
    ...(path !== undefined && { path }),
    isInChange,
    ...(line !== undefined && { line }),
    ...(code && { code }),
    generals: by,
    engine: isByRules ? 'offline-rules' : 'model',
  };
}

function quoteLines(text: string, from: number, to: number): ReviewFinding['code'] {
  const all = text.replace(/\r?\n$/, '').split(/\r?\n/);
  if (from > all.length) return undefined;
  const firstLine = Math.max(1, from - NEIGHBOUR_LINES);
  const lines = all.slice(firstLine - 1, to + NEIGHBOUR_LINES).slice(0, MAX_CODE_LINES);
  const clip = (line: string) => (line.length > MAX_LINE_CHARS ? `${line.slice(0, MAX_LINE_CHARS)}…` : line);
  return { firstLine, lines: lines.map(clip) };
}
