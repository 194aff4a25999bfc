import { isObject, type JsonObject } from '#lib/json.ts';
import { WITHHELD } from '#protocols/secrets/secret-patterns.ts';
import { listChildren, renderInline } from '../render.ts';
import { type ValuePolicy, withholdValues } from '../withhold.ts';

/** Returns one indented line for each field that differs. */
export function compareObjects(before: JsonObject, after: JsonObject, policy: ValuePolicy): string[] {
  return findChanges(before, after, policy).map(({ path, text }) => ` ${path} ${text}`);
}

interface Change {
  readonly path: string;
  readonly text: string;
}

export function findChanges(before: JsonObject, after: JsonObject, policy: ValuePolicy): Change[] {
  const [from, to] = [before, after].map((raw) => ({ raw, shown: withholdValues(raw, policy) }));
  return listChanges('', from, to);
}

/** A value, and what may be shown of it. Values are compared as they are, so that a withheld change is named too. */
interface Side {
  readonly raw: unknown;
  readonly shown: unknown;
}

function listChanges(path: string, from: Side | undefined, to: Side | undefined): Change[] {
  if (path.endsWith('pod-template-hash') || JSON.stringify(from?.raw) === JSON.stringify(to?.raw)) return [];
  if (hasFields(from?.shown) && hasFields(to?.shown)) {
    const [before, after] = [splitSide(from), splitSide(to)];
    return [...new Set([...before.keys(), ...after.keys()])].flatMap((name) =>
      listChanges(
        name.startsWith('[') || path === '' ? path + name : `${path}.${name}`,
        before.get(name),
        after.get(name),
      ),
    );
  }
  const [before = '', after] = [from, to].map((side) => renderInline(side?.shown) || 'none');
  const unseen = before.includes(WITHHELD) ? `changed ${WITHHELD}` : 'changed';
  return [{ path, text: before === after ? unseen : `was ${before}, is ${after}` }];
}

/** A list of words, such as a command, is compared as a whole. */
function hasFields(value: unknown): boolean {
  return isObject(value) || (Array.isArray(value) && value.every(isObject));
}

function splitSide(side: Side | undefined): ReadonlyMap<string, Side> {
  const raw = new Map(listChildren(side?.raw));
  return new Map(listChildren(side?.shown).map(([name, shown]) => [name, { raw: raw.get(name), shown }]));
}
