import { parseLegacyReadyComment } from './legacy.ts';

// None of these starts with `mindmesh:`, because `withMarker` disables such comments.
const START = '<!-- description:start -->';
const END = '<!-- description:end -->';
/**
 * Matches only directly before the effect marker. Untrusted text can contain a literal marker only inside code, whose
 * closing fence would come in between.
 */
const CODE_MARKER = /\n<!-- description:for ([0-9a-f]{12}) -->\s{1,8}<!-- mindmesh:[^\n]{0,512}-->\s{0,8}$/;

/**
 * Encloses the rendered description in hidden markers. It must be the only untrusted text of its comment, so that the
 * outermost markers are ours.
 */
export function markDescription(description: string): string {
  return [START, description, END].join('\n\n');
}

/** Returns the last line of a comment with a marked description, which names the version that it describes. */
export function formatCodeMarker(shortCode: string): string {
  return `<!-- description:for ${shortCode} -->`;
}

/** Returns the description in the product owner's comment, if it is for this text hash or approval code. */
export function parseRefinedDescription(comment: string, textHash: string, code = textHash): string | undefined {
  const found = parseMarkedComment(comment) ?? parseLegacyReadyComment(comment);
  return found && [textHash, code].some((each) => each.startsWith(found.code)) ? found.description : undefined;
}

function parseMarkedComment(comment: string): { description: string; code: string } | undefined {
  const code = CODE_MARKER.exec(comment)?.[1];
  const [start, end] = [comment.indexOf(START), comment.lastIndexOf(END)];
  if (code === undefined || start < 0 || end < start) return undefined;
  return { description: comment.slice(start + START.length, end).trim(), code };
}
