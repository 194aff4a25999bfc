import { plural } from '#lib/plural.ts';

/** Does not call them less severe, because they may be as severe as those that are shown. */
export function formatOmittedFindings(count: number): string {
  return `Omitted to fit the size limit: ${plural(count, 'more finding')}. The most severe are kept.`;
}
