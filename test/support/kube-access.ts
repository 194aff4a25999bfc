import type { ClusterAccess } from '../../daemon/adapters/kube/connection/access.ts';

/** Returns the access to a stand-in for the API server, which asks for no credentials. */
export function accessTo(url: string): ClusterAccess {
  return {
    context: 'x',
    namespace: 'default',
    isPod: false,
    server: new URL(url),
    isVerified: true,
    isCompressed: true,
    headers: {},
    credentials: { get: async () => ({}) },
  };
}
