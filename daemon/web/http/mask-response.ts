import type * as z from 'zod';
import { isIdField } from '#protocols/id-fields.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';

/** Masks every text of a response, except the ids that its schema declares: clients send those back. */
export function maskResponse(body: unknown, schema: z.ZodType | undefined, redact: Redact): unknown {
  const mask = (value: unknown, path: readonly (string | number)[]): unknown => {
    if (typeof value === 'string') {
      const masked = redact(value);
      return masked !== value && schema !== undefined && isIdField(schema, path, value) ? value : masked;
    }
    if (Array.isArray(value)) return value.map((each, at) => mask(each, [...path, at]));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, mask(each, [...path, name])]));
  };
  return mask(body, []);
}
