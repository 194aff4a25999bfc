import * as z from 'zod';

export type JsonObject = Record<string, unknown>;

/** A validation rule: https://kubernetes.io/docs/reference/using-api/cel/ */
export interface CelRule {
  readonly rule: string;
  readonly message: string;
}

/**
 * Returns the structural schema that custom resources require. Rules with messages replace bare patterns, whose errors
 * explain nothing. See
 * https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/#specifying-a-structural-schema
 */
export function structuralSchema(schema: z.ZodType): JsonObject {
  return z.toJSONSchema(schema, {
    target: 'openapi-3.0',
    io: 'input',
    override: ({ zodSchema, jsonSchema }) => adapt(jsonSchema as JsonObject, zodSchema),
  }) as JsonObject;
}

export function withRules(node: JsonObject, rules: readonly CelRule[]): JsonObject {
  return { ...node, 'x-kubernetes-validations': [...rulesOf(node), ...rules] };
}

/** Called from the inside out, and again for each wrapper around a schema, such as a default. */
function adapt(node: JsonObject, schema: z.core.$ZodType): void {
  // Kubernetes does not accept this keyword: it always drops unknown fields, with a warning.
  if (node.additionalProperties === false) delete node.additionalProperties;
  const rules = [...patternRules(node, schema), ...(schema instanceof z.ZodRecord ? keyRules(schema) : [])];
  if (node.format !== undefined || rules.length > 0) delete node.pattern;
  if (rules.length > 0) Object.assign(node, withRules(node, rules));
}

/** Takes the message from our own schema, which reports it for any text that does not match. */
function patternRules({ pattern, format }: JsonObject, schema: z.core.$ZodType): CelRule[] {
  if (typeof pattern !== 'string' || format !== undefined) return [];
  const issue = z.safeParse(schema, '').error?.issues.find(({ code }) => code === 'invalid_format');
  if (issue === undefined)
    throw new Error(`the empty string matches ${pattern}, so its error message cannot be determined`);
  return [{ rule: `self.matches(${celText(pattern)})`, message: issue.message }];
}

/** OpenAPI cannot restrict the keys of a map. */
function keyRules({ keyType }: z.ZodRecord): CelRule[] {
  return rulesOf(structuralSchema(keyType as z.ZodType)).map(({ rule, message }) => ({
    rule: `self.all(name, ${rule.replace(/^self\./, 'name.')})`,
    message: `has a key that ${message}`,
  }));
}

function rulesOf(node: JsonObject): readonly CelRule[] {
  return (node['x-kubernetes-validations'] as readonly CelRule[] | undefined) ?? [];
}

/**
 * CEL has the same escapes as JSON:
 * https://github.com/google/cel-spec/blob/master/doc/langdef.md#string-and-bytes-values
 */
function celText(text: string): string {
  return JSON.stringify(text);
}
