/** Returns the fields of a value that the API types as `unknown`; none unless it is an object. */
export function readFields(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? { ...value } : {};
}
