import type { UsageView } from '../api/usage.ts';

/** Shared by the CLI and the dashboard. Loads no schema. */

const VERIFICATION = 'pull-request-summary';

/** Explains the names that are listed as generals, but are none. */
export function describeUsageNames({ by, lines }: Pick<UsageView, 'by' | 'lines'>): string[] {
  const isListed = by === 'general' && lines.some(({ name }) => name === VERIFICATION);
  return isListed ? [`${VERIFICATION} is not a general: it verifies findings before they are posted`] : [];
}
