import * as z from 'zod';

/** Keywords that servers refuse in strict schemas. Bounds go into the description, and zod checks them later. */
const REFUSED_KEYWORDS = ['$schema', 'minLength', 'maxLength', 'default'] as const;
/** https://platform.claude.com/docs/en/build-with-claude/structured-outputs/schema-rules */
const REFUSED_BY_ANTHROPIC = [
  ...REFUSED_KEYWORDS,
  'minimum',
  'maximum',
  'exclusiveMinimum',
  'exclusiveMaximum',
  'multipleOf',
  'minItems',
  'maxItems',
] as const;

/**
 * Converts a schema for structured outputs in strict mode, where every property is required and an optional one may be
 * null.
 */
export const strictSchemaOf = memoized((schema) => {
  return convertSchema(schema, { refused: new Set(REFUSED_KEYWORDS), isEachRequired: true });
});

/** Converts a schema for Anthropic, which allows optional properties but no bounds. */
export const plainSchemaOf = memoized((schema) => {
  return convertSchema(schema, { refused: new Set(REFUSED_BY_ANTHROPIC), isEachRequired: false });
});

interface Dialect {
  readonly refused: ReadonlySet<string>;
  readonly isEachRequired: boolean;
}

function memoized(convert: (schema: unknown) => Record<string, unknown>) {
  const known = new WeakMap<z.ZodType, Record<string, unknown>>();
  return (schema: z.ZodType): Record<string, unknown> => {
    const made = known.get(schema) ?? convert(z.toJSONSchema(schema));
    known.set(schema, made);
    return made;
  };
}

function convertSchema(schema: unknown, dialect: Dialect): Record<string, unknown> {
  const { oneOf, ...rest } = Object.fromEntries(entriesOf(schema).filter(([keyword]) => !dialect.refused.has(keyword)));
  // Neither provider supports `oneOf`; for a discriminated union `anyOf` means the same.
  const copy: Record<string, unknown> = oneOf === undefined ? rest : { ...rest, anyOf: oneOf };
  const bounds = entriesOf(schema).filter(
    ([keyword, value]) => dialect.refused.has(keyword) && isBound(keyword, value),
  );
  if (bounds.length > 0) {
    const words = bounds.map(([keyword, value]) => `${keyword}: ${value}`).join(', ');
    copy.description = copy.description === undefined ? words : `${copy.description} (${words})`;
  }
  if (copy.items !== undefined) copy.items = convertSchema(copy.items, dialect);
  for (const keyword of ['anyOf', 'allOf'] as const) {
    const branches = copy[keyword];
    if (Array.isArray(branches)) copy[keyword] = branches.map((branch) => convertSchema(branch, dialect));
  }
  if (copy.properties === undefined) return copy;
  const required: readonly unknown[] = Array.isArray(copy.required) ? copy.required : [];
  const properties = entriesOf(copy.properties).map(([name, property]): [string, unknown] => {
    const inner = convertSchema(property, dialect);
    const mayBeAbsent = !dialect.isEachRequired || required.includes(name);
    return [name, mayBeAbsent ? inner : { anyOf: [inner, { type: 'null' }] }];
  });
  const names = dialect.isEachRequired ? properties.map(([name]) => name) : required;
  return { ...copy, properties: Object.fromEntries(properties), required: names };
}

/** zod gives every integer the bounds of a safe one, which tell a model nothing. */
function isBound(keyword: string, value: unknown): boolean {
  return keyword !== 'default' && typeof value === 'number' && Math.abs(value) < Number.MAX_SAFE_INTEGER;
}

function entriesOf(value: unknown): [string, unknown][] {
  return typeof value === 'object' && value !== null ? Object.entries(value) : [];
}
