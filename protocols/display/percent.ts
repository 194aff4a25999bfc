/** `0.25` → `25%`. */
export function formatPercent(share: number): string {
  return `${Math.round(100 * share)}%`;
}
