/**
 * compat: 0.2.0 writes tool results to checkpoints without `isError`, and recognises failures by these prefixes. So
 * `act.ts` must keep writing them.
 */
export function isLegacyFailureText(text: string): boolean {
  return /^(?:Refused|Failed):/.test(text);
}
