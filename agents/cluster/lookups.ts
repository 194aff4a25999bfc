import { asObject, type JsonObject } from '#lib/json.ts';
import { defineLookup } from '#lib/lookup.ts';

/** A namespace can have thousands of objects, so related ones are found in indexes, and not by comparing all pairs. */

/** The key of a selector that requires no label. */
const ANY = '';

const lookUpNames = defineLookup<JsonObject>((objects) => objects.map(({ metadata }) => [asObject(metadata).name]));
const lookUpLabels = defineLookup<JsonObject>((objects) => objects.map((each) => listPairs(readLabels(each))));

/** Returns one object for each namespace that has this name. */
export function listByName(objects: readonly JsonObject[], name: unknown): JsonObject[] {
  return lookUpNames(objects, [name]);
}

/** Returns the objects that have the rarest of these labels. The caller applies the whole selector to them. */
export function narrowByLabels(objects: readonly JsonObject[], labels: JsonObject): readonly JsonObject[] {
  const lists = objects.length > 1 ? listPairs(labels).map((pair) => lookUpLabels(objects, [pair])) : [];
  return lists.sort((a, b) => a.length - b.length)[0] ?? objects;
}

/**
 * Defines the reverse search, for the items that may select an object. The caller applies their whole selectors.
 * @param readRequired returns the labels that an item requires, or nothing if it selects no object
 */
export function defineSelectorLookup<T>(
  readRequired: (item: T) => JsonObject | undefined,
): (items: readonly T[], object: JsonObject) => T[] {
  const lookUp = defineLookup<T>((items) => {
    const all = items.map(readRequired).map((labels) => labels && listPairs(labels));
    const uses = Map.groupBy(all.flat(), (pair) => pair);
    // All selectors of a chart share some labels, so each is listed under its rarest.
    const count = (pair: string) => uses.get(pair)?.length ?? 0;
    return all.map((pairs) => (pairs ? [pairs.sort((a, b) => count(a) - count(b))[0] ?? ANY] : []));
  });
  return (items, object) => lookUp(items, [ANY, ...listPairs(readLabels(object))]);
}

export function readLabels(object: JsonObject): JsonObject {
  return asObject(asObject(object.metadata).labels);
}

/** The selector of a custom object can have values of any type. */
function listPairs(labels: JsonObject): string[] {
  return Object.entries(labels).map(([key, value]) => `${key}=${typeof value === 'string' ? value : ''}`);
}
