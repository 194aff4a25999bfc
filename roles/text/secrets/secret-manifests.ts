// Finds the data of Kubernetes Secrets by indentation, because templates and parts of files cannot be parsed.

const KIND = /^(\s*(?:- )?)["']?kind["']?\s*:\s*["']?(\w*)/;
const DATA = /^(\s{0,40}(?:- )?)["']?(?:data|stringData)["']?\s*:/;
/** Blank lines, comments and the directives of a template may have any indentation. */
const UNINDENTED = /^\s*(?:#|\{\{|$)/;
/** Limits the search for the kind, which would otherwise take quadratic time in a file of many `data` keys. */
const MAX_SIBLINGS = 20;

interface Row {
  readonly line: string;
  readonly indent: number;
}

/**
 * Returns the indexes of the lines that hold the data of a Secret.
 * @param isPart the lines are a part of a file, so data of an unknown kind counts too
 */
export function findSecretData(lines: readonly string[], isPart: boolean): Set<number> {
  const found = new Set(lines.keys().filter((index) => isInlineSecret(lines[index] ?? '')));
  const rows = lines.flatMap((line, index) =>
    UNINDENTED.test(line) ? [] : { line, index, indent: line.search(/\S/) },
  );
  for (const [start, { line, index }] of rows.entries()) {
    const depth = DATA.exec(line)?.[1]?.length;
    if (depth === undefined) continue;
    const kind = findKind(rows, start, depth, -1) ?? findKind(rows, start, depth, 1);
    if (kind === undefined ? !isPart : kind !== 'Secret') continue;
    let end = start + 1;
    while ((rows[end]?.indent ?? 0) > depth) end++;
    for (let at = index; at < (rows[end]?.index ?? lines.length); at++) found.add(at);
  }
  return found;
}

/** Whether a file is a manifest of Kubernetes. A kubeconfig has a kind too. */
export function declaresKind(text: string): boolean {
  return /^(?:kind| {2}"kind"): *["']?(?!Config\b)[A-Z]/m.test(text);
}

/** Whether a patch may be within the data of a Secret, whose kind only the whole file shows. */
export function needsWholeManifest(path: string, patch: string): boolean {
  if (/\.json$/i.test(path))
    return /"(?:data|stringData)"\s*:|": "(?:[A-Za-z0-9+/]{4}){2,}(?:\w\w==|\w\w\w=)?"/.test(patch);
  return /\.ya?ml$/i.test(path) && !/^\.(?:github|gitea|forgejo)\/|(?:^|\/)(?:pnpm-lock|\.mindmesh)\.ya?ml$/.test(path);
}

/** A whole Secret in one line, as in the annotation that `kubectl apply` writes. */
function isInlineSecret(line: string): boolean {
  return /[{,] ?\\?"?kind\\?"?: ?\\?"?Secret\b/.test(line) && /\b(?:data|stringData)\b/.test(line);
}

/** Searches the other keys of the same object, in one direction. */
function findKind(rows: readonly Row[], start: number, depth: number, step: 1 | -1): string | undefined {
  for (let at = start, siblings = 0; siblings < MAX_SIBLINGS; at += step) {
    const row = rows[at];
    if (row === undefined) break;
    if (row.indent > depth) continue;
    // The dash of a list's item is outside the object, but precedes its first key.
    const isOutside = row.indent < depth || row.line.startsWith('---');
    if (isOutside && step === 1 && at !== start) break;
    const [, indent, kind] = KIND.exec(row.line) ?? [];
    if (indent?.length === depth) return kind;
    if (isOutside && step === -1) break;
    siblings++;
  }
  return undefined;
}
