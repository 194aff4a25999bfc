import { asList, asObject, isObject, type JsonObject } from '#lib/json.ts';

/** The subset of JSON Schema that all providers accept. */
export type PlainSchema = {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, PlainSchema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: PlainSchema | boolean;
  readonly items?: PlainSchema;
  readonly anyOf?: readonly PlainSchema[];
};

export interface RepairedSchema {
  readonly schema: PlainSchema;
  /** For people. */
  readonly changes: readonly string[];
}

const MAX_DEPTH = 12;
/** References that use each other twice would otherwise expand exponentially. */
const MAX_REFERENCES = 500;
/** No further reference is expanded once the expansions have this size. */
const MAX_EXPANDED_CHARS = 1_000_000;
const TYPES: readonly unknown[] = ['string', 'number', 'integer', 'boolean', 'array', 'object', 'null'];
const NUMBER_KEYWORD = /^(?:(?:min|max)(?:imum|Length|Items)|exclusiveM(?:in|ax)imum|multipleOf)$/;
const TEXT_KEYWORD = /^(?:description|format|pattern)$/;
const OMITTED_KEYWORD = /^(?:not|if|contains|patternProperties|dependen\w+)$/;

/**
 * Rewrites the input schema of a tool, whatever it contains, because providers reject the whole request for one odd
 * schema. The result may allow more than the original: the server validates the arguments.
 */
export function repairSchema(given: JsonObject): RepairedSchema {
  const repair = new SchemaRepair(given);
  const { anyOf, ...top } = repair.convert(given, [given]);
  if (anyOf) repair.changes.add('merged the alternatives at the top');
  const merged = anyOf ? intersect(top, mergeAlternatives(anyOf)) : top;
  const { description, properties = {}, required, additionalProperties } = merged;
  const schema = complete({ type: 'object', description, properties, required, additionalProperties }, repair.changes);
  return { schema, changes: [...repair.changes] };
}

/** Returns a copy in which `change` has replaced each direct subschema. */
export function mapSubschemas(schema: PlainSchema, change: (inner: PlainSchema) => PlainSchema): PlainSchema {
  const { properties, additionalProperties, items, anyOf } = schema;
  const entries = properties && Object.entries(properties).map(([name, inner]) => [name, change(inner)]);
  return {
    ...schema,
    properties: entries && Object.fromEntries(entries),
    additionalProperties: isObject(additionalProperties) ? change(additionalProperties) : additionalProperties,
    items: items && change(items),
    anyOf: anyOf?.map(change),
  };
}

class SchemaRepair {
  readonly changes = new Set<string>();
  readonly #root: JsonObject;
  readonly #types = new Map<JsonObject, PlainSchema['type']>();
  #references = 0;
  #expandedChars = 0;

  constructor(root: JsonObject) {
    this.#root = root;
  }

  /** @param path the schemas that contain or refer to this one, and itself */
  convert(node: JsonObject, path: readonly unknown[]): PlainSchema {
    if (path.length > MAX_DEPTH) return this.#keepType(node);
    const convert = (inner: unknown) => this.convert(asObject(inner), [...path, inner]);
    const { additionalProperties: others, $ref } = node;
    // Without their patterns, these are additional properties.
    const unnamed = [...Object.values(asObject(node.patternProperties)), others].filter((inner) => inner !== false);
    const properties = Object.entries(asObject(node.properties));
    // Draft 3 marks the property itself.
    const marked = properties.filter(([, inner]) => asObject(inner).required === true).map(([name]) => name);
    const items = [node.prefixItems, node.items].flat().filter(isObject).map(convert);
    const alternatives = [...asList(node.anyOf), ...asList(node.oneOf)].map(convert);
    for (const keyword of Object.keys(node)) if (OMITTED_KEYWORD.test(keyword)) this.changes.add(`omitted ${keyword}`);
    const own: PlainSchema = {
      type: readType(node),
      ...Object.fromEntries(Object.entries(node).filter(isPlainKeyword)),
      enum: readValues(node),
      properties: Object.fromEntries(properties.map(([name, inner]) => [name, convert(inner)])),
      required: [...asList(node.required).filter((name) => typeof name === 'string'), ...marked],
      additionalProperties:
        unnamed.length > 0 && (isObject(others) || others === false ? unite(unnamed.map(convert)) : undefined),
      items: items.length > 0 ? unite(items) : undefined,
      anyOf: alternatives.length > 0 ? alternatives : undefined,
    };
    const referred = typeof $ref === 'string' ? this.#inline($ref, path) : {};
    return [referred, ...asList(node.allOf).map(convert)].reduce(intersect, own);
  }

