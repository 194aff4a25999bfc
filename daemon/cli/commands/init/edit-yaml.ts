import { isDeepStrictEqual } from 'node:util';
import { type Document, isAlias, isMap, isNode, parseDocument } from 'yaml';
import { getAtPath } from '../../../../protocols/settings/tree.ts';

/** Values by dotted key. Undefined removes a key. */
export type Changes = Readonly<Record<string, unknown>>;

/** Sets keys in valid YAML, and keeps its other keys and comments. Returns the same text if no value differs. */
export function editYaml(text: string, changes: Changes): string {
  if (Object.keys(changes).length === 0) return text;
  // With this schema every scalar is a string, so none is respelled.
  const document: Document = parseDocument(text, { schema: 'failsafe' });
  const before: unknown = document.toJS();
  const edits = Object.entries(changes)
    .map(([key, value]) => ({ path: key.split('.'), value: toStrings(value) }))
    .filter(({ path, value }) => !isDeepStrictEqual(getAtPath(before, path), value));
  for (const { path, value } of edits) {
    for (let depth = 0; depth < path.length; depth++) ensureMap(document, path.slice(0, depth));
    if (value === undefined) document.deleteIn(path);
    else setValue(document, path, value);
  }
  return edits.length === 0 ? text : document.toString({ lineWidth: 0 });
}

/** A section may be absent, blank, or an alias whose anchor must not change with it. */
function ensureMap(document: Document, path: readonly string[]): void {
  const node = document.getIn(path, true);
  if (!isMap(node)) setValue(document, path, isAlias(node) ? node.toJS(document) : {});
}

function setValue(document: Document, path: readonly string[], value: unknown): void {
  const [old, node] = [document.getIn(path, true), document.createNode(value)];
  const kept = getAtPath(document.toJS(), path);
  // Appending keeps the comments between the items of a list.
  if (
    !isAlias(old) &&
    Array.isArray(kept) &&
    Array.isArray(value) &&
    isDeepStrictEqual(kept, value.slice(0, kept.length))
  ) {
    for (const item of value.slice(kept.length)) document.addIn(path, document.createNode(item));
    return;
  }
  if (isNode(old)) Object.assign(node, { comment: old.comment, commentBefore: old.commentBefore, anchor: old.anchor });
  document.setIn(path, node);
}

function toStrings(value: unknown): unknown {
  if (value === undefined) return undefined;
  return JSON.parse(JSON.stringify(value), (_, each) => (typeof each === 'object' ? each : String(each)));
}
