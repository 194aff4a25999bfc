import type { LocalReviewView } from '#protocols/api/review.ts';
import type { Severity } from '#protocols/events/event.ts';
import { toAnnotations } from './annotations.ts';

const SEVERITY_NAMES: Readonly<Record<Severity, string>> = {
  critical: 'blocker',
  high: 'critical',
  medium: 'major',
  low: 'minor',
  info: 'info',
};

/** Returns GitLab's Code Quality report. https://docs.gitlab.com/ci/testing/code_quality/#code-quality-report-format */
export function toCodeQuality(view: LocalReviewView): object {
  return toAnnotations(view).map(({ rule, severity, path, line, endLine, title, detail, fingerprint }) => ({
    type: 'issue',
    check_name: rule,
    description: toDescription(title, detail),
    content: { body: detail.toWellFormed() },
    fingerprint,
    severity: SEVERITY_NAMES[severity],
    location: { path: path.toWellFormed(), lines: { begin: line, end: endLine } },
  }));
}

/** A merge request shows only the description, as one line of plain text. */
function toDescription(title: string, detail: string): string {
  const [paragraph = ''] = detail.split(/\n\s*\n/);
  return [title, paragraph].filter(Boolean).join(': ').replaceAll(/\s+/g, ' ').toWellFormed();
}