  #inline(reference: string, path: readonly unknown[]): PlainSchema {
    const keys = reference.split('/').map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
    const target = keys.slice(1).reduce<unknown>((node, key) => Object(node)[key], this.#root);
    if (keys[0] !== '#' || !isObject(target)) {
      this.changes.add('omitted a $ref that cannot be resolved');
      return {};
    }
    this.#references += 1;
    const isSpent = this.#references > MAX_REFERENCES || this.#expandedChars > MAX_EXPANDED_CHARS;
    if (isSpent || path.includes(target)) return this.#keepType(target);
    const expanded = this.convert(target, [...path, target]);
    this.#expandedChars += JSON.stringify(expanded).length;
    return expanded;
  }

  #keepType(node: JsonObject): PlainSchema {
    this.changes.add('omitted recursive or deeply nested parts');
    return { type: this.#types.getOrInsertComputed(node, readType) };
  }
}

function isScalar(value: unknown): boolean {
  return typeof value !== 'object' || value === null;
}

function isPlainKeyword([keyword, value]: [string, unknown]): boolean {
  if (keyword === 'default') return [value].flat().every(isScalar);
  return typeof value === 'number'
    ? NUMBER_KEYWORD.test(keyword)
    : typeof value === 'string' && TEXT_KEYWORD.test(keyword);
}

function readValues(node: JsonObject): readonly unknown[] | undefined {
  const values = 'const' in node ? [node.const] : asList(node.enum);
  return values.length > 0 && values.every(isScalar) ? values : undefined;
}

/** Infers a missing type from the other keywords. Undefined: any value. */
function readType(node: JsonObject): PlainSchema['type'] {
  const declared = [node.type].flat().map((type) => (typeof type === 'string' ? type.toLowerCase() : ''));
  const ofValues = (readValues(node) ?? []).map((value) => (value === null ? 'null' : typeof value));
  const implied = [node.properties ? ['object'] : [], node.items || node.prefixItems ? ['array'] : [], ofValues];
  const types = [declared.filter((type) => TYPES.includes(type)), ...implied].find(({ length }) => length > 0);
  const distinct = [...new Set(types)];
  return distinct.length > 1 ? distinct : distinct[0];
}

/** Combines two schemas that both apply. Where they conflict, the first one wins. */
function intersect(a: PlainSchema, b: PlainSchema): PlainSchema {
  const properties = new Map(Object.entries(a.properties ?? {}));
  const added = Object.entries(b.properties ?? {});
  for (const [name, inner] of added) properties.set(name, intersect(properties.get(name) ?? {}, inner));
  const required = [...new Set([...(a.required ?? []), ...(b.required ?? [])])];
  const descriptions = [...new Set([a.description, b.description])].filter(Boolean);
  return {
    ...b,
    ...Object.fromEntries(Object.entries(a).filter(([, value]) => value !== undefined)),
    description: descriptions.join(' ') || undefined,
    properties: properties.size > 0 ? Object.fromEntries(properties) : undefined,
    required: required.length > 0 ? required : undefined,
  };
}

function unite(schemas: readonly PlainSchema[]): PlainSchema {
  const distinct = [...new Map(schemas.map((schema) => [JSON.stringify(schema), schema])).values()];
  return distinct.length > 1 ? { anyOf: distinct } : (distinct[0] ?? {});
}

/** Returns one object with the properties of all alternatives. Its description says which belong together. */
function mergeAlternatives(given: readonly PlainSchema[]): PlainSchema {
  const alternatives = given.map(({ anyOf, ...own }) => (anyOf ? intersect(own, mergeAlternatives(anyOf)) : own));
  const entries = alternatives.flatMap(({ properties = {} }) => Object.entries(properties));
  const byName = [...Map.groupBy(entries, ([name]) => name)];
  const lists = alternatives.map(({ required = [] }) => required);
  const choices = [...new Set(lists.map((names) => `(${names.join(', ')})`))];
  return {
    description: choices.length > 1 ? `Requires ${choices.join(' or ')}.` : undefined,
    properties: Object.fromEntries(byName.map(([name, same]) => [name, unite(same.map(([, inner]) => inner))])),
    required: lists.reduce((common, names) => common.filter((name) => names.includes(name))),
  };
}

/** Adds what JSON Schema leaves optional and providers require: OpenAI the items, Gemini each required property. */
function complete(given: PlainSchema, changes: Set<string>): PlainSchema {
  const schema = mapSubschemas(given, (inner) => complete(inner, changes));
  const { type, items, properties = {}, required = [] } = schema;
  const hasNoItems = [type].flat().includes('array') && items === undefined;
  if (hasNoItems) changes.add('added items to an array');
  const undeclared = required.filter((name) => !Object.hasOwn(properties, name)).map((name) => [name, {}]);
  return {
    ...schema,
    ...(hasNoItems && { items: {} }),
    ...(undeclared.length > 0 && { properties: { ...properties, ...Object.fromEntries(undeclared) } }),
  };
}
