// Finds the data of Kubernetes Secrets by indentation, because templates and parts of files cannot be parsed.

const KIND = /^(\s*(?:- )?)["']?kind["']?\s*:\s*["']?(\w*)/;
const DATA = /^(\s*(?:- )?)["']?(?:data|stringData)["']?\s*:/;
/** A whole Secret in one line, as in the annotation that `kubectl apply` writes. */
const INLINE_SECRET = /[{,] ?\\?"?kind\\?"?: ?\\?"?Secret\b/;
/** Blank lines, comments and the directives of a template may have any indentation. */
const UNINDENTED = /^\s*(?:#|\{\{|$)/;

/**
 * Returns the indexes of the lines that hold the data of a Secret.
 * @param isPart the lines are a part of a file, so data of an unknown kind counts too
 */
export function findSecretData(lines: readonly string[], isPart: boolean): Set<number> {
  const found = new Set<number>();
  for (const [start, line] of lines.entries()) {
    if (INLINE_SECRET.test(line) && /\b(?:data|stringData)\b/.test(line)) found.add(start);
    const depth = DATA.exec(line)?.[1]?.length;
    if (depth === undefined || found.has(start)) continue;
    const kind = findKind(lines, start, depth, -1) ?? findKind(lines, start, depth, 1);
    if (kind === undefined ? !isPart : kind !== 'Secret') continue;
    found.add(start);
    for (let at = start + 1; at < lines.length && isBelow(lines[at] ?? '', depth); at++) found.add(at);
  }
  return found;
}

/** Whether a file declares a Secret, or a resource that stands for one, such as an ExternalSecret. */
export function declaresSecret(text: string): boolean {
  return /^kind: *["']?\w*Secret/m.test(text);
}

/** Whether a patch may be within the data of a Secret, whose kind only the whole file shows. */
export function needsWholeManifest(path: string, patch: string): boolean {
  if (/\.json$/i.test(path))
    return /"(?:data|stringData)"\s*:|": "(?:[A-Za-z0-9+/]{4}){2,}(?:\w\w==|\w\w\w=)?"/.test(patch);
  return /\.ya?ml$/i.test(path) && !/^\.(?:github|gitea|forgejo)\/|(?:^|\/)(?:pnpm-lock|\.mindmesh)\.ya?ml$/.test(path);
}

function isBelow(line: string, depth: number): boolean {
  return UNINDENTED.test(line) || line.search(/\S/) > depth;
}

/** Limits the search for the kind, which would otherwise take quadratic time in a file of many `data` keys. */
const MAX_SIBLINGS = 20;

/** Searches the other keys of the same object, in one direction. */
function findKind(lines: readonly string[], start: number, depth: number, step: 1 | -1): string | undefined {
  for (let at = start, siblings = 0; at >= 0 && at < lines.length && siblings < MAX_SIBLINGS; at += step) {
    const line = lines[at] ?? '';
    if (isBelow(line, depth)) continue;
    const isOutside = line.search(/\S/) < depth || line.startsWith('---');
    // The dash of a list's item precedes the first key of its object.
    if (isOutside && step === 1 && at !== start) return undefined;
    const [, indent, kind] = KIND.exec(line) ?? [];
    if (indent?.length === depth) return kind;
    if (isOutside && step === -1) return undefined;
    siblings++;
  }
  return undefined;
}
