/** compat: 0.2.0 wrote tool results to checkpoints without `isError`, so only these prefixes show a failure. */
export function isLegacyFailureText(text: string): boolean {
  return /^(?:Refused|Failed):/.test(text);
}
