/** Strings that YAML reads as plain scalars in any position. */
const PLAIN_SCALAR = /^[a-z][\w./-]*$/i;

/** Returns a rule as one line of a list in YAML. */
export function formatRuleLine(rule: Readonly<Record<string, string | boolean>>): string {
  const parts = Object.entries(rule).map(([key, value]) => `${key}: ${formatYamlValue(value)}`);
  return `\`- { ${parts.join(', ')} }\``;
}

function formatYamlValue(value: string | boolean): string {
  return typeof value === 'boolean' || PLAIN_SCALAR.test(value) ? String(value) : JSON.stringify(value);
}
