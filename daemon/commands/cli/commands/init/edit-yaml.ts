import { isDeepStrictEqual } from 'node:util';
import { type Document, isAlias, isMap, isNode, isSeq, parseDocument } from 'yaml';
import { getAtPath } from '#protocols/settings/tree.ts';

/** Values by dotted key, in which a number selects an item of a list. Undefined removes a key. */
export type Changes = Readonly<Record<string, unknown>>;

/** As the value of a top-level key: adds and removes items of its list by their `name`, and keeps the others. */
export class ListEdit {
  /** Written above the key when the key is created. */
  readonly comment: string;
  /** Written one per line. An existing item with the same name is kept. */
  readonly added: readonly { readonly value: { readonly name: string }; readonly comment: string }[];
  readonly removed: readonly string[];

  constructor(comment: string, added: ListEdit['added'], removed: ListEdit['removed']) {
    this.comment = comment;
    this.added = added;
    this.removed = removed;
  }
}

/** Sets keys below a root in valid YAML, and keeps its other keys and comments. Returns the same text if no value differs. */
export function editYaml(text: string, changes: Changes, root: readonly string[] = []): string {
  if (Object.keys(changes).length === 0) return text;
  // With this schema every scalar is a string, so none is reformatted.
  const document: Document = parseDocument(text, { schema: 'failsafe' });
  const before: unknown = document.toJS();
  const edits = Object.entries(changes)
    .filter(([, value]) => !(value instanceof ListEdit))
    .map(([key, value]) => ({ path: [...root, ...key.split('.')], value: toStrings(value) }))
    .filter(({ path, value }) => !isDeepStrictEqual(getAtPath(before, path), value));
  for (const { path, value } of edits) {
    for (let depth = 0; depth < path.length; depth++) ensureParent(document, path.slice(0, depth), path[depth]);
    if (value === undefined) document.deleteIn(path);
    else setValue(document, path, value);
  }
  for (const [key, value] of Object.entries(changes))
    if (value instanceof ListEdit) editList(document, [...root, key], value);
  return isDeepStrictEqual(document.toJS(), before) ? text : document.toString({ lineWidth: 0 });
}

function editList(document: Document, path: readonly string[], { comment, added, removed }: ListEdit): void {
  const parent = path.slice(0, -1);
  ensureParent(document, parent);
  if (!document.hasIn(path)) {
    const name = Object.assign(document.createNode(path.at(-1)), { commentBefore: ` ${comment}` });
    document.addIn(parent, document.createPair(name, []));
  }
  const list = document.getIn(path, true);
  // The user's own notation, such as an alias or a single item, stays as it is.
  if (!isSeq(list)) return;
  const getName = (item: unknown) => (isMap(item) ? String(item.get('name')) : '');
  list.items = list.items.filter((item) => !removed.includes(getName(item)));
  for (const item of added.filter(({ value }) => !list.items.map(getName).includes(value.name))) {
    list.flow = false;
    list.add(
      Object.assign(document.createNode(toStrings(item.value), { flow: true }), { comment: ` ${item.comment}` }),
    );
  }
  if (list.items.length === 0) document.deleteIn(path);
}

/** A section may be absent, blank, or an alias whose anchor must not change with it. */
function ensureParent(document: Document, path: readonly string[], key = ''): void {
  const node = document.getIn(path, true);
  if (isSeq(node) && /^\d+$/.test(key)) return;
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
