/**
 * Describes nodes that do not enforce revocations (T2).
 * @param keys public root keys of the org. Concerns omit them: they would be masked like any random token.
 */
export function describeUnenforcedRevocations(names: readonly string[], keys?: readonly string[]) {
  const setting = keys
    ? `org.keys: [${keys.join(', ')}]`
    : 'org.keys to the `keys` in DATA_DIR/org/credential.json of an issuer';
  return {
    message: `revocations do not act on ${names.toSorted().join(', ')}: there, a revoked node can still read and write everything`,
    fix: `A node needs the root key of the org to verify them. On each, set ${setting}, upgrade it if it runs an earlier release, and restart it.`,
  };
}
