import { MeshError } from '#protocols/errors.ts';
import { ValueRuleSchema } from '../../../../node/config/sections/tools.ts';

const FIX =
  "Pass a key, such as --show-values '*_HOST', or fields, such as --show-values namespace=shop,kind=ConfigMap.";

/**
 * Parses a value of `--show-values` into a rule of `tools.kubernetes.showValues`.
 * @throws MeshError `usage`
 */
export function parseValueRule(text: string) {
  const fields = text.split(',').map((field) => (field.includes('=') ? field.split(/=(.*)/s, 2) : ['key', field]));
  const rule = ValueRuleSchema.safeParse(Object.fromEntries(fields)).data;
  // A repeated field would silently replace the one before it.
  if (rule !== undefined && Object.keys(rule).length === fields.length) return rule;
  throw new MeshError('usage', { problem: `"${text}" is not a rule for --show-values` }, { fix: FIX });
}
