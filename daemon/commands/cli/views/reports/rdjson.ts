import { renderBlocks } from '#agents/context/markdown/outgoing.ts';
import type { LocalReviewView } from '#protocols/api/review.ts';
import type { Severity } from '#protocols/events/event.ts';
import { defuseCommands } from '../../output/sanitize.ts';
import { type Annotation, toAnnotations } from './annotations.ts';

const SEVERITY_NAMES: Readonly<Record<Severity, string>> = {
  critical: 'ERROR',
  high: 'ERROR',
  medium: 'WARNING',
  low: 'INFO',
  info: 'INFO',
};

/** Returns reviewdog's `DiagnosticResult`. https://github.com/reviewdog/reviewdog/tree/master/proto/rdf */
export function toRdjson(view: LocalReviewView): object {
  return { source: { name: 'mindmesh' }, diagnostics: toAnnotations(view).map(toDiagnostic) };
}

function toDiagnostic({ finding, rule, severity, path, line, endLine, title, detail }: Annotation): object {
  const { replacement } = finding;
  // Without columns, a range consists of whole lines.
  const range = { start: { line }, end: { line: endLine } };
  return {
    message: toComment(`${title}\n\n${detail}`),
    location: { path: path.toWellFormed(), range },
    severity: SEVERITY_NAMES[severity],
    code: { value: rule },
    suggestions: replacement === undefined ? [] : [{ range, text: replacement }],
  };
}

/** reviewdog posts and logs a message unchanged, so it is sanitized like a remark (T7). Secrets are already masked. */
function toComment(text: string): string {
  return defuseCommands(renderBlocks(text.toWellFormed(), (masked) => masked));
}
