import * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';

/**
 * Keywords that servers refuse in strict schemas. Bounds go into the description. An answer that exceeds one is returned
 * to the model, because only the model can shorten code or a list of edits without harm.
 */
const UNSUPPORTED_KEYWORDS = [
  '$schema',
  'default',
  'minLength',
  'maxLength',
  'minProperties',
  'maxProperties',
  'uniqueItems',
] as const;
/** https://platform.claude.com/docs/en/build-with-claude/structured-outputs/schema-rules */
const ANTHROPIC_UNSUPPORTED_KEYWORDS = [
  ...UNSUPPORTED_KEYWORDS,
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
export const toStrictSchema = memoize((schema) => {
  return convertSchema(schema, { refused: new Set(UNSUPPORTED_KEYWORDS), spareUnions: Number.POSITIVE_INFINITY });
});

/** Of all schemas in a request. A nullable property is a union. */
const ANTHROPIC_MAX_UNIONS = 16;

/**
 * Converts a schema for Anthropic, which allows no bounds. Claude 5.5 and earlier cannot return to an optional property
 * that they have skipped, so a property stays optional only beyond the limit of unions, and then comes last.
 * https://platform.claude.com/docs/en/build-with-claude/structured-outputs/earlier-models
 */
export const toAnthropicSchema = memoize((schema) => {
  const spareUnions = ANTHROPIC_MAX_UNIONS - countUnions(schema);
  return convertSchema(schema, { refused: new Set(ANTHROPIC_UNSUPPORTED_KEYWORDS), spareUnions });
});

interface Dialect {
  readonly refused: ReadonlySet<string>;
  /** How many more optional properties may become required and nullable. The conversion counts it down. */
  spareUnions: number;
}

function memoize(convert: (schema: unknown) => Record<string, unknown>) {
  const cache = new WeakMap<z.ZodType, Record<string, unknown>>();
  return (schema: z.ZodType): Record<string, unknown> => {
    return cache.getOrInsertComputed(schema, () => convert(z.toJSONSchema(schema)));
  };
}

function convertSchema(schema: unknown, dialect: Dialect): Record<string, unknown> {
  const { oneOf, ...rest } = Object.fromEntries(
    getEntries(schema).filter(([keyword]) => !dialect.refused.has(keyword)),
  );
  // Neither provider supports `oneOf`; for a discriminated union `anyOf` means the same.
  const copy: Record<string, unknown> = oneOf === undefined ? rest : { ...rest, anyOf: oneOf };
  const bounds = getEntries(schema).filter(
    ([keyword, value]) => dialect.refused.has(keyword) && isBound(keyword, value),
  );
  if (bounds.length > 0) {
    const boundsText = bounds.map(([keyword, value]) => `${keyword}: ${value}`).join(', ');
    copy.description = copy.description === undefined ? boundsText : `${copy.description} (${boundsText})`;
  }
  for (const keyword of ['items', 'additionalProperties'] as const) {
    if (isObject(copy[keyword])) copy[keyword] = convertSchema(copy[keyword], dialect);
  }
  if (isObject(copy.$defs)) {
    const definitions = getEntries(copy.$defs).map(([name, inner]) => [name, convertSchema(inner, dialect)]);
    copy.$defs = Object.fromEntries(definitions);
  }
  for (const keyword of ['anyOf', 'allOf', 'prefixItems'] as const) {
    const branches = copy[keyword];
    if (Array.isArray(branches)) copy[keyword] = branches.map((branch) => convertSchema(branch, dialect));
  }
  if (copy.properties === undefined) return copy;
  const required: readonly unknown[] = Array.isArray(copy.required) ? copy.required : [];
  const present: [string, unknown][] = [];
  const optional: [string, unknown][] = [];
  for (const [name, property] of getEntries(copy.properties)) {
    const inner = convertSchema(property, dialect);
    if (required.includes(name)) present.push([name, inner]);
    else if (dialect.spareUnions-- > 0) present.push([name, { anyOf: [inner, { type: 'null' }] }]);
    else optional.push([name, inner]);
  }
  return {
    ...copy,
    properties: Object.fromEntries([...present, ...optional]),
    required: present.map(([name]) => name),
  };
}

function countUnions(schema: unknown): number {
  return sumBy(getEntries(schema), ([keyword, value]) => {
    return Number(['anyOf', 'oneOf', 'type'].includes(keyword) && Array.isArray(value)) + countUnions(value);
  });
}

/** zod gives every integer the safe integer bounds, which are of no use to a model. */
function isBound(keyword: string, value: unknown): boolean {
  if (keyword === 'uniqueItems') return value === true;
  return keyword !== 'default' && typeof value === 'number' && Math.abs(value) < Number.MAX_SAFE_INTEGER;
}

function getEntries(value: unknown): [string, unknown][] {
  return typeof value === 'object' && value !== null ? Object.entries(value) : [];
}
