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

/**
 * GitLab runs such a line of a comment, for example `/merge`, with the permissions of reviewdog's token. A path such as
 * `/usr/bin/env` is no command.
 */
const QUICK_ACTION = /^(?=\/[\p{L}\p{N}_-]+(?:\s|$))/gmu;
const CODE_BLOCK = /^(`{3,}).*\n[\s\S]*?^\1$/gm;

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
  const markdown = renderBlocks(text.toWellFormed(), (masked) => masked);
  return defuseCommands(markdown.replaceAll(CODE_BLOCK, defuseBlock).replaceAll(QUICK_ACTION, ' '));
}

/**
 * Older versions of GitLab can mistake code for prose. Markdown removes the indentation of a fence from its lines, so
 * the code is shown unchanged.
 */
function defuseBlock(block: string): string {
  return block.search(QUICK_ACTION) === -1 ? block : ` ${block.replaceAll('\n', '\n ')}`;
}
