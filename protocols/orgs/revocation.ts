/**
 * Describes nodes that do not enforce revocations (T2).
 * @param keys public root keys of the org. Concerns omit them: they would be masked like any random token.
 */
export function describeUnenforcedRevocations(names: readonly string[], keys?: readonly string[]) {
  const setting = keys
    ? `org.keys: [${keys.join(', ')}]`
    : 'org.keys to the `keys` in DATA_DIR/org/credential.json of an issuer';
  return {
    message: `revocations are not enforced on ${names.toSorted().join(', ')}: a revoked node can still read and write everything there`,
    fix: `On each of these nodes, set ${setting}, and restart it. A node needs the org's root key to verify revocations.`,
  };
}
