/** Returns what to say of nodes on which revocations do not act (T2). @param keys public root keys of the org */
export function unenforced(names: readonly string[], keys: readonly string[]) {
  return {
    message: `revocations do not act on ${names.toSorted().join(', ')}: there, a revoked node can still read and write everything`,
    fix: `A node needs the root key of the org to verify them. Set org.keys: [${keys.join(', ')}] there, upgrade it if it runs an earlier release, and restart it.`,
  };
}
