import type { Welcome } from '../../../protocols/orgs/enrolment.ts';
import type { Config } from '../../config/config.ts';
import { Issuer, type PodReview } from '../../credentials/issuer.ts';
import type { Routes } from '../../http/app.ts';
import { enrolmentRoutes } from '../../http/routes/enrolment.ts';
import type { Core } from '../core.ts';

/** Audience of the token that docs/kubernetes.md mounts into a Pod. */
const POD_AUDIENCE = 'mindmesh';

/** Returns the route for enrolments and renewals. It rejects all requests until this node has an issuing key. */
export function composeEnrolment(config: Config, core: Core): Routes {
  const { org, mesh } = config;
  const { dir, issuerFile } = org;
  const { membership, record, runtime, orgPeers } = core;
  const secret = mesh.secret && { secret: mesh.secret.reveal() };
  const welcome = (): Welcome => ({ network: mesh.network, peers: listAddresses(core), ...secret });
  let pods: PodReview | undefined;
  const issuer = new Issuer(
    { dir, issuerFile },
    {
      credentials: membership.credentials,
      record,
      runtime,
      welcome,
      pods: async () => {
        pods ??= await createPodReview(config);
        return pods;
      },
      others: (request) => orgPeers.enrol(request),
    },
  );
  orgPeers.serveInvites((request) => issuer.enrolHere(request));
  return enrolmentRoutes((request) => issuer.enrol(request));
}

/** Loads the Kubernetes client only if Pods are listed. */
async function createPodReview({ org, mesh, node }: Config): Promise<PodReview | undefined> {
  if (org.pods.length === 0 || mesh.secret === undefined) return undefined;
  const { KubeClient } = await import('../../kube/client.ts');
  const { findCluster } = await import('../../kube/find-cluster.ts');
  const { verifyServiceAccountToken } = await import('../../kube/token-review.ts');
  const client = new KubeClient({ namespace: 'default' }, { config: findCluster() });
  const accountOf = (token: string) => verifyServiceAccountToken(token, POD_AUDIENCE, client);
  return { cluster: node.cluster, rights: org.pods, secret: mesh.secret.reveal(), reviewToken: accountOf };
}

/** Addresses at which other machines reach this node, or else those at which it listens. */
function listAddresses({ mesh, identity: { peer } }: Core): string[] {
  const announced = mesh.reachability().addresses ?? [];
  return announced.length > 0 ? announced.map((address) => `${address}/p2p/${peer}`) : [...mesh.addresses()];
}
