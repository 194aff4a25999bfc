/** @param unmatched the paused patterns that match no repository from which the mesh has had events */
export function formatPause(pattern: string, unmatched: readonly string[]): string {
  return unmatched.includes(pattern) ? `${pattern} (matches no known repository)` : pattern;
}
